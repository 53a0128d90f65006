package io.apogeemq.remoting.protocol.replica;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of ATTACH_REPLICA (30005), a request that only ApogeeMQ has. The body has records of the
 * replica, newest first, for the master to compare.
 *
 * @param brokerAddr address of the replica for clients
 * @param masterEpoch of the master that the replica wants to follow; 0 without a controller
 * @param logEnd end of the replica's log
 * @param isAtEnd whether the first record in the body is the last one of the replica
 */
public record AttachReplicaRequestHeader(
        String clusterName,
        String brokerName,
        long brokerId,
        String brokerAddr,
        int masterEpoch,
        long logEnd,
        boolean isAtEnd)
        implements CommandHeader {

    public AttachReplicaRequestHeader {
        Objects.requireNonNull(clusterName, "clusterName");
        Objects.requireNonNull(brokerName, "brokerName");
        Objects.requireNonNull(brokerAddr, "brokerAddr");
    }

    public static AttachReplicaRequestHeader read(HeaderFields in) {
        return new AttachReplicaRequestHeader(
                in.requireString("clusterName"),
                in.requireString("brokerName"),
                in.requireLong("brokerId"),
                in.requireString("brokerAddr"),
                in.intOr("masterEpoch", 0),
                in.requireLong("logEnd"),
                in.booleanOr("atEnd", false));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("clusterName", clusterName);
        out.put("brokerName", brokerName);
        out.put("brokerId", brokerId);
        out.put("brokerAddr", brokerAddr);
        out.put("masterEpoch", masterEpoch);
        out.put("logEnd", logEnd);
        out.put("atEnd", isAtEnd);
    }
}
