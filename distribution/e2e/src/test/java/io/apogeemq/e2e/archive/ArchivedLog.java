package io.apogeemq.e2e.archive;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;

/** Leaves the messages of a broker in its archive alone. */
public final class ArchivedLog {
    private ArchivedLog() {}

    /** Creates the folder, and returns the settings of a broker that archives to it. */
    public static String[] settings(Path archive) throws IOException {
        return new String[] {
            "archiveLocation=" + Files.createDirectory(archive),
            "archiveMaxDelay=0",
            "fileReservedTime=0",
            "cleanResourceInterval=100",
            "mappedFileSizeCommitLog=1m",
            "maxMessageSize=100000"
        };
    }

    /** Deletes the first log file, and keeps later ones. */
    public static void deleteFirstFile(AdminClient admin, String broker) {
        admin.topics().update(broker, TopicConfig.of("Filler", 1, 1, 6));
        byte[] noise = new byte[90_000]; // or the producer would compress it
        new Random(1).nextBytes(noise);
        try (Producer producer =
                Producer.builder().connections(admin.connections()).group("Filler").build()) {
            for (int i = 0; i < 13; i++) {
                producer.send(Message.of("Filler", noise));
            }
        }
        Deadline.await(
                () -> {
                    admin.cluster().deleteExpiredLog(broker);
                    return !admin.cluster()
                            .brokerStatus(broker)
                            .get("commitLogMinOffset")
                            .equals("0");
                },
                () -> "the log still has its first file");
        admin.cluster().updateBrokerConfig(broker, Map.of("fileReservedTime", "72"));
    }
}
