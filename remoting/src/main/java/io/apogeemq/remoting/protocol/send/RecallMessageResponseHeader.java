package io.apogeemq.remoting.protocol.send;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the reply to RECALL_MESSAGE (370).
 *
 * <p>Source: wire spec, requests-core, "RECALL_MESSAGE".
 */
public record RecallMessageResponseHeader(
        @Wire.Sparse String msgId, // unique key of the cancelled message
        @Wire.Name("MSG_REGION") @Wire.Sparse String regionId)
        implements BoundHeader {}
