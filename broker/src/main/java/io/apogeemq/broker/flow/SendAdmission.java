package io.apogeemq.broker.flow;

import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a send goes to its processor now, or waits in a {@link SendLane}: for room in the
 * log, for its topic's quota, or behind earlier sends of its connection to the same topic. When only
 * the CPU is short, sends wait in their socket and never get here.
 *
 * <p>What waits is not acknowledged, so nothing here has to survive a crash.
 *
 * <p>Threads: runs on the io thread, and never blocks it.
 *
 * <p>Hot path: without a quota or a shortage, a few volatile reads and no allocation.
 */
final class SendAdmission implements RequestProcessor, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SendAdmission.class);
    private static final long STOP_SECONDS = 10;
    private static final Duration RESIGN_TIMEOUT = Duration.ofMillis(500);

    private final SendLane.Shared shared;
    private final RequestProcessor sends;
    private final LogRoom room;
    private final WaitingSends waiting;
    private final TopicGates gates;
    private volatile boolean isClosed;

    SendAdmission(SendLane.Shared shared, TopicGates gates) {
        this.shared = shared;
        this.sends = shared.sends();
        this.room = shared.room();
        this.waiting = shared.waiting();
        this.gates = gates;
    }

    @Override
    public void process(RemotingCommand request, Reply reply) throws Exception {
        boolean hasRoom = room.hasRoom();
        if ((hasRoom && !gates.hasQuotas() && waiting.count() == 0)
                || !holds(request, reply, hasRoom)) {
            sends.process(request, reply);
        }
    }

    /** Whether a lane has taken the send. */
    private boolean holds(RemotingCommand request, Reply reply, boolean hasRoom) {
        String topic = SendRequests.topic(request);
        TopicGate gate = hasRoom ? gates.findOrNull(topic) : gates.openOrNull(topic);
        if (gate == null) {
            return false;
        }
        long now = shared.clock().nanoTime();
        Connection connection = reply.connection();
        SendLane lane = gate.laneOrNull(connection);
        if (lane == null) {
            if (isClosed || mayPass(request, gate, hasRoom, now)) {
                return false;
            }
            lane = new SendLane(shared, gate, connection);
            gate.add(connection, lane);
        }
        lane.add(request, reply, now);
        return true;
    }

    private boolean mayPass(RemotingCommand send, TopicGate gate, boolean hasRoom, long now) {
        if (!hasRoom && !(room.hasReserve() && gate.passesAsQuiet(send.receivedBytes(), now))) {
            return false;
        }
        RateLimit limit = gate.limitOrNull();
        return limit == null
                || limit.book(SendRequests.messages(send), SendRequests.bytes(send), now, 0) == 0;
    }

    void connectionClosed(Connection connection) {
        if (waiting.count() > 0) {
            gates.lanesOf(connection).forEach(SendLane::wake);
        }
    }

    /** Stores all sends that wait, beyond their quota. Later, the next master would not get them. */
    void storeWaiting() {
        shared.clock().awaitEnd(stopLanes(), RESIGN_TIMEOUT);
    }

    private CompletableFuture<Void> stopLanes() {
        return Futures.allOf(gates.lanes().map(SendLane::stop));
    }

    /** Stores the one-way sends that still wait. Call after the connections are closed. */
    @Override
    public void close() {
        isClosed = true;
        try {
            stopLanes().get(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            log.warn(
                    "stopping without storing the one-way sends that wait sends={}",
                    waiting.count(),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
