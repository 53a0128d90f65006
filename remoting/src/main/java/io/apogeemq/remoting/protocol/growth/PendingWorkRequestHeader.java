package io.apogeemq.remoting.protocol.growth;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of GET_PENDING_WORK (30072), answered with {@link PendingWork}.
 *
 * @param topic empty: all
 * @param after only topics whose names sort behind this
 */
@Wire.Default
public record PendingWorkRequestHeader(String topic, String after) implements BoundHeader {}
