package io.apogeemq.versus;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import java.util.function.BooleanSupplier;

/** Our client library. */
final class ApogeeClient implements Client {
    private final String servers;

    ApogeeClient(String servers) {
        this.servers = servers;
    }

    @Override
    public void createTopic(String topic, int queues) throws Exception {
        try (AdminClient admin = AdminClient.connect(servers)) {
            TopicConfig config = TopicConfig.of(topic, queues, queues, QueuePermission.READ_WRITE);
            for (BrokerNode broker : admin.cluster().brokers()) {
                admin.topics().update(broker.address(), config);
            }
            while (admin.topics().findRoute(topic).isEmpty()) {
                Thread.sleep(10);
            }
        }
    }

    @Override
    public void produce(String topic, int bodyBytes, BooleanSupplier isOver, Count acknowledged) {
        try (Producer producer = Producer.builder().nameServers(servers).group("load").build()) {
            while (!isOver.getAsBoolean()) {
                producer.sendAsyncWhenRoom(Message.of(topic, new byte[bodyBytes]))
                        .whenComplete(
                                (receipt, failure) -> {
                                    if (failure != null) {
                                        throw Load.failed(failure);
                                    }
                                    acknowledged.add(1);
                                });
            }
        }
    }

    @Override
    public void consume(String topic, BooleanSupplier isOver, Count received) throws Exception {
        PushConsumer consumer =
                PushConsumer.builder()
                        .nameServers(servers)
                        .group("load-" + System.nanoTime())
                        .subscribe(topic)
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .listener(
                                message -> {
                                    received.add(1);
                                    return ConsumeResult.SUCCESS;
                                })
                        .build();
        try (consumer) {
            while (!isOver.getAsBoolean()) {
                Thread.sleep(100);
            }
        }
    }

    @Override
    public void close() {}
}
