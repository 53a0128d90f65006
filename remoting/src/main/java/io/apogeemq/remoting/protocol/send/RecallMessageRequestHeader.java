package io.apogeemq.remoting.protocol.send;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of RECALL_MESSAGE (370): cancels a message that is not yet due.
 *
 * <p>Source: wire spec, requests-core, "RECALL_MESSAGE".
 */
public record RecallMessageRequestHeader(
        @Wire.Sparse String producerGroup, String topic, String recallHandle)
        implements BoundHeader {}
