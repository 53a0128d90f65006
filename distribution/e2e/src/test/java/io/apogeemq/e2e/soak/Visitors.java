package io.apogeemq.e2e.soak;

import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import java.util.function.Consumer;

/**
 * Topics and groups that are made, used once and deleted, each with clients of its own.
 *
 * <p>Threads: confined to the thread that sends them.
 */
final class Visitors {
    private static final int MESSAGES = 50;

    private final Administrator administrator;
    private final String nameServers;
    private final Events events;
    private final Consumer<String> violations;
    private int visits;

    Visitors(Administrator administrator, Events events, Consumer<String> violations) {
        this.administrator = administrator;
        this.nameServers = administrator.nameServers();
        this.events = events;
        this.violations = violations;
    }

    /** A topic and a group from beginning to end. */
    void visit() {
        visits++;
        Stream stream = new Stream("visit-" + visits);
        String group = "visitors-" + visits;
        administrator.createTopic(stream.topic(), 1);
        sendAndConsume(stream, new Deliveries(group, stream, 1, 0, events, violations));
        administrator.deleteGroup(group);
        administrator.deleteTopic(stream.topic());
    }

    private void sendAndConsume(Stream stream, Deliveries deliveries) {
        try (Producer producer =
                        Producer.builder().nameServers(nameServers).group("visiting").build();
                PushConsumer consumer = deliveries.member().nameServers(nameServers).build()) {
            for (int i = 0; i < MESSAGES; i++) {
                Payload payload = Payload.now(stream.nextNumber());
                Message message = Message.builder(stream.topic()).body(payload.body()).build();
                Administrator.succeed(() -> producer.send(message));
                events.sent(payload);
                stream.acknowledge(payload.number());
            }
            Deadline.await(
                    () -> deliveries.missing(stream.acknowledged()).isEmpty(),
                    () ->
                            "consumer "
                                    + consumer.clientId()
                                    + " misses "
                                    + deliveries.missing(stream.acknowledged()));
        }
    }

    @Override
    public String toString() {
        return visits + " topics and groups came and went";
    }
}
