package io.apogeemq.remoting.protocol.inspect;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;

/**
 * Body of the reply to GET_GONE_BROKERS (30087), which has no header: the broker names that a name
 * server has known since its start, and that have no member now. Immutable.
 */
public record GoneBrokers(List<Name> names) implements JsonBody {
    /**
     * @param address of the member that left last
     * @param wasClosed whether it was closed for writing, as before a stop on purpose
     */
    public record Name(
            String cluster, String brokerName, String address, long goneMillis, boolean wasClosed)
            implements JsonBody {
        public static Name read(JsonObject in) {
            return new Name(
                    in.requireString("cluster"),
                    in.requireString("brokerName"),
                    in.requireString("address"),
                    in.requireLong("goneMillis"),
                    in.booleanOr("closed", false));
        }

        @Override
        public void write(JsonOut out) {
            out.beginObject()
                    .member("cluster", cluster)
                    .member("brokerName", brokerName)
                    .member("address", address)
                    .member("goneMillis", goneMillis)
                    .member("closed", wasClosed)
                    .endObject();
        }
    }

    public GoneBrokers {
        names = List.copyOf(names);
    }

    public static GoneBrokers fromJson(byte[] body) {
        return new GoneBrokers(WireJson.object(body).arrayOrEmpty("names").toObjects(Name::read));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject().objects("names", names).endObject();
    }
}
