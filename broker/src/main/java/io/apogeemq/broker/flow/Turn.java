package io.apogeemq.broker.flow;

/** A turn that is booked with a {@link RateLimit}, for so many messages and bytes. */
record Turn(RateLimit limit, long dueNanos, int messages, int bytes) {
    /** Takes the turn, for what may differ from the booking. */
    void use(int usedMessages, int usedBytes) {
        limit.correct(usedMessages - messages, usedBytes - bytes);
    }
}
