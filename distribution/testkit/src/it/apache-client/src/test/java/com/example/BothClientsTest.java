package com.example;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.client.consumer.PullConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.common.message.Message;
import io.apogeemq.testkit.EmbeddedBroker;
import io.apogeemq.testkit.WithEmbeddedBroker;
import java.time.Duration;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@WithEmbeddedBroker
class BothClientsTest {
    private static final byte[] BODY = "long enough to be compressed ".repeat(500).getBytes();

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void eachReadsWhatTheOtherCompressed(CompressionType type, EmbeddedBroker broker)
            throws Exception {
        broker.createTopic("to-apache-" + type);
        broker.createTopic("from-apache-" + type);
        System.setProperty("rocketmq.message.compressType", type.name());
        var theirProducer = new DefaultMQProducer("theirs");
        var theirConsumer = new DefaultLitePullConsumer("theirs");
        theirProducer.setNamesrvAddr(broker.nameServerAddress());
        theirConsumer.setNamesrvAddr(broker.nameServerAddress());
        theirProducer.start();
        theirConsumer.start();
        try (Producer producer = Producer.builder().group("ours").compression(type).build();
                PullConsumer consumer = PullConsumer.builder().group("ours").build()) {
            theirConsumer.assign(theirConsumer.fetchMessageQueues("to-apache-" + type));
            consumer.assign(consumer.queuesOf("from-apache-" + type));

            producer.send(Message.of("to-apache-" + type, BODY));
            theirProducer.send(
                    new org.apache.rocketmq.common.message.Message("from-apache-" + type, BODY),
                    30_000);

            assertArrayEquals(BODY, theirConsumer.poll(30_000).get(0).getBody());
            assertArrayEquals(BODY, consumer.poll(Duration.ofSeconds(30)).get(0).body());
        } finally {
            theirConsumer.shutdown();
            theirProducer.shutdown();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "io.netty.channel.MultiThreadIoEventLoopGroup",
                "com.alibaba.fastjson2.JSONReader",
                "org.apache.ratis.server.RaftServer",
                "ch.qos.logback.classic.Logger",
                "io.prometheus.metrics.model.snapshots.Labels",
                "io.apogeemq.broker.BrokerServer"
            })
    void ourArtifactsDoNotBring(String name) {
        assertThrows(ClassNotFoundException.class, () -> Class.forName(name));
    }
}
