package io.apogeemq.compare.load;

import io.apogeemq.compare.client.Client;
import io.apogeemq.compare.client.Topic;
import io.apogeemq.compare.method.Figure;
import io.apogeemq.compare.method.Sample;
import io.apogeemq.compare.method.Side;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Writes a backlog of 1 KiB messages in one round. Ten topics take turns, and every 300th message goes to a rare one.
 *
 * @param cycles how many messages the rare topic gets
 */
public record MixedBacklog(int cycles, int queues, List<String> groups) implements Load {
    public static final int CYCLE = 300;
    public static final List<Topic> COMMON =
            IntStream.range(0, 10).mapToObj(number -> topic("topic" + number)).toList();
    public static final Topic RARE = topic("topicRare");

    /** For {@link Bystanders}, so that the backlog stays the same. */
    static final Topic LIVE = topic("topicLive");

    private static Topic topic(String name) {
        return new Topic(name, Topic.Kind.NORMAL);
    }

    static byte[] body() {
        byte[] body = new byte[1024];
        new Random(1).nextBytes(body);
        return body;
    }

    public int messages() {
        return cycles * CYCLE;
    }

    long messagesOf(List<Topic> topics) {
        return IntStream.range(0, messages()).filter(it -> topics.contains(topicOf(it))).count();
    }

    private static Topic topicOf(int number) {
        return number % CYCLE == 0 ? RARE : COMMON.get((number - number / CYCLE) % COMMON.size());
    }

    @Override
    public String description() {
        return "a backlog of %,d messages of 1 KiB, with %d queues in each topic"
                .formatted(messages(), queues);
    }

    @Override
    public Contents contents() {
        return new Contents(
                Stream.concat(COMMON.stream(), Stream.of(RARE, LIVE)).toList(), queues, groups);
    }

    @Override
    public Side open(Target target) {
        return pace -> {
            Client client = target.connect(contents());
            byte[] body = body();
            Usage usage =
                    Backlog.send(client, target, MixedBacklog::topicOf, () -> body, messages());
            client.close();
            return new Sample(
                    Map.of(Figure.SEND_RATE, messages() / usage.seconds()),
                    usage.compilerShare(),
                    List.of());
        };
    }
}
