package io.apogeemq.remoting.protocol.copyjob;

import static java.util.Objects.requireNonNull;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import java.util.Arrays;
import java.util.List;

/**
 * A copy job and its progress. It counts only copies that are flushed and confirmed.
 *
 * @param endedMillis 0 until it is complete or stopped
 * @param queues one for each range of the order
 * @param problem why it has halted, or what it waits for; empty if nothing is wrong
 */
public record CopyStatus(
        CopyOrder order,
        State state,
        long beganMillis,
        long endedMillis,
        List<QueueProgress> queues,
        String problem)
        implements JsonBody {

    /** Where a job stands. */
    public enum State {
        RUNNING,
        /** At a message that can't be copied. The source keeps its log; starting the job again retries. */
        HALTED,
        COMPLETE,
        STOPPED;

        public boolean hasEnded() {
            return this == COMPLETE || this == STOPPED;
        }

        /** A state of a later release reads as {@link #HALTED}. */
        public static State named(String name) {
            return Arrays.stream(values())
                    .filter(it -> it.name().equals(name))
                    .findAny()
                    .orElse(HALTED);
        }
    }

    public CopyStatus {
        requireNonNull(order, "order");
        requireNonNull(state, "state");
        requireNonNull(problem, "problem");
        queues = List.copyOf(queues);
    }

    /** Number of copies. */
    public long copied() {
        return queues.stream().mapToLong(QueueProgress::copied).sum();
    }

    /** Number of messages that are not copied yet, as far as the job has seen the source. */
    public long remaining() {
        return queues.stream().mapToLong(QueueProgress::remaining).sum();
    }

    public static CopyStatus read(JsonObject in) {
        return new CopyStatus(
                CopyOrder.read(in.requireObject("order")),
                State.named(in.requireString("state")),
                in.longOr("beganMillis", 0),
                in.longOr("endedMillis", 0),
                in.arrayOrEmpty("queues").toObjects(QueueProgress::read),
                in.stringOr("problem", ""));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("beganMillis", beganMillis)
                .member("endedMillis", endedMillis)
                .member("order", order)
                .member("problem", problem)
                .objects("queues", queues)
                .member("state", state.name())
                .endObject();
    }
}
