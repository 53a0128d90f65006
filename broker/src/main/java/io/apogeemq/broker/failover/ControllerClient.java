package io.apogeemq.broker.failover;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.controller.ControllerMetadataResponseHeader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Sends requests to the controller that leads. Any of them tells which one that is.
 *
 * <p>While it waits for a controller, it repeats the last heartbeat. Otherwise a slow controller would take the broker
 * for silent. A repeat gets no answer, so it renews no lease.
 *
 * <p>Threads: confined to one, which waits for the responses.
 */
final class ControllerClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final byte[] NO_BODY = {};

    private final Caller client;
    private final Clock clock;
    private volatile List<String> controllers;
    private String leader = ""; // empty: not known
    private CommandHeader heartbeat; // null: none is repeated
    private Deadline nextRepeat;

    /** The controller refused the request. */
    static final class Refused extends IOException {
        private static final long serialVersionUID = 1L;

        private final int code;
        private final boolean isUnsupported;

        Refused(int code, String remark) {
            super("the controller answers " + ResponseCode.nameOf(code) + ": " + remark);
            this.code = code;
            this.isUnsupported = ResponseCode.isUnsupported(code, remark);
        }

        boolean isUnsupported() {
            return isUnsupported;
        }

        int code() {
            return code;
        }
    }

    ControllerClient(Caller client, List<String> controllers, Clock clock) {
        this.clock = clock;
        this.client = client;
        this.controllers = controllers;
    }

    /** Any thread. */
    void use(List<String> moved) {
        controllers = moved;
    }

    /**
     * Calls the leader.
     *
     * @throws Refused if it answers with another code than success, or that the master still exists
     * @throws IOException if no controller answers
     */
    Response call(int code, CommandHeader header, byte[] body) throws IOException {
        if (leader.isEmpty()) {
            leader = findLeader();
        }
        try {
            return call(leader, RemotingCommand.request(code, header, body));
        } catch (IOException e) {
            boolean mayLead =
                    e instanceof Refused refused
                            && refused.code() != ResponseCode.CONTROLLER_NOT_LEADER
                            && refused.code() != ResponseCode.NO_PERMISSION;
            if (!mayLead) {
                leader = "";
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
            if (!controller.equals(leader)) {
                tell(controller);
            }
        }
    }

    private void repeat() {
        tellOthers();
        if (!leader.isEmpty()) { // it need not be among the configured ones
            tell(leader);
        }
    }

    private void tell(String controller) {
        client.oneway(controller, RemotingCommand.request(RequestCode.BROKER_HEARTBEAT, heartbeat));
    }

    private void awaitEnd(CompletableFuture<?> work, Duration timeout) {
        Deadline end = Deadline.after(timeout, clock);
        while (!work.isDone() && !end.hasPassed()) {
            long wait = end.remainingNanos();
            if (heartbeat != null) {
                if (nextRepeat.hasPassed()) {
                    repeat();
                }
                wait = Math.min(wait, nextRepeat.remainingNanos());
            }
            clock.awaitEnd(work, Duration.ofNanos(wait));
        }
    }

    /** Asks all at once: one that is frozen must not cost a master its lease. */
    private String findLeader() throws IOException {
        CompletableFuture<String> found = new CompletableFuture<>();
        CompletableFuture<String> refusal = new CompletableFuture<>();
        CompletableFuture<?>[] asked =
                controllers.stream()
                        .map(controller -> askForLeader(controller, found, refusal))
                        .toArray(CompletableFuture[]::new);
        awaitEnd(CompletableFuture.anyOf(found, CompletableFuture.allOf(asked)), TIMEOUT);
        if (!found.isDone()) {
            throw new IOException(
                    "none of the controllers "
                            + controllers
                            + " answers and has a leader"
                            + refusal.getNow(""));
        }
        return found.join();
    }

    private CompletableFuture<Void> askForLeader(
            String controller, CompletableFuture<String> found, CompletableFuture<String> refusal) {
        RemotingCommand request =
                RemotingCommand.request(
                        RequestCode.CONTROLLER_GET_METADATA_INFO, CommandHeader.EMPTY);
        return client.call(controller, request, TIMEOUT)
                .thenApply(Response::take)
                .thenAccept(
                        response -> {
                            if (response.code() == ResponseCode.NO_PERMISSION) {
                                refusal.complete(
                                        "; '"
                                                + controller
                                                + "' refuses this broker: "
                                                + response.remark());
                                return;
                            }
                            String address =
                                    ControllerMetadataResponseHeader.read(response.fields())
                                            .controllerLeaderAddress();
                            if (!address.isEmpty()) {
                                found.complete(address);
                            }
                        });
    }

    private Response call(String address, RemotingCommand request) throws IOException {
        CompletableFuture<Response> answer =
                client.call(address, request, TIMEOUT).thenApply(Response::take);
        awaitEnd(answer, TIMEOUT.multipliedBy(2));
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
        return response;
    }
}
