package io.apogeemq.remoting.protocol.pop;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireEnum;

/**
 * Body of SET_MESSAGE_REQUEST_MODE (401): whether the members of a group that ask the broker for their queues
 * (QUERY_ASSIGNMENT) pull or pop a topic.
 *
 * <p>Source: wire spec, requests-core, "SET_MESSAGE_REQUEST_MODE".
 *
 * @param popShareQueueNum a member also pops the queues of so many others; 0 or less: all pop all queues
 */
public record RequestMode(
        String topic,
        String consumerGroup,
        @Wire.Default(text = "PULL") @WireEnum.Of(WireEnum.REQUEST_MODE) Mode mode,
        @Wire.Default int popShareQueueNum)
        implements BoundBody {

    /** The names are those of the protocol, also in assignments. */
    public enum Mode {
        PULL,
        POP;

        static Mode named(String mode) {
            if (!mode.equals(PULL.name()) && !mode.equals(POP.name())) {
                throw new MqException(
                        ErrorCategory.CALLER, "mode '" + mode + "' is not known: use PULL or POP");
            }
            return valueOf(mode);
        }
    }
}
