package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of GET_CONSUMER_LIST_BY_GROUP (38), NOTIFY_CONSUMER_IDS_CHANGED (40),
 * GET_CONSUMER_CONNECTION_LIST (203) and INSPECT_GROUP.
 *
 * <p>Source: wire spec, requests-core and requests-admin, under the names of the requests.
 */
public record ConsumerGroupHeader(String consumerGroup) implements CommandHeader {

    public ConsumerGroupHeader {
        Objects.requireNonNull(consumerGroup, "consumerGroup");
    }

    public static ConsumerGroupHeader read(HeaderFields in) {
        return new ConsumerGroupHeader(in.requireString("consumerGroup"));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("consumerGroup", consumerGroup);
    }
}
