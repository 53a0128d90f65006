package io.apogeemq.testkit;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.consumer.PullConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.common.message.Message;
import io.apogeemq.remoting.tls.ClientTls;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;

/** What {@link ShadedJarsIT} runs on the shaded jars. Prints a line for each step. */
final class ShadedApplication {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private ShadedApplication() {}

    public static void main(String[] args) throws InterruptedException {
        byte[] body = new byte[10_000];
        try (EmbeddedBroker broker =
                        EmbeddedBroker.builder()
                                .apply(Path.of("src/test/resources/shop.yaml"))
                                .start();
                EventLoops loops = new EventLoops("io", 1, EventLoops.Transport.AUTO);
                ClientConnections connections =
                        ClientConnections.builder()
                                .nameServers(broker.nameServerAddress())
                                .requestTimeout(PATIENCE)
                                .eventLoops(loops)
                                .tls(ClientTls.unverified()) // the kit itself stays with plaintext
                                .build();
                PullConsumer consumer =
                        PullConsumer.builder().connections(connections).group("billing").build()) {
            System.out.println("transport " + loops.transport());
            consumer.assign(consumer.queuesOf("orders"));
            for (CompressionType type : CompressionType.values()) {
                try (Producer producer =
                        Producer.builder()
                                .connections(connections)
                                .group("shop")
                                .sendTimeout(PATIENCE)
                                .compression(type)
                                .build()) {
                    producer.send(Message.of("orders", body));
                }
                boolean isIntact = Arrays.equals(body, consumer.poll(PATIENCE).get(0).body());
                System.out.println(type + (isIntact ? " arrived" : " was damaged"));
            }
        }
    }
}
