package io.apogeemq.compare.client;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.common.message.Message;
import io.apogeemq.remoting.tls.ClientTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Our client library with its defaults. */
final class OurClient implements Client {
    private final Endpoints endpoints;
    private final List<Topic> topics;
    private final Producer producer;

    OurClient(Endpoints endpoints, List<Topic> topics, boolean batches) {
        this.endpoints = endpoints;
        this.topics = topics;
        Producer.Builder builder =
                Producer.builder()
                        .nameServers(endpoints.servers())
                        .tls(tls())
                        .credentials(credentials())
                        .group("senders");
        if (topics.get(0).kind() == Topic.Kind.ZSTD) {
            builder.batchCompression(CompressionType.ZSTD);
        }
        if (!batches) {
            builder.maxBatch(1, 1 << 18)
                    .maxInFlight(256, 1 << 24)
                    .sendTimeout(Duration.ofSeconds(30));
        }
        this.producer = builder.build();
    }

    private ClientTls tls() {
        return endpoints.isSecured()
                ? ClientTls.trusting(Path.of(endpoints.caFile()))
                : ClientTls.OFF;
    }

    private Credentials credentials() {
        return endpoints.isSecured()
                ? new Credentials(Endpoints.USER, endpoints.password())
                : Credentials.NONE;
    }

    @Override
    public void send(Topic topic, byte[] body) {
        producer.send(Message.of(topic.name(), body));
    }

    @Override
    public void stream(Topic topic, byte[] body, Consumer<Throwable> outcome) {
        producer.sendAsyncWhenRoom(Message.of(topic.name(), body))
                .whenComplete((receipt, failure) -> outcome.accept(failure));
    }

    @Override
    public void close() {
        producer.close();
    }

    @Override
    public AutoCloseable consume(String group, Consumer<byte[]> listener) {
        PushConsumer.Builder builder =
                PushConsumer.builder()
                        .nameServers(endpoints.servers())
                        .tls(tls())
                        .credentials(credentials())
                        .group(group)
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET);
        topics.forEach(topic -> builder.subscribe(topic.name()));
        builder.listener(
                message -> {
                    listener.accept(message.body());
                    return ConsumeResult.SUCCESS;
                });
        return builder.build();
    }
}
