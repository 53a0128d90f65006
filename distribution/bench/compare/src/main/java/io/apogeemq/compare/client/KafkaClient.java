package io.apogeemq.compare.client;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RoundRobinPartitioner;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Kafka's client, with its default of {@code acks=all}. */
final class KafkaClient implements Client {
    private static final Duration POLL = Duration.ofMillis(100);

    /** For throughput, Confluent's guide advises 100,000 to 200,000, and a linger of 10 to 100 ms. */
    private static final int BATCH_BYTES = 200_000;

    private final Endpoints endpoints;
    private final List<Topic> topics;
    private final KafkaProducer<byte[], byte[]> producer;

    KafkaClient(Endpoints endpoints, List<Topic> topics, int lingerMillis) {
        this.endpoints = endpoints;
        this.topics = topics;
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", endpoints.servers());
        settings.put("batch.size", BATCH_BYTES);
        settings.put("linger.ms", lingerMillis);
        settings.put("compression.type", topics.get(0).kind() == Topic.Kind.ZSTD ? "zstd" : "none");
        settings.put("compression.zstd.level", 1); // as our producer, or levels would be compared
        if (topics.size() > 1) { // by default it stays with a partition until a batch is full
            settings.put("partitioner.class", RoundRobinPartitioner.class);
        }
        producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    @Override
    public void send(Topic topic, byte[] body) throws Exception {
        producer.send(new ProducerRecord<>(topic.name(), body)).get();
    }

    @Override
    public void stream(Topic topic, byte[] body, Consumer<Throwable> outcome) {
        producer.send(
                new ProducerRecord<>(topic.name(), body),
                (receipt, failure) -> outcome.accept(failure));
    }

    @Override
    public void close() {
        producer.close();
    }

    @Override
    public AutoCloseable consume(String group, Consumer<byte[]> listener) {
        AtomicBoolean isClosed = new AtomicBoolean();
        Thread thread = new Thread(() -> poll(group, listener, isClosed), group);
        thread.start();
        return () -> {
            isClosed.set(true);
            thread.join();
        };
    }

    static Puller puller(Endpoints endpoints, List<Topic> topics, int partitions) {
        var bytes = new ByteArrayDeserializer();
        var consumer =
                new KafkaConsumer<>(
                        Map.<String, Object>of("bootstrap.servers", endpoints.servers()),
                        bytes,
                        bytes);
        List<TopicPartition> all =
                IntStream.range(0, topics.size() * partitions)
                        .mapToObj(
                                i ->
                                        new TopicPartition(
                                                topics.get(i / partitions).name(), i % partitions))
                        .toList();
        consumer.assign(all);
        consumer.seekToBeginning(all);
        all.forEach(consumer::position); // connects
        return new Puller() {
            @Override
            public int next() {
                return consumer.poll(POLL).count();
            }

            @Override
            public void close() {
                consumer.close();
            }
        };
    }

    private void poll(String group, Consumer<byte[]> listener, AtomicBoolean isClosed) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", endpoints.servers());
        settings.put("group.id", group);
        settings.put("auto.offset.reset", "earliest");
        var bytes = new ByteArrayDeserializer();
        try (var consumer = new KafkaConsumer<>(settings, bytes, bytes)) {
            consumer.subscribe(topics.stream().map(Topic::name).toList());
            while (!isClosed.get()) {
                consumer.poll(POLL).forEach(record -> listener.accept(record.value()));
            }
        }
    }
}
