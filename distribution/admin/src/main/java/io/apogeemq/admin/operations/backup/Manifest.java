package io.apogeemq.admin.operations.backup;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import java.util.List;
import java.util.Map;

/**
 * One backup. It names its whole log, so it depends on no other backup.
 *
 * @param millis its time, by the broker's clock
 * @param settings the broker's values of {@link #SETTINGS} and {@link #RETENTION}
 * @param chunks the log from start to end
 */
public record Manifest(
        int number,
        long millis,
        Map<String, String> settings,
        long logStart,
        long logEnd,
        int tablesCrc32,
        List<Chunk> chunks)
        implements JsonBody {

    static final String CLUSTER_NAME = "brokerClusterName";
    public static final String BROKER_NAME = "brokerName";

    public static final String RETENTION = "fileReservedTime";

    /** Those that identify the broker or shape the files of its store. */
    public static final List<String> SETTINGS =
            List.of(
                    CLUSTER_NAME,
                    BROKER_NAME,
                    "mappedFileSizeCommitLog",
                    "mappedFileSizeConsumeQueue",
                    "maxMessageSize",
                    "messageDelayLevel",
                    "messageIndexEnable",
                    "maxHashSlotNum",
                    "maxIndexNum");

    private static final int FORMAT = 1;

    static Manifest read(int number, JsonObject in) {
        int format = in.requireInt("format");
        if (format != FORMAT) {
            throw new CommandFailed(
                    "backup "
                            + number
                            + " has format '"
                            + format
                            + "': use the release that made it");
        }
        return new Manifest(
                number,
                in.requireLong("millis"),
                in.requireObject("settings").toTexts(),
                in.requireLong("logStart"),
                in.requireLong("logEnd"),
                in.requireInt("tablesCrc32"),
                in.arrayOrEmpty("chunks")
                        .toList(name -> Chunk.parse(name.asString()).orElseThrow()));
    }

    /** Whether this log goes on where that of an earlier backup ends. */
    public boolean continues(Manifest earlier) {
        return earlier.chunks.isEmpty()
                ? logStart == earlier.logEnd
                : chunks.contains(earlier.chunks.get(earlier.chunks.size() - 1));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("format", FORMAT)
                .member("millis", millis)
                .texts("settings", settings)
                .member("logStart", logStart)
                .member("logEnd", logEnd)
                .member("tablesCrc32", tablesCrc32)
                .strings("chunks", chunks.stream().map(Chunk::name).toList())
                .endObject();
    }
}
