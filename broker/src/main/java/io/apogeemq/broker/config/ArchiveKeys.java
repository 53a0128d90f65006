package io.apogeemq.broker.config;

import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.store.archive.ArchiveLocation;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Settings of the archive. RocketMQ does not have them. */
public final class ArchiveKeys {

    public static final ConfigKey LOCATION =
            ConfigKey.string("archiveLocation")
                    .defaultsTo("")
                    .checkedBy(ArchiveLocation::problem)
                    .means(
                            "where topics with a retention above fileReservedTime are kept: an existing folder,"
                                    + " or s3://bucket/prefix; empty: no archive")
                    .build();

    public static final ConfigKey ENDPOINT =
            ConfigKey.string("archiveEndpoint")
                    .defaultsTo("")
                    .checkedBy(ArchiveKeys::problemWithEndpoint)
                    .means("URL of a server that is compatible with S3; empty: Amazon's")
                    .build();

    public static final ConfigKey REGION =
            ConfigKey.string("archiveRegion")
                    .defaultsTo("")
                    .means(
                            "region of the bucket; empty: the one that the AWS SDK finds, or us-east-1 with archiveEndpoint")
                    .build();

    public static final ConfigKey PATH_STYLE =
            ConfigKey.bool("archivePathStyle")
                    .defaultsTo("true")
                    .means(
                            "whether the bucket is named in the path of archiveEndpoint; false: before its host name")
                    .build();

    public static final ConfigKey OBJECT_SIZE =
            ConfigKey.bytes("archiveObjectSize")
                    .defaultsTo(64 << 20)
                    .range(4 << 10, 512 << 20)
                    .reloadable()
                    .means(
                            "a topic's messages are archived when this much has gathered; at most a"
                                    + " sixteenth of the heap counts")
                    .build();

    public static final ConfigKey MAX_DELAY =
            ConfigKey.duration("archiveMaxDelay", TimeUnit.MILLISECONDS)
                    .defaultsTo(TimeUnit.HOURS.toMillis(1))
                    .range(0, TimeUnit.DAYS.toMillis(366))
                    .reloadable()
                    .means(
                            "a topic's messages are also archived when the oldest one has waited this long")
                    .build();

    public static final ConfigKey DELETE_DELAY =
            ConfigKey.duration("archiveDeleteDelay", TimeUnit.MILLISECONDS)
                    .defaultsTo(TimeUnit.DAYS.toMillis(1))
                    .range(0, TimeUnit.DAYS.toMillis(366))
                    .reloadable()
                    .means(
                            "how long expired objects, and those of a deleted topic, can still be brought back")
                    .build();

    public static final ConfigKey PREFERS_NEW_MESSAGES =
            ConfigKey.bool("archivePrefersNewMessages")
                    .defaultsTo("false")
                    .reloadable()
                    .means(
                            "whether a full disk deletes log files that could not be archived; false: sends"
                                    + " are refused instead")
                    .build();

    private ArchiveKeys() {}

    /** All keys, in the order of the reference. */
    static ConfigKey[] all() {
        return new ConfigKey[] {
            LOCATION,
            ENDPOINT,
            REGION,
            PATH_STYLE,
            OBJECT_SIZE,
            MAX_DELAY,
            DELETE_DELAY,
            PREFERS_NEW_MESSAGES
        };
    }

    public static ArchiveLocation location(ConfigValues values) {
        return new ArchiveLocation(
                values.text(LOCATION),
                values.text(ENDPOINT),
                values.text(REGION),
                values.bool(PATH_STYLE));
    }

    private static Optional<String> problemWithEndpoint(String url) {
        return url.isEmpty() || url.matches("https?://[^\\s@/]+(/\\S*)?")
                ? Optional.empty()
                : Optional.of("a URL without credentials, such as https://s3.example.com:9000");
    }
}
