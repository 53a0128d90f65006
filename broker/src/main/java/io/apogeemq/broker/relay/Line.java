package io.apogeemq.broker.relay;

import io.apogeemq.broker.failover.Master;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.PassedOn;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.remoting.transport.RemotingException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The requests of one client's connection on their way to the master, in their order. They have a
 * connection of their own there, so the master's quotas and waiting pops see each client as it is.
 *
 * <p>The first request goes alone, and again for as long as it is certain that nobody has taken it.
 * Then the others follow. If its answer is slow, as under a quota, other topics don't wait for it.
 *
 * <p>Threads: confined to the io thread of the connection.
 */
final class Line {
    private static final long RETRY_MILLIS = 15;
    private static final long WATCH_MILLIS = 200;

    /** After that, a producer is better off with another replica set. */
    private static final Duration PATIENCE = Duration.ofMillis(800);

    /**
     * For a send while an election can be expected. Apache's client repeats no asynchronous send that
     * was refused, and a synchronous one needs the last of its three seconds for another set.
     */
    private static final Duration ELECTION_PATIENCE = Duration.ofSeconds(2);

    /** While a master is certain to come. A producer with a selector has no other set. */
    static final Duration LONG_PATIENCE = Duration.ofMillis(2500);

    /** For a producer that says it has another set. It would soon send the message there too. */
    private static final Duration SHORT_PATIENCE = Duration.ofMillis(200);

    /** Nobody repeats a one-way request. It counts from the last sign of a master. */
    private static final Duration ONE_WAY_PATIENCE = Duration.ofSeconds(5);

    /** A one-way send outlasts a slow change of the master, unless others suffer from its wait. */
    private static final Duration ONE_WAY_SEND_PATIENCE = Duration.ofSeconds(30);

    /** A refusal comes sooner than this, and so does the answer of a pop that finds messages. */
    private static final Duration PROMPT = Duration.ofMillis(100);

    /** How long a master that was replaced may take for its last answers. */
    private static final Duration LAST_ANSWERS = Duration.ofSeconds(2);

    /** One-way requests can't be refused. Beyond this number the connection is not read. */
    private static final int MAX_HELD = 10_000;

    private static final int NOT_PAUSED = -1;

    private final Relay relay;
    private final Connection connection;
    private final TreeMap<Long, Passed> waiting = new TreeMap<>(); // by the order of arrival
    private final Map<String, Integer> inFlight = new HashMap<>(); // by topic, without polls
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private int pollsInFlight;
    private int held; // waiting or in flight
    private int resumeAtHeld = NOT_PAUSED;
    private long arrivals;
    private long refusals;
    private Caller upstream; // null while there is none
    private Master asked; // has all that is in flight; null at first
    private boolean isTaking; // that master has taken a request since its last refusal
    private boolean isMasterBusy; // by its last answer, which may hold for only one topic
    private String obstacle = "the lead is moving";
    private boolean isRetryPlanned;
    private boolean isWatchPlanned;
    private boolean isDraining;
    private long drainedNanos; // when it has to be over

    // When it last happened
    private long aloneNanos; // a request was sent with no other in flight
    private long polledNanos;
    private long takenNanos;
    private long currentNanos; // the master that was asked was still the current one
    private long handOverNanos;

    Line(Relay relay, Connection connection) {
        this.relay = relay;
        this.connection = connection;
        this.takenNanos = relay.clock().nanoTime();
        this.polledNanos = takenNanos;
        this.handOverNanos = takenNanos - 2 * LONG_PATIENCE.toNanos();
    }

    void add(Passed request) {
        waiting.put(arrivals++, request);
        held++;
        if (request.isOneWay()
                && resumeAtHeld == NOT_PAUSED
                && (held > MAX_HELD || !request.hasRoom())) {
            resumeAtHeld = held / 2;
            connection.pauseReading();
        }
        if (isTaking || !isRetryPlanned) {
            advance();
        }
    }

