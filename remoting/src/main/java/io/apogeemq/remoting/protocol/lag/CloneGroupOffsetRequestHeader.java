package io.apogeemq.remoting.protocol.lag;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of CLONE_GROUP_OFFSET (314) and of PREVIEW_CLONE_OFFSET (30052).
 *
 * <p>Source: wire spec, requests-admin, "Others".
 *
 * @param topic empty: all topics of the source
 * @param offline whether all topics include those that the source's members no longer subscribe to
 */
public record CloneGroupOffsetRequestHeader(
        String srcGroup, String destGroup, @Wire.Sparse String topic, boolean offline)
        implements BoundHeader {

    public CloneGroupOffsetRequestHeader {
        topic = topic.strip();
    }
}
