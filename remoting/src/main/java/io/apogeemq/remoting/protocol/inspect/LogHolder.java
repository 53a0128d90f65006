package io.apogeemq.remoting.protocol.inspect;

import io.apogeemq.remoting.json.BoundBody;

/**
 * A group whose unread messages of a topic keep log files from being deleted early.
 *
 * @param group empty if the topic waits for its first group
 * @param ageMillis of the oldest of these messages
 * @param bytesBefore the size of the files before the one with that message
 */
public record LogHolder(String group, String topic, long messages, long ageMillis, long bytesBefore)
        implements BoundBody {

    /** For a sentence. */
    public String name() {
        return group.isEmpty()
                ? "topic '" + topic + "' without a group"
                : "group '" + group + "' in topic '" + topic + "'";
    }
}