    /** Whether a request that is handled here now would overtake others. */
    boolean isBusy() {
        return !waiting.isEmpty() || !inFlight.isEmpty();
    }

    /** Completes when all is answered, at the latest soon after this time. Any thread. */
    CompletableFuture<Void> drain(Duration patience) {
        connection
                .ioThread()
                .execute(
                        () -> {
                            isDraining = true;
                            drainedNanos = relay.clock().nanoTime() + patience.toNanos();
                            review();
                        });
        return ended;
    }

    private void advance() {
        while (!waiting.isEmpty()) {
            RelayFeature role = relay.current();
            Optional<Master> master = relay.master();
            if (waiting.firstEntry().getValue().isLongPoll() && isEnding()) {
                held--;
                waiting.pollFirstEntry().getValue().answerNothing();
            } else if (inFlight.isEmpty() && role.takes(waiting.firstEntry().getValue())) {
                held--;
                waiting.pollFirstEntry().getValue().handleIn(role);
            } else if (master.isPresent() && maySendTo(master.get())) {
                var first = waiting.pollFirstEntry();
                send(first.getKey(), first.getValue(), master.get());
            } else {
                planRetry();
                break;
            }
        }
        if (held <= resumeAtHeld) {
            resumeAtHeld = NOT_PAUSED;
            connection.resumeReading();
        }
        if (isEnding()) {
            finish();
        }
        if (held > 0 && !isWatchPlanned) {
            isWatchPlanned = true;
            connection.ioThread().schedule(this::watch, WATCH_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private boolean maySendTo(Master master) {
        return master.equals(asked)
                ? isTaking || inFlight.isEmpty()
                : inFlight.isEmpty() && pollsInFlight == 0;
    }

    private void send(long place, Passed request, Master master) {
        long now = relay.clock().nanoTime();
        isTaking &= master.equals(asked);
        asked = master;
        currentNanos = now;
        if (request.isLongPoll()) {
            pollsInFlight++;
            polledNanos = now;
        } else {
            aloneNanos = inFlight.isEmpty() ? now : aloneNanos;
            inFlight.merge(request.topic(), 1, Integer::sum);
        }
        if (upstream == null) {
            upstream = relay.clientFor(connection);
        }
        long refusalsBefore = refusals;
        request.sendTo(master.address(), upstream, now)
                .whenCompleteAsync(
                        (answer, failure) -> {
                            if (request.isLongPoll()) {
                                pollsInFlight--;
                            } else {
                                inFlight.compute(request.topic(), (any, n) -> n > 1 ? n - 1 : null);
                            }
                            if (failure == null) {
                                onAnswer(place, request, answer, refusals == refusalsBefore);
                            } else {
                                onFailure(place, request, failure);
                            }
                        },
                        connection.ioThread());
    }

    private void onAnswer(long place, Passed request, RemotingCommand answer, boolean isNews) {
        if (answer.hasReason(Reason.HANDING_OVER)) {
            relay.noteResigned(asked);
        }
        // Nobody else would repeat a one-way request.
        isMasterBusy = request.isRepeatedIfBusy() && answer.code() == ResponseCode.SYSTEM_BUSY;
        if (isMasterBusy || PassedOn.isTurnedAway(answer)) {
            putBack(place, request, answer.remark());
            answer.release();
            return;
        }
        takenNanos = relay.clock().nanoTime();
        isTaking |= isNews;
        held--;
        request.answer(answer);
        advance();
    }

    private void onFailure(long place, Passed request, Throwable failure) {
        isMasterBusy = false;
        if (RemotingException.isUnsent(failure)) {
            putBack(place, request, RemotingException.causeOf(failure).getMessage());
            return;
        }
        isTaking = false;
        held--;
        long waited = relay.clock().nanoTime() - request.arrivedNanos();
        if (request.isLongPoll() && (isEnding() || waited > PROMPT.toNanos())) {
            request.answerNothing(); // the client asks again at once, and so follows the lead
        } else {
            request.fail(PassedOn.unanswered(failure));
        }
        advance();
    }

    private void putBack(long place, Passed request, String why) {
        isTaking = false;
        refusals++;
        obstacle = why;
        waiting.put(place, request);
        planRetry();
    }

    private void planRetry() {
        if (!isRetryPlanned) {
            isRetryPlanned = true;
            connection.ioThread().schedule(this::retry, RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void retry() {
        isRetryPlanned = false;
        review();
    }

    private void watch() {
        isWatchPlanned = false;
        review();
    }

    /** Does what the passing of time, or a client that has left, makes due. */
    void review() {
        long now = relay.clock().nanoTime();
        Optional<Master> master = relay.master();
        boolean isCurrent = master.isPresent() && master.get().equals(asked);
        if (isCurrent || (master.isEmpty() && !relay.current().takesRequests())) {
            currentNanos = now;
        } else if (now - currentNanos
                > (inFlight.isEmpty() ? PROMPT.multipliedBy(3) : LAST_ANSWERS).toNanos()) {
            hangUp();
        }
        if (relay.expectsSuccessor()) {
            handOverNanos = now;
        }
        boolean isSlow = isCurrent && !inFlight.isEmpty() && now - aloneNanos > PROMPT.toNanos();
        boolean holdsUpOthers = resumeAtHeld != NOT_PAUSED || (isCurrent && isMasterBusy);
        for (var entries = waiting.entrySet().iterator(); entries.hasNext(); ) {
            var entry = entries.next();
            long place = entry.getKey();
            Passed request = entry.getValue();
            boolean isBehind = isCurrent && inFlight.containsKey(request.topic());
            if (isOverdue(request, isBehind, holdsUpOthers, now) || isOutOfTime()) {
                entries.remove();
                held--;
                request.fail(PassedOn.notTaken(isBehind ? "an earlier request waits" : obstacle));
            } else if (isSlow && !isTaking && !isBehind && !request.isLongPoll()) {
                entries.remove();
                send(place, request, asked);
            }
        }
        advance();
    }

    /** @param isBehind whether it waits for the master's answer to an earlier request of its topic */
    private boolean isOverdue(Passed request, boolean isBehind, boolean holdsUpOthers, long now) {
        long waited = now - request.arrivedNanos();
        if (request.isLock()) { // the master needs time to answer
            return waited >= Passed.LOCK_TIME.minus(PROMPT).toNanos();
        }
        if (request.isOneWay()) {
            Duration patience =
                    request.isSend() && !holdsUpOthers ? ONE_WAY_SEND_PATIENCE : ONE_WAY_PATIENCE;
            return !isBehind && Math.min(waited, now - takenNanos) >= patience.toNanos();
        }
        if (request.canLeave() && !isBehind) {
            return waited >= SHORT_PATIENCE.toNanos();
        }
        boolean isPlanned = request.arrivedNanos() - handOverNanos < LONG_PATIENCE.toNanos();
        if (isPlanned || isBehind) {
            return waited >= LONG_PATIENCE.toNanos();
        }
        boolean awaitsElection = request.isSend() && relay.keeper().canStandIn();
        return waited >= (awaitsElection ? ELECTION_PATIENCE : PATIENCE).toNanos();
    }

    private boolean isOutOfTime() {
        return isDraining && relay.clock().nanoTime() - drainedNanos >= 0;
    }

    private boolean isEnding() {
        return !connection.isOpen() || isDraining;
    }

    /** Polls end with the connection to the master. All other requests are worth their answer. */
    private void finish() {
        boolean mayBringMessages =
                pollsInFlight > 0
                        && connection.isOpen()
                        && relay.clock().nanoTime() - polledNanos < PROMPT.toNanos();
        if (!(isBusy() || mayBringMessages) || isOutOfTime()) {
            hangUp();
        }
        if (held == 0) {
            relay.forget(connection, this);
            ended.complete(null);
        } else if (isDraining) {
            planRetry();
        }
    }

    /** Fails all that is in flight. */
    private void hangUp() {
        if (upstream != null) {
            upstream.close();
            upstream = null;
        }
    }
}
