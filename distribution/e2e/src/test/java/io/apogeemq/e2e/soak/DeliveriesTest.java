package io.apogeemq.e2e.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.common.Quick;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The soak test notices when a promise is broken. */
@Quick
class DeliveriesTest {
    private static final InetSocketAddress HOST = new InetSocketAddress("127.0.0.1", 1);

    private final Events events = new Events();
    private final List<String> violations = new ArrayList<>();
    private final Stream stream = new Stream("topic", number -> number != 3);
    private final Deliveries deliveries =
            new Deliveries("group", stream, 1, 0, events, violations::add);
    private final Deliveries ordered =
            new Deliveries("ordered", stream, 1, 2, events, violations::add);

    private static MessageExt message(Payload payload, int reconsumeTimes) {
        return new MessageExt(
                "topic",
                0,
                0,
                0,
                0,
                0,
                payload.sentMillis(),
                HOST,
                payload.sentMillis(),
                HOST,
                reconsumeTimes,
                0,
                0,
                payload.body(),
                MessageProperties.EMPTY,
                100);
    }

    private static MessageExt message(int number) {
        return message(Payload.now(number), 0);
    }

    private void expectViolation(String what) {
        assertEquals(1, violations.size(), violations::toString);
        assertTrue(violations.get(0).contains(what), violations::toString);
    }

    @Test
    void noticesAMissingMessage() {
        stream.acknowledge(1);
        stream.acknowledge(2);
        deliveries.take(List.of(message(1)));

        assertEquals(
                BitSet.valueOf(new long[] {1 << 2}), deliveries.missing(stream.acknowledged()));
    }

    @Test
    void countsAFailedMessageOnlyWhenItHasComeBack() {
        stream.acknowledge(7);

        assertEquals(ConsumeResult.RETRY_LATER, deliveries.take(List.of(message(7))));
        assertEquals(1, deliveries.missing(stream.acknowledged()).cardinality());
        deliveries.take(List.of(message(Payload.now(7), 1)));

        assertEquals(0, deliveries.missing(stream.acknowledged()).cardinality());
        assertEquals(List.of(), violations);
    }

    @Test
    void noticesARepeatUnlessSomethingHappened() {
        deliveries.take(List.of(message(1)));
        deliveries.take(List.of(message(1)));
        expectViolation("repeated without a cause");

        events.begin("kill").end();
        deliveries.take(List.of(message(1)));

        expectViolation("repeated without a cause");
    }

    @Test
    void noticesADelayedMessageThatIsEarly() {
        long now = System.currentTimeMillis();

        deliveries.take(List.of(message(new Payload(1, now, now + 1_000_000), 0)));

        expectViolation("early");
    }

    @Test
    void noticesAMessageThatWasRolledBack() {
        deliveries.take(List.of(message(3)));

        expectViolation("rolled back");
    }

    @Test
    void noticesAGapInAnOrderedQueue() {
        ordered.takeOrdered(message(0));
        ordered.takeOrdered(message(1));
        ordered.takeOrdered(message(2));
        ordered.takeOrdered(message(6));

        expectViolation("not in order, expected 4");
    }
}
