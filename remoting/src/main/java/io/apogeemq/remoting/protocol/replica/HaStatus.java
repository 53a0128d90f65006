package io.apogeemq.remoting.protocol.replica;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;
import java.util.Objects;

/**
 * Body of the reply to GET_BROKER_HA_STATUS (907): what a broker knows about its replicas, or about
 * its master.
 *
 * <p>Source: wire spec, requests-ha-controller, section 1. Only ApogeeMQ has state, epoch, last
 * change and the lag in time; RocketMQ's
 * tools ignore them.
 *
 * @param logEnd end of the master's log
 * @param master what a slave follows; {@link Master#NONE} on a master
 * @param state one line for operators
 * @param epoch of the master; 0 without a controller
 * @param lastChange time and reason of the last change of the role, the slaves or the master
 */
public record HaStatus(
        boolean isMaster,
        long logEnd,
        int inSyncReplicas,
        List<Replica> replicas,
        Master master,
        String state,
        int epoch,
        String lastChange)
        implements JsonBody {
    /** In the state of a slave that keeps what its master has lost. Tools look for it. */
    public static final String LACKS_CONFIRMED = "lacks confirmed messages";

    /** Begins the state of an elected master that has neither a slave in sync nor a lease. */
    public static final String UNCONFIRMED =
            "refusing messages: no slave is in sync, and the controller has not confirmed this master";

    /**
     * A connected replica.
     *
     * @param logEnd it has persisted the log up to there
     * @param bytesBehind the master's log is longer by this
     * @param millisBehind so long ago it last had all that the master had
     */
    public record Replica(
            String address,
            long logEnd,
            long bytesBehind,
            long millisBehind,
            boolean isInSync,
            long bytesPerSecond) {}

    /**
     * The master of a slave.
     *
     * @param lastHeardMillis when it last sent something
     */
    public record Master(String address, long logEnd, long lastHeardMillis, boolean isConnected) {
        public static final Master NONE = new Master("", 0, 0, false);
    }

    public HaStatus {
        replicas = List.copyOf(replicas);
        Objects.requireNonNull(master, "master");
        Objects.requireNonNull(state, "state");
    }

    public static HaStatus fromJson(byte[] body) {
        JsonObject in = WireJson.object(body);
        JsonObject slave = in.objectOrEmpty("haClientRuntimeInfo");
        return new HaStatus(
                in.booleanOr("master", false),
                in.longOr("masterCommitLogMaxOffset", 0),
                in.intOr("inSyncSlaveNums", 0),
                in.arrayOrEmpty("haConnectionInfo").toList(HaStatus::readReplica),
                new Master(
                        slave.stringOr("masterAddr", ""),
                        slave.longOr("maxOffset", 0),
                        slave.longOr("lastReadTimestamp", 0),
                        slave.booleanOr("activated", false)),
                in.stringOr("state", ""),
                in.intOr("epoch", 0),
                in.stringOr("lastChange", ""));
    }

    private static Replica readReplica(JsonValue value) {
        JsonObject in = value.asObject();
        return new Replica(
                in.stringOr("addr", ""),
                in.longOr("slaveAckOffset", 0),
                in.longOr("diff", 0),
                in.longOr("diffMillis", 0),
                in.booleanOr("inSync", false),
                in.longOr("transferredByteInSecond", 0));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("master", isMaster)
                .member("masterCommitLogMaxOffset", logEnd)
                .member("inSyncSlaveNums", inSyncReplicas)
                .name("haConnectionInfo")
                .beginArray();
        for (Replica replica : replicas) {
            out.beginObject()
                    .member("addr", replica.address)
                    .member("slaveAckOffset", replica.logEnd)
                    .member("diff", replica.bytesBehind)
                    .member("diffMillis", replica.millisBehind)
                    .member("inSync", replica.isInSync)
                    .member("transferFromWhere", replica.logEnd)
                    .member("transferredByteInSecond", replica.bytesPerSecond)
                    .endObject();
        }
        out.endArray()
                .name("haClientRuntimeInfo")
                .beginObject()
                .memberUnlessEmpty("masterAddr", master.address)
                .member("maxOffset", master.logEnd)
                .member("masterFlushOffset", 0L)
                .member("lastReadTimestamp", master.lastHeardMillis)
                .member("lastWriteTimestamp", master.lastHeardMillis)
                .member("transferredByteInSecond", 0L)
                .member("activated", master.isConnected)
                .endObject()
                .memberUnlessEmpty("state", state)
                .member("epoch", epoch)
                .memberUnlessEmpty("lastChange", lastChange)
                .endObject();
    }
}
