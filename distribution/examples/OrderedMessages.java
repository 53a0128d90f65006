import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.QueueSelector;
import io.apogeemq.client.producer.SendOptions;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/** Sends three steps for each of two parcels, and prints the order in which they arrive. */
public class OrderedMessages {
    public static void main(String[] args) throws InterruptedException {
        String address = System.getenv().getOrDefault("NAMESRV_ADDR", "127.0.0.1:9876");

        try (Producer producer = Producer.builder().nameServers(address).group("post").build()) {
            for (String step : List.of("packed", "shipped", "delivered")) {
                send(producer, "parcel-1", step);
                send(producer, "parcel-2", step);
            }
        }

        BlockingQueue<MessageExt> received = new LinkedBlockingQueue<>();
        PushConsumer consumer = startTracking(address, received::add);
        Map<String, List<String>> steps = new TreeMap<>();
        for (int i = 0; i < 6; i++) {
            MessageExt message = received.take();
            steps.computeIfAbsent(message.keys().get(0), parcel -> new ArrayList<>())
                    .add(new String(message.body(), UTF_8));
        }
        consumer.close();
        steps.forEach((parcel, seen) -> System.out.println(parcel + ": " + seen));
    }

    static void send(Producer producer, String parcel, String step) {
        producer.send(
                Message.builder("parcels").keys(parcel).body(step).build(),
                SendOptions.DEFAULT.withSelector(QueueSelector.byKey(parcel)));
    }

    static PushConsumer startTracking(String nameServers, Consumer<MessageExt> track) {
        return PushConsumer.builder()
                .nameServers(nameServers)
                .group("tracking")
                .subscribe("parcels")
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                .orderly(
                        message -> {
                            track.accept(message);
                            return ConsumeResult.SUCCESS;
                        })
                .build();
    }
}
