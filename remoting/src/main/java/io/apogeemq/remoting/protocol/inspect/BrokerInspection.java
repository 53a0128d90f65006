package io.apogeemq.remoting.protocol.inspect;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.util.List;

/**
 * Body of the reply to INSPECT_BROKER (30086), which has no header: the few groups of a broker that
 * are in trouble, so that a tool need not read the state of all. Immutable.
 *
 * @param expiring backlogs that retention may delete within a day, the most urgent first, without
 *     their queues; at most {@link #MAX_ROWS}
 * @param givenUp the topics of dead letters and of abandoned transactions that have grown in the last
 *     hour, the one with the newest message first; at most {@link #MAX_ROWS}. Only open dead letters are growth
 * @param logBytesInHour growth of the log in the last hour
 */
public record BrokerInspection(List<TopicLag> expiring, List<Arrivals> givenUp, long logBytesInHour)
        implements BoundBody {
    public static final int MAX_ROWS = 1_000;

    /** @param quietMillis since the newest message was stored */
    @Wire.InOrder
    public record Arrivals(String topic, long inHour, long stored, long quietMillis)
            implements BoundBody {
        public static Arrivals read(JsonObject in) {
            return in.as(Arrivals.class);
        }
    }

    public BrokerInspection {
        expiring = List.copyOf(expiring);
        givenUp = List.copyOf(givenUp);
    }

    public static BrokerInspection fromJson(byte[] body) {
        return WireJson.read(body, BrokerInspection.class);
    }
}
