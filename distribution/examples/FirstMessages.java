import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import java.util.concurrent.CountDownLatch;

public class FirstMessages {
    public static void main(String[] args) throws InterruptedException {
        String address = System.getenv().getOrDefault("NAMESRV_ADDR", "127.0.0.1:9876");

        try (Producer producer = Producer.builder().nameServers(address).group("shop").build()) {
            for (int i = 1; i <= 3; i++) {
                Message order =
                        Message.builder("orders").keys("id-" + i).body("order " + i).build();
                System.out.println("sent order " + i + ": " + producer.send(order).status());
            }
        }

        CountDownLatch received = new CountDownLatch(3);
        PushConsumer consumer =
                PushConsumer.builder()
                        .nameServers(address)
                        .group("billing")
                        .subscribe("orders")
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .listener(
                                message -> {
                                    System.out.println("got " + new String(message.body(), UTF_8));
                                    received.countDown();
                                    return ConsumeResult.SUCCESS;
                                })
                        .build();
        received.await();
        consumer.close();
    }
}
