package io.apogeemq.compare.client;

import java.util.List;

/** The client libraries that can drive a load. */
public enum Library {
    FRAMES("the prepared frames of mqadmin bench, which batch only if the load says so"),
    OURS("our client, which batches concurrent sends"),
    /** Interleaves the topics in the log, as many independent senders would. */
    OURS_SINGLY("our client, which sends each message alone"),
    APACHE("Apache's client, which sends each message alone"),
    SDK("Apache's gRPC SDK for Java, which sends each message alone"),
    KAFKA("Kafka's client, which batches concurrent sends, with linger.ms=10"),
    /** For senders that wait for each answer, which lingering would only slow down. */
    KAFKA_EAGER("Kafka's client, which batches concurrent sends, with linger.ms=0"),
    NATS("the Java client of NATS, which sends each message alone");

    private final String description;

    Library(String description) {
        this.description = description;
    }

    public String description() {
        return description;
    }

    public Client connect(Endpoints endpoints, List<Topic> topics) throws Exception {
        return switch (this) {
            case OURS -> new OurClient(endpoints, topics, true);
            case OURS_SINGLY -> new OurClient(endpoints, topics, false);
            case APACHE -> new ApacheClient(endpoints, topics);
            case SDK -> new SdkClient(endpoints, topics);
            case KAFKA -> new KafkaClient(endpoints, topics, 10);
            case KAFKA_EAGER -> new KafkaClient(endpoints, topics, 0);
            case NATS -> new NatsClient(endpoints, topics.get(0));
            case FRAMES -> throw new IllegalArgumentException("this load needs a client library");
        };
    }
}
