import io.apogeemq.client.consumer.PullConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Fills two log files, commits offsets, and lists the messages as this release reads them. */
class WriteMessages {
    private static final int MESSAGES = 34;

    public static void main(String[] args) throws Exception {
        try (Producer plain = producer(args[0]).noCompression().build();
                Producer compressing = producer(args[0]).build()) {
            for (int i = 0; i < 30; i++) {
                plain.send(message(i, i * 2800));
            }
            plain.send(List.of(message(30, 1), message(31, 2), message(32, 3)));
            compressing.send(message(33, 50_000));
        }

        List<String> lines = new ArrayList<>();
        try (PullConsumer reader = PullConsumer.builder().nameServers(args[0]).group("G").build()) {
            var queues = reader.queuesOf("Orders");
            reader.assign(queues);
            queues.forEach(reader::seekToBegin);
            while (lines.size() < MESSAGES) {
                reader.poll(Duration.ofSeconds(1)).forEach(message -> lines.add(line(message)));
            }
            queues.forEach(queue -> reader.commit(Map.of(queue, 5L)));
        }
        Files.write(Path.of(args[1], "messages.txt"), lines.stream().sorted().toList());
    }

    private static Producer.Builder producer(String nameServers) {
        return Producer.builder().nameServers(nameServers).group("P");
    }

    private static Message message(int number, int bytes) {
        return Message.builder("Orders")
                .tags("t" + number % 2)
                .keys("k" + number)
                .property("city", "Z\u00fcrich " + number)
                .body(number + "x".repeat(bytes))
                .build();
    }

    private static String line(MessageExt message) {
        return List.of(
                        message.queueId(),
                        message.queueOffset(),
                        message.offsetMsgId(),
                        message.msgId(),
                        message.storeTimestamp(),
                        message.tags().orElseThrow(),
                        message.keys(),
                        message.property("city").orElseThrow(),
                        MessageExt.crcOf(message.body()))
                .toString();
    }
}
