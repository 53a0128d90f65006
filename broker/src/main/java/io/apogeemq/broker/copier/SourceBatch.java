package io.apogeemq.broker.copier;

import io.apogeemq.remoting.protocol.copyjob.ReadForCopyResponseHeader;

/**
 * What a read for a copy job found.
 *
 * @param records as stored, from the wanted offset on and without a gap; not verified yet
 */
@SuppressWarnings("ArrayRecordComponent") // batches are never compared
public record SourceBatch(ReadForCopyResponseHeader queue, byte[] records) {}
