package io.apogeemq.broker.failover;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.replica.BrokerEpochs;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.store.LogProgress;
import java.util.Optional;

/**
 * Shows which master has written which part of the log: GET_BROKER_EPOCH_CACHE (1007).
 *
 * <p>Source: wire spec, requests-ha-controller, section 4.
 *
 * <p>Threads: any.
 */
public final class EpochProcessor implements RequestProcessor {
    private final BrokerIdentity identity;
    private final LogProgress store;
    private final Optional<LogEpochs> epochs;

    /** @param epochs of the log, if a controller elects the master */
    public EpochProcessor(BrokerIdentity identity, LogProgress store, Optional<LogEpochs> epochs) {
        this.identity = identity;
        this.store = store;
        this.epochs = epochs;
    }

    @Override
    public void process(RemotingCommand request, Reply reply) {
        if (epochs.isEmpty()) {
            reply.fail(
                    ResponseCode.SYSTEM_ERROR,
                    "this broker has no epochs: its configuration names the master, see"
                            + " enableControllerMode");
            return;
        }
        BrokerEpochs body = epochs.get().describe(identity, store.offsets().max());
        reply.send(
                RemotingCommand.response(
                        ResponseCode.SUCCESS, null, CommandHeader.EMPTY, body.toJson()));
    }
}
