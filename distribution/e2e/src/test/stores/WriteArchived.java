import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Cluster;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.TopicConfig;
import java.util.List;
import java.util.Map;

/**
 * Leaves messages only in the archive, in both archive and log, and only in the log. It runs first,
 * because it deletes the first log file of the brokers that its last arguments name.
 * They must have been started with {@code fileReservedTime=0}.
 */
class WriteArchived {
    public static void main(String[] args) throws Exception {
        try (AdminClient admin = AdminClient.connect(args[0]);
                Producer producer =
                        Producer.builder().nameServers(args[0]).group("P").noCompression().build()) {
            Cluster cluster = admin.cluster();
            String master = cluster.master("group").address();
            String kept = "+retention=400d";
            admin.topics().update(master, TopicConfig.of("Kept", 2, 2, 6), kept);
            admin.topics()
                    .update(
                            master,
                            TopicConfig.of("KeptPacked", 1, 1, 6),
                            kept + ",+queue.type=BatchCQ");
            admin.topics().update(master, TopicConfig.of("Filler", 1, 1, 6));

            send(producer, "archived");
            archive(cluster, master);
            for (int i = 0; i < 12; i++) {
                producer.send(Message.of("Filler", new byte[90_000]));
            }
            send(producer, "both");
            archive(cluster, master);
            for (int i = 2; i < args.length; i++) {
                deleteFirstFile(cluster, args[i]);
            }
            send(producer, "logged");
        }
    }

    private static void send(Producer producer, String name) {
        for (String topic : List.of("Kept", "KeptPacked")) {
            producer.send(named(topic, name + 0));
            producer.send(List.of(named(topic, name + 1), named(topic, name + 2)));
        }
    }

    private static Message named(String topic, String name) {
        return Message.builder(topic).keys(name).body(name).build();
    }

    private static void archive(Cluster cluster, String master) throws InterruptedException {
        cluster.updateBrokerConfig(master, Map.of("archiveMaxDelay", "0"));
        do {
            Thread.sleep(500);
        } while (cluster.archiveStatus(master).topics().stream()
                .anyMatch(topic -> topic.waitingMessages() > 0));
        cluster.updateBrokerConfig(master, Map.of("archiveMaxDelay", "1h"));
    }

    private static void deleteFirstFile(Cluster cluster, String broker) throws InterruptedException {
        while (cluster.brokerStatus(broker).get("commitLogMinOffset").equals("0")) {
            cluster.deleteExpiredLog(broker);
            Thread.sleep(500);
        }
        cluster.updateBrokerConfig(broker, Map.of("fileReservedTime", "72"));
    }
}
