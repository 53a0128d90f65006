package io.apogeemq.remoting.protocol.replica;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the reply to ATTACH_REPLICA (30005). The body from an elected master is {@link
 * BrokerEpochs}.
 *
 * @param shared index of the newest record that the master has too, or {@link #NONE}
 * @param logStart start of the master's log
 * @param logEnd end of the master's log
 * @param fileBytes size of the master's log files
 * @param haAddress where the master sends its log
 * @param ticket for one connection there, {@link #NO_TICKET} if the logs differ
 * @param isSynchronous whether the master waits for its replicas before it confirms
 * @param takesProof whether the replica may prove there that it knows the servers' secret
 */
public record AttachReplicaResponseHeader(
        int shared,
        long logStart,
        long logEnd,
        int fileBytes,
        String haAddress,
        long ticket,
        @Wire.Name("synchronous") boolean isSynchronous,
        boolean takesProof)
        implements BoundHeader {

    /** No record is shared, or none was sent. */
    public static final int NONE = -1;

    /** The replica can't follow yet. */
    public static final long NO_TICKET = 0;
}
