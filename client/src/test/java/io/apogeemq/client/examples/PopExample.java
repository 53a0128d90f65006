package io.apogeemq.client.examples;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.LeasedMessage;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.MessageExt;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Ways to pop, as the guide shows them. */
public final class PopExample {
    private PopExample() {}

    public static PushConsumer startThumbnails(String nameServers, Consumer<MessageExt> render) {
        return PushConsumer.builder()
                .nameServers(nameServers)
                .group("thumbnails")
                .subscribe("uploads")
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                .pop()
                .listener(
                        message -> {
                            render.accept(message);
                            return ConsumeResult.SUCCESS;
                        })
                .build();
    }

    public static void scan(
            String nameServers, BooleanSupplier goesOn, Predicate<MessageExt> scanner)
            throws InterruptedException {
        try (SimpleConsumer consumer =
                SimpleConsumer.builder()
                        .nameServers(nameServers)
                        .group("scanners")
                        .subscribe("uploads")
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .invisibleTime(Duration.ofMinutes(5))
                        .build()) {
            while (goesOn.getAsBoolean()) {
                for (LeasedMessage leased : consumer.receive(8, Duration.ofSeconds(1))) {
                    if (scanner.test(leased.message())) {
                        consumer.ack(leased);
                    } else {
                        consumer.extend(leased, Duration.ofSeconds(1)); // again in a second
                    }
                }
            }
        }
    }
}
