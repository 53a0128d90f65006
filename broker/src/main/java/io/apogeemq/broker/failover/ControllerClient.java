package io.apogeemq.broker.failover;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.controller.ControllerMetadataResponseHeader;
import io.apogeemq.remoting.transport.RemotingException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends requests to the controller that leads. Any of them tells which one that is.
 *
 * <p>While it waits for a controller, it repeats the last heartbeat. Otherwise a slow controller would take the broker
 * for silent. A repeat gets no answer, so it renews no lease.
 *
 * <p>Busy controllers get more time. That keeps no broker with a former leader: while an answer is late, all are
 * asked who leads, and the wait ends when one names a successor.
 *
 * <p>Threads: confined to one, which waits for the responses.
 */
final class ControllerClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration BUSY_TIMEOUT = Duration.ofSeconds(4);

    /** The controllers count as busy for so long after a slow or missing answer. */
    private static final Duration BUSY_TIME = Duration.ofSeconds(10);

    private static final byte[] NO_BODY = {};

    private final Caller client;
    private final Clock clock;
    private final Set<String> unreachable = ConcurrentHashMap.newKeySet(); // io threads write too
    private volatile List<String> controllers;
    private Leader leader = Leader.UNKNOWN;
    private volatile Search search =
            new Search(Leader.UNKNOWN); // for the successor of the last one called
    private long busyUntilNanos;
    private CommandHeader heartbeat; // null: none is repeated
    private Deadline nextRepeat;

    /** The leader as one controller names it. RocketMQ's controllers give no term. */
    private record Leader(String id, String address, long term, boolean saysSoItself) {
        static final Leader UNKNOWN = new Leader("", "", -1, false);

        boolean isKnown() {
            return !address.isEmpty();
        }

        boolean succeeds(Leader other) {
            return isKnown()
                    && !address.equals(other.address)
                    && (term > other.term
                            || (term == other.term && saysSoItself && !id.equals(other.id)));
        }
    }

    /** Waits for a controller to name a successor of this leader. Io threads complete the futures. */
    private record Search(
            Leader former, CompletableFuture<Leader> found, CompletableFuture<String> refusal) {
        Search(Leader former) {
            this(former, new CompletableFuture<>(), new CompletableFuture<>());
        }
    }

    /** The controller refused the request. */
    static final class Refused extends IOException {
        private static final long serialVersionUID = 1L;

        private final int code;

        Refused(int code, String remark) {
            super("the controller answers " + ResponseCode.nameOf(code) + ": " + remark);
            this.code = code;
        }

        int code() {
            return code;
        }
    }

    ControllerClient(Caller client, List<String> controllers, Clock clock) {
        this.clock = clock;
        this.client = client;
        this.controllers = controllers;
        this.busyUntilNanos = clock.nanoTime();
    }

    /** Any thread. */
    void use(List<String> moved) {
        controllers = moved;
    }

    /** Whether most controllers have taken no connection since a leader last answered. A slow one is not down. */
    boolean areMostDown() {
        return 2 * unreachable.size() > controllers.size();
    }

    /**
     * Calls the leader.
     *
     * @throws Refused if it answers with another code than success, or that the master still exists
     * @throws IOException if no controller answers
     */
    Response call(int code, CommandHeader header, byte[] body) throws IOException {
        if (!leader.isKnown()) {
            leader = search.found().isDone() ? search.found().join() : findLeader();
        }
        search = new Search(leader);
        try {
            return call(leader.address(), RemotingCommand.request(code, header, body));
        } catch (IOException e) {
            boolean mayLead =
                    e instanceof Refused refused
                            && refused.code() != ResponseCode.CONTROLLER_NOT_LEADER
                            && refused.code() != ResponseCode.NO_PERMISSION;
            if (!mayLead) {
                leader = Leader.UNKNOWN;
                askAll(); // the next search may hear a former leader first, which names itself
            }
            throw e;
        }
    }

    /** Calls the leader with a heartbeat. The others get it too, so that the next leader knows it. */
    Response beat(CommandHeader header) throws IOException {
        heartbeat = header;
        tellOthers();
        return call(RequestCode.BROKER_HEARTBEAT, header, NO_BODY);
    }

    /** Repeats nothing until the next heartbeat. A broker that registers anew may get another id. */
    void forgetHeartbeat() {
        heartbeat = null;
    }

    private void tellOthers() {
        nextRepeat = Deadline.after(FailoverConfig.HEARTBEAT, clock);
        for (String controller : controllers) {
            if (!controller.equals(leader.address())) {
                tell(controller);
            }
        }
    }

    private void repeat() {
        tellOthers();
        if (leader.isKnown()) { // it need not be among the configured ones
            tell(leader.address());
        }
    }

    private void tell(String controller) {
        client.oneway(controller, RemotingCommand.request(RequestCode.BROKER_HEARTBEAT, heartbeat));
    }

    private Duration timeout() {
        return busyUntilNanos - clock.nanoTime() > 0 ? BUSY_TIMEOUT : TIMEOUT;
    }

    /** Also ends when the search has found a leader. */
    private void awaitEnd(CompletableFuture<?> answer, Duration timeout) {
        CompletableFuture<?> work = CompletableFuture.anyOf(answer, search.found());
        Deadline end = Deadline.after(timeout, clock);
        Deadline slow = Deadline.after(TIMEOUT.dividedBy(2), clock);
        Deadline nextQuestion = Deadline.after(FailoverConfig.HEARTBEAT, clock);
        while (!work.isDone() && !end.hasPassed()) {
            if (nextQuestion.hasPassed()) {
                nextQuestion = Deadline.after(FailoverConfig.HEARTBEAT, clock);
                askAll();
            }
            long wait = Math.min(end.remainingNanos(), nextQuestion.remainingNanos());
            if (heartbeat != null) {
                if (nextRepeat.hasPassed()) {
                    repeat();
                }
                wait = Math.min(wait, nextRepeat.remainingNanos());
            }
            clock.awaitEnd(work, Duration.ofNanos(wait));
        }
        if (slow.hasPassed()) {
            busyUntilNanos = clock.nanoTime() + BUSY_TIME.toNanos();
        }
    }

    /** Asks all at once: one that is frozen must not cost a master its lease. */
    private Leader findLeader() throws IOException {
        search = new Search(Leader.UNKNOWN);
        awaitEnd(askAll(), timeout());
        if (!search.found().isDone()) {
            throw new IOException(
                    "none of the controllers "
                            + controllers
                            + " answers and has a leader"
                            + search.refusal().getNow(""));
        }
        return search.found().join();
    }

    private CompletableFuture<Void> askAll() {
        return Futures.allOf(controllers.stream().map(this::askForLeader));
    }

    private CompletableFuture<Void> askForLeader(String controller) {
        RemotingCommand request = RemotingCommand.request(RequestCode.CONTROLLER_GET_METADATA_INFO);
        return client.call(controller, request, timeout())
                .whenComplete((any, failure) -> noteReach(controller, failure))
                .thenApply(Response::take)
                .thenAccept(response -> hear(controller, response));
    }

    private void noteReach(String controller, Throwable failureOrNull) {
        if (failureOrNull == null) {
            unreachable.remove(controller);
        } else if (RemotingException.isUnsent(failureOrNull)) {
            unreachable.add(controller);
        }
    }

    /** On an io thread. An answer that is too late for its own search counts for the present one. */
    private void hear(String controller, Response response) {
        Search present = search;
        if (response.code() == ResponseCode.NO_PERMISSION) {
            present.refusal()
                    .complete("; '" + controller + "' refuses this broker: " + response.remark());
            return;
        }
        var said = response.fields().as(ControllerMetadataResponseHeader.class);
        var named =
                new Leader(
                        said.controllerLeaderId(),
                        said.controllerLeaderAddress(),
                        said.term(),
                        said.isLeader());
        if (named.succeeds(present.former())) {
            present.found().complete(named);
        }
    }

    private Response call(String address, RemotingCommand request) throws IOException {
        Duration timeout = timeout();
        CompletableFuture<Response> answer = client.ask(address, request, timeout);
        awaitEnd(answer, timeout.plus(TIMEOUT));
        if (!answer.isDone()) {
            throw new IOException("no answer from controller '" + address + "' in time");
        }
        Response response;
        try {
            response = answer.join();
        } catch (CompletionException e) {
            throw new IOException(
                    "no answer from controller '" + address + "': " + e.getCause().getMessage(), e);
        }
        boolean isAnswer =
                response.isSuccess()
                        || response.code() == ResponseCode.CONTROLLER_MASTER_STILL_EXIST;
        if (!isAnswer) {
            throw new Refused(response.code(), response.remark());
        }
        unreachable.clear();
        return response;
    }
}
