package io.apogeemq.remoting.protocol.lite;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of the reply to LIST_LITE_TOPICS (30150): channels of one parent on one broker, by name.
 *
 * @param total all channels of the parent there, whatever was searched for
 */
public record LiteTopicPage(
        long total,
        List<Channel> channels,
        @Wire.Name("last") @Wire.Default(flag = true) boolean isLast)
        implements BoundBody {
    /** @param readers the groups that subscribe to it or have an offset in it */
    public record Channel(
            String name, long minOffset, long maxOffset, long lastSendMillis, List<Reader> readers)
            implements BoundBody {}

    /**
     * One group in a channel.
     *
     * @param lag includes the messages in flight
     */
    public record Reader(String group, long offset, long lag, long inFlight, List<String> clientIds)
            implements BoundBody {}
}
