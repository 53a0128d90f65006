package io.apogeemq.compare.client;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/** Reads all queues of some topics from their beginning, and only counts the messages. Threads: confined to one. */
public interface Puller extends Closeable {
    /** Waits for an answer, and returns how many messages it had. Nothing is read before the first call. */
    int next() throws IOException;

    static Puller connect(
            Library library, Endpoints endpoints, List<Topic> topics, int queues, String group)
            throws IOException {
        return library == Library.FRAMES
                ? new FramePuller(endpoints, topics, queues, group)
                : KafkaClient.puller(endpoints, topics, queues);
    }
}
