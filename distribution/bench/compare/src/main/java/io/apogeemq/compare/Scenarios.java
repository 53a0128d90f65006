package io.apogeemq.compare;

import static io.apogeemq.compare.load.Traffic.UNLIMITED;

import io.apogeemq.compare.client.Library;
import io.apogeemq.compare.client.Topic.Kind;
import io.apogeemq.compare.load.Backlog;
import io.apogeemq.compare.load.Bodies;
import io.apogeemq.compare.load.Contents;
import io.apogeemq.compare.load.Frames;
import io.apogeemq.compare.load.Idle;
import io.apogeemq.compare.load.Load;
import io.apogeemq.compare.load.Traffic;
import io.apogeemq.compare.method.Pace;
import io.apogeemq.compare.servers.ApacheCluster;
import io.apogeemq.compare.servers.GrpcBroker;
import io.apogeemq.compare.servers.GrpcFloor;
import io.apogeemq.compare.servers.KafkaCluster;
import io.apogeemq.compare.servers.NatsCluster;
import io.apogeemq.compare.servers.OurCluster;
import io.apogeemq.compare.servers.Product;
import io.apogeemq.compare.servers.ReplicaSet;
import io.apogeemq.compare.servers.Servers;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/** Everything that can be compared. The manual quotes figures by these names. */
final class Scenarios {
    private static final int KIB = 1024;
    private static final String ALL_FLUSH = "flushDiskType=SYNC_FLUSH";

    private Scenarios() {}

    /** @param rate replaces the fixed rates, which both sides sustain on two cores */
    static List<Scenario> all(OptionalInt rate) {
        return List.of(
                onNodes("production", production(rate.orElse(300)), Library.APACHE)
                        .at(Pace.HIGHEST, Pace.IDLE, Pace.HEAVY, Pace.REGULAR),
                Scenario.ofGrpc(
                                "production-grpc",
                                production(rate.orElse(150)),
                                new OurCluster(),
                                new ApacheCluster(true),
                                new GrpcFloor(3))
                        .ofClusters()
                        .at(Pace.IDLE, Pace.REGULAR),
                onNodes("idle", new Idle(), Library.FRAMES).at(Pace.IDLE),
                onNodes("peak", peak(3, 256), Library.OURS),
                onNodes("first-minute", peak(3, 32), Library.SDK).at(Pace.COLD),
                Scenario.ofGrpc(
                        "grpc",
                        peak(4, 32),
                        new GrpcBroker(Product.APOGEEMQ),
                        new GrpcBroker(Product.APACHE),
                        new GrpcFloor(1)),
                oneBroker("steady", new Frames("e2e", 128, rate.orElse(1000))),
                oneBroker(
                        "steady-client",
                        new Traffic(
                                Contents.oneTopic(Kind.NORMAL, 4, 1), 128, 16, rate.orElse(1000)),
                        Library.APACHE,
                        ""),
                oneBroker("sends", new Frames("produce", 128, UNLIMITED)),
                oneBroker("sends-1k", new Frames("produce", KIB, UNLIMITED)),
                oneBroker("overload", new Frames("produce", KIB, UNLIMITED))
                        .at(Pace.REGULAR, Pace.OVERLOAD),
                oneBroker("batches", new Frames("batch", 128, UNLIMITED)),
                oneBroker("one-at-a-time", new Frames("sync", 128, UNLIMITED)),
                oneBroker("pulls", new Frames("drain", 128, UNLIMITED)),
                oneBroker(
                        "sync-flush",
                        new Frames("produce", 128, UNLIMITED),
                        Library.FRAMES,
                        ALL_FLUSH),
                Scenario.ofStarts("start"),
                Scenario.besideBoth("few-topics", busy(3, rate), Duration.ofMinutes(1)),
                // Our broker flushes each queue within 512 MiB of log.
                Scenario.besideBoth("many-topics", busy(3000, rate), Duration.ofSeconds(210)),
                besideKafka("kafka-ordinary", new Backlog(Kind.NORMAL, Bodies.SMALL)),
                besideKafka("kafka-packed", new Backlog(Kind.PACKED, Bodies.SMALL)),
                besideKafka("kafka-zstd", new Backlog(Kind.ZSTD, Bodies.ACCESS_LOG)),
                replicated(
                        "replicas-apache",
                        "",
                        new ReplicaSet(Product.APACHE, 3, ""),
                        Library.APACHE),
                replicated("replicas-kafka", "", new KafkaCluster(3, ""), Library.KAFKA_EAGER),
                replicated("replicas-nats", "", new NatsCluster("2m"), Library.NATS),
                replicated(
                        "flushed-apache",
                        ALL_FLUSH,
                        new ReplicaSet(Product.APACHE, 3, ALL_FLUSH),
                        Library.APACHE),
                replicated(
                        "flushed-kafka",
                        ALL_FLUSH,
                        new KafkaCluster(3, "log.flush.interval.messages=1"),
                        Library.KAFKA_EAGER),
                replicated("flushed-nats", ALL_FLUSH, new NatsCluster("always"), Library.NATS));
    }

    private static Load production(int rate) {
        return new Traffic(Contents.mixedTopics(100, 3, 3), KIB, 16, rate);
    }

    /** With 12,000 partitions, Kafka answers too slowly for 16 senders to keep the rate. */
    private static Load busy(int topics, OptionalInt rate) {
        return new Traffic(Contents.plainTopics(topics, 4, 1), KIB, 128, rate.orElse(2000));
    }

    private static Load peak(int queues, int senders) {
        return new Traffic(Contents.oneTopic(Kind.NORMAL, queues, 1), KIB, senders, UNLIMITED);
    }

    private static Scenario onNodes(String name, Load load, Library library) {
        return Scenario.of(
                        name,
                        load,
                        library,
                        new OurCluster(),
                        new ApacheCluster(library == Library.SDK))
                .ofClusters();
    }

    private static Scenario oneBroker(String name, Frames load) {
        return oneBroker(name, load, Library.FRAMES, "");
    }

    private static Scenario oneBroker(String name, Load load, Library library, String settings) {
        return Scenario.of(
                name,
                load,
                library,
                new ReplicaSet(Product.APOGEEMQ, 1, settings),
                new ReplicaSet(Product.APACHE, 1, settings));
    }

    private static Scenario besideKafka(String name, Load load) {
        return Scenario.withOwnClients(
                name,
                load,
                new ReplicaSet(Product.APOGEEMQ, 1, "flushDiskType=ASYNC_FLUSH"),
                new KafkaCluster(1, ""),
                Library.KAFKA);
    }

    /** One queue gives every system its largest batches. */
    private static Scenario replicated(String name, String ours, Servers rival, Library theirs) {
        return Scenario.withOwnClients(
                        name, peak(1, 64), new ReplicaSet(Product.APOGEEMQ, 3, ours), rival, theirs)
                .ofClusters();
    }
}
