package io.apogeemq.client.error;

/** A message, its properties or a batch exceed the size limit. Nothing was sent. */
public final class MessageTooLargeException extends InvalidMessageException {
    private static final long serialVersionUID = 1L;

    private final long bytes;
    private final long maxBytes;

    /**
     * @param what for example {@code body of the message to topic 'T'}
     * @param wayOut what to do instead
     */
    public MessageTooLargeException(String what, long bytes, long maxBytes, String wayOut) {
        super(what + " has " + bytes + " bytes, at most " + maxBytes + " can be sent; " + wayOut);
        this.bytes = bytes;
        this.maxBytes = maxBytes;
    }

    /** The actual size. */
    public long bytes() {
        return bytes;
    }

    /** The maximum size. */
    public long maxBytes() {
        return maxBytes;
    }
}
