package io.apogeemq.broker.pull;

import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.read.EntryFilter;
import java.time.Duration;

/**
 * A request in the {@link LongPollTable}: a pull, a pop or a notification.
 *
 * <p>Threads: {@link #resume} and {@link #abandon} run on the connection's io thread, the rest on any.
 */
public interface Waiter {
    Reply reply();

    String group();

    String topic();

    EntryFilter filter();

    /** Whether the reason for its wait has gone. */
    boolean isOver();

    /** Whether it reads this queue; asked only in a list that several queues share. */
    default boolean reads(String storedTopic, int queueId) {
        return true;
    }

    /** Whether it may want this message. */
    boolean wants(long queueOffset, long tagsCode);

    /** Whether it takes the message that wakes it, so that the others in its list need not wake. */
    default boolean takesMessage() {
        return false;
    }

    /**
     * The wait has ended: look again.
     *
     * @param left the rest of the wait if a message has ended it, else zero
     */
    void resume(Duration left);

    /** The connection has closed: finish without reading. */
    void abandon();
}
