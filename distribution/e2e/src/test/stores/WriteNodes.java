import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.FilterExpression;
import io.apogeemq.client.consumer.LeasedMessage;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.message.Message;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/**
 * Fills the topics of three nodes, shelves leases, has messages set aside, and leaves a transaction open. Then it creates the
 * file that its second argument names, and keeps a consumer connected while that exists.
 */
class WriteNodes {
    public static void main(String[] args) throws Exception {
        try (Producer producer = Producer.builder().nameServers(args[0]).group("P").build();
                SimpleConsumer jobs = consumer(args[0], "Workers", "Jobs", "*");
                SimpleConsumer paid = consumer(args[0], "Split", "Payments", "paid");
                SimpleConsumer refunded = consumer(args[0], "Split", "Payments", "refunded")) {
            for (int i = 0; i < 12; i++) {
                producer.send(named("Orders", "order" + i).build());
            }
            producer.send(named("News", "heard").build());
            producer.send(named("News", "unheard").build());

            // Every second job is done, and the others wait for a retry.
            for (int i = 0; i < 200; i++) {
                producer.send(named("Jobs", "job" + i).build());
                LeasedMessage job = jobs.receive(1, Duration.ofMinutes(1)).get(0);
                if (i % 2 == 0) {
                    jobs.ack(job);
                } else {
                    jobs.extend(job, Duration.ofMinutes(4));
                }
            }

            // Both members are known, but only one takes its messages.
            producer.send(named("Payments", "refund0").tags("refunded").build());
            refunded.ack(refunded.receive(1, Duration.ofMinutes(1)).get(0));
            Thread.sleep(25_000); // until its last pop has ended, and the leases are shelved
            for (int i = 1; i <= 3; i++) {
                producer.send(named("Payments", "refund" + i).tags("refunded").build());
                producer.send(named("Payments", "payment" + i).tags("paid").build());
                paid.ack(paid.receive(1, Duration.ofMinutes(1)).get(0));
            }
        }

        try (TransactionProducer transactions =
                TransactionProducer.builder()
                        .sending(Producer.builder().nameServers(args[0]).group("T"))
                        .checker(message -> TransactionState.UNKNOWN)
                        .build()) {
            transactions.send(named("Salvaged", "open").build(), id -> TransactionState.UNKNOWN);
        }

        // The group's offsets are left from before it began to broadcast.
        consume(2, pushing(args[0], "Screens", "News")).close();
        PushConsumer.Builder screen =
                pushing(args[0], "Screens", "News")
                        .messageModel(MessageModel.BROADCASTING)
                        .offsetDirectory(Path.of("offsets"));
        consume(2, screen).close();

        consume(12, pushing(args[0], "Audit", "Orders"));
        Path file = Files.createFile(Path.of(args[1]));
        while (Files.exists(file)) {
            Thread.sleep(200);
        }
        System.exit(0);
    }

    private static PushConsumer.Builder pushing(String nameServers, String group, String topic) {
        return PushConsumer.builder()
                .nameServers(nameServers)
                .group(group)
                .subscribe(topic)
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET);
    }

    private static PushConsumer consume(int messages, PushConsumer.Builder builder)
            throws InterruptedException {
        var left = new CountDownLatch(messages);
        PushConsumer consumer =
                builder.listener(
                                message -> {
                                    left.countDown();
                                    return ConsumeResult.SUCCESS;
                                })
                        .build();
        left.await();
        return consumer;
    }

    private static SimpleConsumer consumer(
            String nameServers, String group, String topic, String tags) {
        return SimpleConsumer.builder()
                .nameServers(nameServers)
                .group(group)
                .subscribe(topic, FilterExpression.tags(tags))
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                .build();
    }

    private static Message.Builder named(String topic, String name) {
        return Message.builder(topic).keys(name).body(name);
    }
}
