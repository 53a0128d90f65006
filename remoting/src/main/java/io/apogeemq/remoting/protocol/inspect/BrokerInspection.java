package io.apogeemq.remoting.protocol.inspect;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.util.List;
import java.util.Optional;

/**
 * Body of the reply to INSPECT_BROKER (30086): the few groups and topics of a broker that
 * are in trouble, so that a tool need not read the state of all. Immutable.
 *
 * @param expiring backlogs that retention may delete within a day, the most urgent first, without
 *     their queues; at most {@link #MAX_ROWS}
 * @param givenUp the topics of dead letters and of abandoned transactions that have grown in the last
 *     hour, the one with the newest message first; at most {@link #MAX_ROWS}. Only open dead letters are growth
 * @param logBytesInHour growth of the log in the last hour
 * @param closed the topics without a writable queue that have a message of the last day, the newest first; at most {@link #MAX_ROWS}
 * @param unordered at most {@link #MAX_ROWS}
 * @param setAside the largest first; at most {@link #MAX_ROWS}
 * @param oldestHolder of a master's log, unless only its newest file has unread messages
 * @param refusedTopics because the disk is short of space
 */
public record BrokerInspection(
        List<TopicLag> expiring,
        List<Arrivals> givenUp,
        long logBytesInHour,
        @Wire.Sparse List<Closed> closed,
        @Wire.Sparse List<Unordered> unordered,
        @Wire.Sparse List<SetAside> setAside,
        Optional<LogHolder> oldestHolder,
        @Wire.Sparse List<String> refusedTopics)
        implements BoundBody {
    public static final int MAX_ROWS = 1_000;

    /** @param quietMillis since the newest message was stored */
    @Wire.InOrder
    public record Arrivals(String topic, long inHour, long stored, long quietMillis)
            implements BoundBody {}

    /**
     * @param isBrokerClosed the routes have no writable queue on this broker, so all its topics count as closed
     * @param isLogOnly the lists may be empty, because another member of the replica set tells them
     */
    public record Query(
            @Wire.Name("brokerClosed") @Wire.Sparse boolean isBrokerClosed,
            @Wire.Name("logOnly") @Wire.Sparse boolean isLogOnly)
            implements BoundHeader {
        /** With the lists. */
        public Query(boolean isBrokerClosed) {
            this(isBrokerClosed, false);
        }
    }

    /** @param quietMillis since the newest message was stored */
    public record Closed(
            String topic, int perm, int readQueueNums, int writeQueueNums, long quietMillis)
            implements BoundBody {}

    /** A concurrent group that pops a FIFO topic, or reads messages that have a message group. */
    public record Unordered(
            String group, String topic, @Wire.Name("pulled") @Wire.Sparse boolean isPulled)
            implements BoundBody {
        /** One that pops. */
        public Unordered(String group, String topic) {
            this(group, topic, false);
        }
    }

    public BrokerInspection {
        unordered = List.copyOf(unordered);
        refusedTopics = List.copyOf(refusedTopics);
        setAside = List.copyOf(setAside);
        closed = List.copyOf(closed);
        expiring = List.copyOf(expiring);
        givenUp = List.copyOf(givenUp);
    }
}
