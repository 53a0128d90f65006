package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;

/** Sends an order, and consumes until it has arrived. The client reads its user and TLS from the environment. */
public final class Shop {
    private static final String ORDER_ID = UUID.randomUUID().toString();
    private static final CountDownLatch ARRIVED = new CountDownLatch(1);

    private Shop() {}

    public static void main(String[] args) throws InterruptedException {
        String address = System.getenv().getOrDefault("NAMESRV_ADDR", "127.0.0.1:9876");

        PushConsumer consumer =
                PushConsumer.builder()
                        .nameServers(address)
                        .group("billing")
                        .subscribe("orders")
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .listener(Shop::bill)
                        .build();
        try (consumer;
                Producer producer = Producer.builder().nameServers(address).group("shop").build()) {
            producer.send(Message.builder("orders").keys(ORDER_ID).body("order from Java").build());
            ARRIVED.await();
        }
    }

    private static ConsumeResult bill(MessageExt order) {
        System.out.println("got " + new String(order.body(), UTF_8));
        if (order.keys().contains(ORDER_ID)) {
            ARRIVED.countDown();
        }
        return ConsumeResult.SUCCESS;
    }
}
