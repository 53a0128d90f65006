package io.apogeemq.remoting.protocol.copyjob;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of READ_FOR_COPY (30061). The answer has a {@link ReadForCopyResponseHeader}, and as its body the stored records
 * from that offset on, without a gap.
 *
 * @param brokerName of the source: another broker may have its address by now
 */
public record ReadForCopyRequestHeader(
        String brokerName, String topic, int queueId, long queueOffset, int maxMessages)
        implements BoundHeader {}
