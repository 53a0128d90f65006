package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Body of the reply to CONTROLLER_GET_SYNC_STATE_DATA (1006): broker groups by name.
 *
 * <p>Source: wire spec, requests-ha-controller, section 4.
 */
public record SyncStateData(Map<String, Group> replicasInfoTable) implements JsonBody {

    /** Among the names of a request, it asks for all. RocketMQ's controller ignores it. */
    public static final String ALL_NAMES = "*";

    public SyncStateData {
        replicasInfoTable = Map.copyOf(replicasInfoTable);
    }

    public static SyncStateData fromJson(byte[] body) {
        return new SyncStateData(
                WireJson.object(body)
                        .objectOrEmpty("replicasInfoTable")
                        .toMap(JsonValue::asString, it -> Group.read(it.asObject())));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject().objectsByName("replicasInfoTable", replicasInfoTable).endObject();
    }

    /** The master and the members of a broker group. */
    public record Group(
            long masterBrokerId,
            String masterAddress, // empty: no master
            int masterEpoch,
            ElectionReason reason,
            int syncStateSetEpoch,
            List<Replica> inSyncReplicas,
            List<Replica> notInSyncReplicas)
            implements JsonBody {

        public Group {
            Objects.requireNonNull(masterAddress, "masterAddress");
            inSyncReplicas = List.copyOf(inSyncReplicas);
            notInSyncReplicas = List.copyOf(notInSyncReplicas);
        }

        public static Group read(JsonObject in) {
            return new Group(
                    in.longOr("masterBrokerId", MasterHeader.NO_VALUE),
                    in.stringOr("masterAddress", ""),
                    in.intOr("masterEpoch", 0),
                    ElectionReason.named(in.stringOr("electionReason", "")),
                    in.intOr("syncStateSetEpoch", 0),
                    in.arrayOrEmpty("inSyncReplicas").toObjects(Replica::read),
                    in.arrayOrEmpty("notInSyncReplicas").toObjects(Replica::read));
        }

        @Override
        public void write(JsonOut out) {
            out.beginObject()
                    .memberUnlessEmpty("electionReason", reason.wireName())
                    .objects("inSyncReplicas", inSyncReplicas)
                    .memberUnlessEmpty("masterAddress", masterAddress)
                    .member("masterBrokerId", masterBrokerId)
                    .member("masterEpoch", masterEpoch)
                    .objects("notInSyncReplicas", notInSyncReplicas)
                    .member("syncStateSetEpoch", syncStateSetEpoch)
                    .endObject();
        }
    }

    /** A member of a broker group. */
    public record Replica(String brokerName, long brokerId, String brokerAddress, boolean alive)
            implements JsonBody {

        public Replica {
            Objects.requireNonNull(brokerName, "brokerName");
            Objects.requireNonNull(brokerAddress, "brokerAddress");
        }

        public static Replica read(JsonObject in) {
            return new Replica(
                    in.requireString("brokerName"),
                    in.requireLong("brokerId"),
                    in.stringOr("brokerAddress", ""),
                    in.booleanOr("alive", false));
        }

        @Override
        public void write(JsonOut out) {
            out.beginObject()
                    .member("alive", alive)
                    .member("brokerAddress", brokerAddress)
                    .member("brokerId", brokerId)
                    .member("brokerName", brokerName)
                    .endObject();
        }
    }
}
