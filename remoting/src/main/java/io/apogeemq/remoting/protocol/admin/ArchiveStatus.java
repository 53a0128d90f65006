package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of the answer to GET_ARCHIVE_STATUS, a request that only ApogeeMQ has.
 *
 * @param location empty if the broker has no archive
 * @param restored whether the store came from a backup, and only reads the archive
 */
@Wire.InOrder
public record ArchiveStatus(
        @Wire.Default String location,
        boolean restored,
        List<String> problems,
        List<Topic> topics,
        List<Foreign> foreign,
        List<Removal> removals)
        implements BoundBody {

    /**
     * What is archived of a topic.
     *
     * @param folder empty before the first object
     * @param lastStoreTimestamp of the newest archived message; 0 if there is none
     * @param waitingMessages those that are only in the log so far
     * @param deletedMillis when the topic was deleted; 0 while it exists
     * @param objectsToDelete those that have expired, or all of a deleted topic. They can still be brought back
     * @param deleteInMillis about how long the oldest of those still waits
     */
    @Wire.InOrder
    public record Topic(
            String topic,
            @Wire.Default String folder,
            @Wire.Default long objects,
            @Wire.Default long bytes,
            @Wire.Default long lastStoreTimestamp,
            @Wire.Default long waitingMessages,
            @Wire.Default long deletedMillis,
            @Wire.Default long objectsToDelete,
            @Wire.Default long deleteInMillis)
            implements BoundBody {

        /** Without objects that wait for their deletion. */
        public Topic(
                String topic,
                String folder,
                long objects,
                long bytes,
                long lastStoreTimestamp,
                long waitingMessages,
                long deletedMillis) {
            this(
                    topic,
                    folder,
                    objects,
                    bytes,
                    lastStoreTimestamp,
                    waitingMessages,
                    deletedMillis,
                    0,
                    0);
        }
    }

    /** Objects in one folder under the broker's name that belong to none of its topics. */
    @Wire.InOrder
    public record Foreign(String folder, @Wire.Default long objects, @Wire.Default long bytes)
            implements BoundBody {}

    /** Foreign objects of one folder that were given up, and wait for their deletion. */
    @Wire.InOrder
    public record Removal(String folder, long objects, long deleteInMillis) implements BoundBody {}

    public ArchiveStatus {
        problems = List.copyOf(problems);
        topics = List.copyOf(topics);
        foreign = List.copyOf(foreign);
        removals = List.copyOf(removals);
    }
}
