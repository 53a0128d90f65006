package io.apogeemq.broker.send.dedup;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * A batch, sorted into new messages and repeats.
 *
 * @param newMessages encoded as a batch, in their order; has no bytes if all are repeats
 * @param parts one for each message of the request
 */
public record SortedBatch(ByteBuffer newMessages, List<Part> parts) {

    /**
     * Where one message of the request is stored.
     *
     * @param first of an earlier request, if the message repeats one
     * @param newIndex else the one of the new messages that it is, or repeats
     * @param otherId the unique id that it is stored under, if that is not its own; else empty
     */
    public record Part(Optional<FirstCopy> first, int newIndex, String otherId) {}
}
