package io.apogeemq.remoting.protocol.timer;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;

/**
 * A message that waits for its delivery time.
 *
 * @param topic where it is delivered
 * @param msgId unique key of the message
 * @param recallHandle empty if it has a delay level
 * @param offsetMsgId of the record that waits
 * @param delayLevel 0 if it has a delivery time
 */
@Wire.Default
public record WaitingTimer(
        String topic,
        String msgId,
        long dueMillis,
        String recallHandle,
        String offsetMsgId,
        int delayLevel)
        implements BoundBody {}
