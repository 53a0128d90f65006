package io.apogeemq.remoting.protocol.pop;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/** Header of POLLING_INFO (200055): asks how many pops wait for this queue id, which may be -1. */
public record PollingInfoRequestHeader(String consumerGroup, String topic, int queueId)
        implements CommandHeader {

    public static PollingInfoRequestHeader read(HeaderFields in) {
        return new PollingInfoRequestHeader(
                in.requireString("consumerGroup"),
                in.requireString("topic"),
                in.requireInt("queueId"));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("consumerGroup", consumerGroup);
        out.put("topic", topic);
        out.put("queueId", queueId);
    }
}
