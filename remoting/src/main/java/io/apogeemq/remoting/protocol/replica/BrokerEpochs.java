package io.apogeemq.remoting.protocol.replica;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of the reply to GET_BROKER_EPOCH_CACHE (1007): which master has written which part of a log.
 *
 * <p>Source: wire spec, requests-ha-controller, section 4.
 *
 * @param logEnd end of the broker's log
 */
@Wire.Default
@Wire.InOrder
public record BrokerEpochs(
        String clusterName,
        String brokerName,
        long brokerId,
        @Wire.Name("maxOffset") long logEnd,
        @Wire.Name("epochList") List<Epoch> epochs)
        implements BoundBody {

    /** End of the last epoch, which is still open. */
    public static final long OPEN = Long.MAX_VALUE;

    /** A master's term. It has written the log from the start to before the end. */
    @Wire.InOrder
    public record Epoch(
            @Wire.Name("epoch") int number, long startOffset, @Wire.Default(OPEN) long endOffset)
            implements BoundBody {}

    public BrokerEpochs {
        epochs = List.copyOf(epochs);
    }
}
