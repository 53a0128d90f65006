package io.apogeemq.remoting.protocol.lite;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of LIST_LITE_TOPICS (30150), which is answered with a {@link LiteTopicPage}.
 *
 * @param topic the parent
 * @param group empty: all groups that the sender may see
 * @param prefix of the wanted names
 * @param after empty, or the last name of the page before
 */
public record ListLiteTopicsHeader(
        String topic,
        @Wire.Sparse String group,
        @Wire.Sparse String prefix,
        @Wire.Sparse String after,
        @Wire.Default(MAX_LIMIT) int limit)
        implements BoundHeader {
    public static final int MAX_LIMIT = 1000;
}
