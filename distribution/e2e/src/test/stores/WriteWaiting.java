import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.message.Message;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** Leaves messages of each kind that waits in the topic Later: some delivered, some not yet. */
class WriteWaiting {
    private static final int TWO_HOURS = 18; // the delay level

    public static void main(String[] args) throws Exception {
        CountDownLatch delivered = new CountDownLatch(3);
        try (Producer producer = Producer.builder().nameServers(args[0]).group("P").build();
                TransactionProducer transactions =
                        TransactionProducer.builder()
                                .sending(Producer.builder().nameServers(args[0]).group("T"))
                                .checker(message -> TransactionState.UNKNOWN)
                                .build();
                PushConsumer consumer =
                        PushConsumer.builder()
                                .nameServers(args[0])
                                .group("Failing")
                                .subscribe("Later")
                                .listener(
                                        message -> {
                                            delivered.countDown();
                                            return message.keys().contains("committed")
                                                    ? ConsumeResult.DEAD_LETTER
                                                    : ConsumeResult.retryAtLevel(TWO_HOURS);
                                        })
                                .build()) {
            producer.send(named("past-timer").deliverAfter(Duration.ofSeconds(1)).build());
            producer.send(named("past-level").delayLevel(1).build());
            producer.send(named("level").delayLevel(TWO_HOURS).build());
            producer.send(named("timer").deliverAfter(Duration.ofHours(1)).build());
            producer.send(named("far-timer").deliverAfter(Duration.ofHours(60)).build());
            Message recalled = named("recalled").deliverAfter(Duration.ofHours(2)).build();
            producer.recall("Later", producer.send(recalled).recallHandle().orElseThrow());
            transactions.send(named("open").build(), id -> TransactionState.UNKNOWN);
            transactions.send(named("committed").build(), id -> TransactionState.COMMIT);
            transactions.send(named("rolled-back").build(), id -> TransactionState.ROLLBACK);
            // After so many, an op record sums up which transactions are still open.
            for (int i = 0; i < 100; i++) {
                transactions.send(named("later" + i).build(), id -> TransactionState.ROLLBACK);
            }
            delivered.await();
        }
    }

    private static Message.Builder named(String name) {
        return Message.builder("Later").keys(name).body(name);
    }
}
