package io.apogeemq.e2e.life;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.failover.Stutter;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * One team floods its topic until the disks refuse it, while another has unread orders. It is a process, since only those
 * know the nodes' names. Its argument is the NameServers, and it ends with an error when a promise is broken.
 */
final class Flood {

    static final String ORDERS = "unread-orders";
    static final String CLICKS = "unread-clicks";

    /** Larger bodies would be compressed. */
    private static final int BODY_BYTES = 4000;

    /** A single one may come while the disks delete what is read. */
    private static final int REFUSALS_IN_A_ROW = 30;

    private final Set<String> sent = new HashSet<>();
    private final Producer producer;
    private int attempts;

    private Flood(Producer producer) {
        this.producer = producer;
    }

    public static void main(String[] arguments) {
        try (Producer producer =
                Producer.builder().nameServers(arguments[0]).group("flood").build()) {
            new Flood(producer).play(arguments[0]);
        } catch (RuntimeException | AssertionError e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    private void play(String nameServers) {
        for (int i = 0; i < 100; i++) {
            patiently("an order").until(() -> send(ORDERS).isEmpty());
        }
        String refusal = "";
        for (int inARow = 0; inARow < REFUSALS_IN_A_ROW; ) {
            refusal = send(CLICKS);
            inARow = refusal.isEmpty() ? 0 : inARow + 1;
            if (inARow > 0) {
                Stutter.pause(Duration.ofMillis(200));
            }
        }
        System.out.println("after " + sent.size() + " messages: " + refusal);
        assertTrue(
                refusal.contains("adds the most unread bytes") && refusal.contains(ORDERS),
                refusal);
        for (int i = 0; i < 100; i++) {
            String answer = send(ORDERS);
            assertTrue(answer.isEmpty(), answer);
        }

        Set<String> got = ConcurrentHashMap.newKeySet();
        try (PushConsumer consumer =
                PushConsumer.builder()
                        .nameServers(nameServers)
                        .group("unread")
                        .subscribe(ORDERS)
                        .subscribe(CLICKS)
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .listener(
                                message -> {
                                    got.add(new String(message.body(), UTF_8).trim());
                                    return ConsumeResult.SUCCESS;
                                })
                        .build()) {
            patiently(consumer.group() + " gets every message").until(() -> got.containsAll(sent));
            patiently("sends resume").until(() -> send(CLICKS).isEmpty());
        }
        System.out.println("all " + sent.size() + " have come, and sends have resumed");
    }

    /** Returns the refusal, or nothing. */
    private String send(String topic) {
        String name = "m" + attempts++;
        try {
            producer.send(
                    Message.builder(topic)
                            .body(Arrays.copyOf(name.getBytes(UTF_8), BODY_BYTES))
                            .build());
            sent.add(name);
            return "";
        } catch (ClientException e) {
            return e.getMessage();
        }
    }

    private static ConditionFactory patiently(String what) {
        return Awaitility.await(what)
                .atMost(Duration.ofMinutes(2))
                .pollInSameThread()
                .pollDelay(Duration.ZERO);
    }
}
