package io.apogeemq.remoting.protocol.copyjob;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of READ_FOR_COPY (30061). The answer has a {@link ReadForCopyResponseHeader}, and as its body the stored records
 * from that offset on, without a gap.
 *
 * @param brokerName of the source: another broker may have its address by now
 */
public record ReadForCopyRequestHeader(
        String brokerName, String topic, int queueId, long queueOffset, int maxMessages)
        implements CommandHeader {

    public static ReadForCopyRequestHeader read(HeaderFields in) {
        return new ReadForCopyRequestHeader(
                in.requireString("brokerName"),
                in.requireString("topic"),
                in.requireInt("queueId"),
                in.requireLong("queueOffset"),
                in.requireInt("maxMessages"));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("brokerName", brokerName);
        out.put("topic", topic);
        out.put("queueId", queueId);
        out.put("queueOffset", queueOffset);
        out.put("maxMessages", maxMessages);
    }
}
