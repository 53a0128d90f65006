package io.apogeemq.remoting.protocol.lag;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.admin.QueueProgress;

/**
 * The offsets and the lag of a group in one queue. Of the figures that may be unknown, a queue has
 * only the age of its oldest message. Immutable.
 */
@Wire.InOrder
public record QueueLag(@Wire.Name("id") int queueId, QueueProgress progress, Lag lag)
        implements BoundBody {}
