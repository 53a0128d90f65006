package io.apogeemq.compare.servers;

import io.apogeemq.compare.client.Endpoints;
import io.apogeemq.compare.client.Topic;
import io.apogeemq.compare.load.Contents;
import io.apogeemq.compare.servers.Site.Port;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;

/** Nodes of Kafka that are both broker and controller. Each has a replica of every partition. */
public record KafkaCluster(int nodes, String settings) implements Servers {
    private static final int TOPICS_AT_ONCE = 250;

    /** From "Java Version" in Kafka's manual, whose heap of 6 GiB is for a machine of its own. */
    private static final String JVM =
            """
            -Xms2g -Xmx2g -XX:+AlwaysPreTouch -XX:MetaspaceSize=96m -XX:+UseG1GC -XX:MaxGCPauseMillis=20
            -XX:InitiatingHeapOccupancyPercent=35 -XX:G1HeapRegionSize=16M -XX:MinMetaspaceFreeRatio=50
            -XX:MaxMetaspaceFreeRatio=80 -XX:+ExplicitGCInvokesConcurrent
            """;

    @Override
    public Running start(Site site, Contents contents) throws Exception {
        List<String> classPath = site.build().own();
        String description =
                "Kafka "
                        + Build.version(classPath, "kafka_2.13")
                        + ": "
                        + (nodes == 1 ? "one broker" : nodes + " brokers with controllers")
                        + (" " + settings).stripTrailing();
        String clusterId = Uuid.randomUuid().toString();
        List<Long> pids = new ArrayList<>();
        for (int node = 0; node < nodes; node++) {
            String name = "kafka" + node;
            String file = site.write(name + ".conf", settings(site, node));
            site.run(
                    "format",
                    site.java(
                            name,
                            classPath,
                            "-XX:TieredStopAtLevel=1",
                            "kafka.tools.StorageTool",
                            "format",
                            "-t",
                            clusterId,
                            "-c",
                            file));
            pids.add(site.start(name, site.java(name, classPath, JVM, "kafka.Kafka", file)));
        }
        String servers = Site.join(nodes, ",", node -> site.address(Port.BROKER, node));
        List<String> topics = contents.topics().stream().map(Topic::name).toList();
        try (Admin admin = connect(servers)) {
            site.await(
                    "all nodes are up",
                    () -> admin.describeCluster().nodes().get().size() == nodes);
            for (int from = 0; from < topics.size(); from += TOPICS_AT_ONCE) {
                List<NewTopic> some =
                        topics.stream()
                                .skip(from)
                                .limit(TOPICS_AT_ONCE)
                                .map(it -> new NewTopic(it, contents.queues(), (short) nodes))
                                .toList();
                admin.createTopics(some).all().get();
            }
        }
        return new Running(
                description, Endpoints.plain(servers), pids, () -> isWhole(servers, topics));
    }

    /** Offsets get one partition, because 50 idle ones would add to the work of replication. */
    private String settings(Site site, int node) {
        return """
                process.roles=broker,controller
                node.id=%d
                controller.listener.names=CONTROLLER
                controller.quorum.voters=%s
                listeners=PLAINTEXT://%s,CONTROLLER://%s
                log.dirs=%s
                min.insync.replicas=%d
                offsets.topic.replication.factor=%d
                offsets.topic.num.partitions=1
                group.initial.rebalance.delay.ms=0
                %s
                """
                .formatted(
                        node,
                        Site.join(
                                nodes,
                                ",",
                                peer -> peer + "@" + site.address(Port.CONTROLLER, peer)),
                        site.address(Port.BROKER, node),
                        site.address(Port.CONTROLLER, node),
                        site.path("store" + node),
                        nodes / 2 + 1,
                        nodes,
                        settings);
    }

    private boolean isWhole(String servers, List<String> topics) throws Exception {
        try (Admin admin = connect(servers)) {
            return admin.describeTopics(topics).allTopicNames().get().values().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .allMatch(partition -> partition.isr().size() == nodes);
        }
    }

    private static Admin connect(String servers) {
        return Admin.create(Map.of("bootstrap.servers", servers));
    }
}
