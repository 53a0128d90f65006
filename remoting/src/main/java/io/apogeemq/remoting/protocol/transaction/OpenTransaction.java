package io.apogeemq.remoting.protocol.transaction;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;

/**
 * A transaction whose producer has not yet said how it ended.
 *
 * @param topic where its message goes when it is committed
 * @param msgId unique key of the message
 * @param offsetMsgId id of the stored half message
 * @param queueOffset of the half message
 * @param checks how often the broker has asked a producer of the group
 */
@Wire.Default
public record OpenTransaction(
        String topic,
        String producerGroup,
        String msgId,
        String offsetMsgId,
        long queueOffset,
        long ageMillis,
        int checks)
        implements BoundBody {}
