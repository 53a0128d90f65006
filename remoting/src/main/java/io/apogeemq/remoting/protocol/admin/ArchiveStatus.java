package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;

/**
 * Body of the answer to GET_ARCHIVE_STATUS, a request that only ApogeeMQ has.
 *
 * @param location empty if the broker has no archive
 * @param restored whether the store came from a backup, and only reads the archive
 */
public record ArchiveStatus(
        String location,
        boolean restored,
        List<String> problems,
        List<Topic> topics,
        List<Foreign> foreign)
        implements JsonBody {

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
    public record Topic(
            String topic,
            String folder,
            long objects,
            long bytes,
            long lastStoreTimestamp,
            long waitingMessages,
            long deletedMillis,
            long objectsToDelete,
            long deleteInMillis)
            implements JsonBody {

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

        public static Topic read(JsonObject in) {
            return new Topic(
                    in.requireString("topic"),
                    in.stringOr("folder", ""),
                    in.longOr("objects", 0),
                    in.longOr("bytes", 0),
                    in.longOr("lastStoreTimestamp", 0),
                    in.longOr("waitingMessages", 0),
                    in.longOr("deletedMillis", 0),
                    in.longOr("objectsToDelete", 0),
                    in.longOr("deleteInMillis", 0));
        }

        @Override
        public void write(JsonOut out) {
            out.beginObject()
                    .member("topic", topic)
                    .member("folder", folder)
                    .member("objects", objects)
                    .member("bytes", bytes)
                    .member("lastStoreTimestamp", lastStoreTimestamp)
                    .member("waitingMessages", waitingMessages)
                    .member("deletedMillis", deletedMillis)
                    .member("objectsToDelete", objectsToDelete)
                    .member("deleteInMillis", deleteInMillis)
                    .endObject();
        }
    }

    /** Objects in one folder under the broker's name that belong to none of its topics. */
    public record Foreign(String folder, long objects, long bytes) implements JsonBody {

        public static Foreign read(JsonObject in) {
            return new Foreign(
                    in.requireString("folder"), in.longOr("objects", 0), in.longOr("bytes", 0));
        }

        @Override
        public void write(JsonOut out) {
            out.beginObject()
                    .member("folder", folder)
                    .member("objects", objects)
                    .member("bytes", bytes)
                    .endObject();
        }
    }

    public ArchiveStatus {
        problems = List.copyOf(problems);
        topics = List.copyOf(topics);
        foreign = List.copyOf(foreign);
    }

    public static ArchiveStatus fromJson(byte[] body) {
        JsonObject in = WireJson.object(body);
        return new ArchiveStatus(
                in.stringOr("location", ""),
                in.booleanOr("restored", false),
                in.arrayOrEmpty("problems").toStrings(),
                in.arrayOrEmpty("topics").toObjects(Topic::read),
                in.arrayOrEmpty("foreign").toObjects(Foreign::read));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("location", location)
                .member("restored", restored)
                .strings("problems", problems)
                .objects("topics", topics)
                .objects("foreign", foreign)
                .endObject();
    }
}
