import io.apogeemq.client.consumer.LeasedMessage;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.common.message.Message;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Fills each kind of topic, and leaves a lease of each kind open for an hour. */
class WriteKinds {
    public static void main(String[] args) throws Exception {
        for (CompressionType type : List.of(CompressionType.ZSTD, CompressionType.LZ4)) {
            try (Producer compressing = producer(args[0]).batchCompression(type).build()) {
                compressing.send(batch("plain")); // its receipt says that the topic is packed
                compressing.send(batch(type.name()));
            }
        }
        try (Producer producer = producer(args[0]).build()) {
            producer.send(named("Packed", "single").build());

            producer.send(inLightQueues("first", "%LMQ%a"));
            producer.send(inLightQueues("second", "%LMQ%a,%LMQ%b"));

            producer.send(named("Jobs", "low").priority(0).build());
            producer.send(named("Jobs", "middle").priority(1).build());
            for (String name : List.of("leased", "done", "high")) {
                producer.send(named("Jobs", name).priority(2).build());
            }
            for (String name : List.of("done", "leased", "behind", "free")) {
                String line = name.equals("free") ? "y" : "x";
                producer.send(named("Keyed", name).messageGroup(line).build());
                producer.send(named("Sessions", name).liteTopic(line).build());
            }
        }

        try (SimpleConsumer jobs = consumer(args[0], "Workers", "Jobs").build();
                SimpleConsumer keyed = consumer(args[0], "ByKey", "Keyed").build();
                SimpleConsumer lite = consumer(args[0], "Agents", "Sessions").lite().build()) {
            receive(jobs, "leased");
            jobs.ack(receive(jobs, "done"));
            lite.liteTopics().subscribe("x");
            for (SimpleConsumer ordered : List.of(keyed, lite)) {
                ordered.ack(receive(ordered, "done"));
                receive(ordered, "leased");
            }
        }
    }

    private static Producer.Builder producer(String nameServers) {
        return Producer.builder().nameServers(nameServers).group("P");
    }

    private static SimpleConsumer.Builder consumer(String nameServers, String group, String topic) {
        return SimpleConsumer.builder()
                .nameServers(nameServers)
                .group(group)
                .subscribe(topic)
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                .invisibleTime(Duration.ofHours(1));
    }

    private static LeasedMessage receive(SimpleConsumer consumer, String name)
            throws InterruptedException {
        LeasedMessage leased = consumer.receive(1, Duration.ofMinutes(1)).get(0);
        if (!leased.message().keys().contains(name)) {
            throw new IllegalStateException(
                    consumer.group() + " got " + leased.message().keys() + " in place of " + name);
        }
        return leased;
    }

    private static List<Message> batch(String name) {
        return Stream.of(0, 1, 2)
                .map(i -> named("Packed", name + i).tags("t" + i).body(name.repeat(600) + i).build())
                .toList();
    }

    private static Message inLightQueues(String name, String queues) {
        Message message = named("Home", name).build();
        return message.withProperties(message.properties().with("INNER_MULTI_DISPATCH", queues));
    }

    private static Message.Builder named(String topic, String name) {
        return Message.builder(topic).keys(name).body(name);
    }
}
