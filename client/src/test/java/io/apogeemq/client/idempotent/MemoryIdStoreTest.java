package io.apogeemq.client.idempotent;

import static io.apogeemq.client.consumer.ConsumeResult.DEAD_LETTER;
import static io.apogeemq.client.consumer.ConsumeResult.RETRY_LATER;
import static io.apogeemq.client.consumer.ConsumeResult.SUCCESS;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.MessageListener;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.examples.IdempotentExample;
import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Live
class MemoryIdStoreTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final List<MessageExt> handled = new ArrayList<>();

    @Test
    void remembersTheMostRecentSuccessesOfAnyLength() throws InterruptedException {
        long seed = TestSeed.get();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        MemoryIdStore ids = new MemoryIdStore(20);
        Deque<String> model = new ArrayDeque<>();

        for (int step = 0; step < 5_000; step++) {
            String id = "x".repeat(60 + random.nextInt(6)) + random.nextInt(8);
            boolean succeeds = random.nextBoolean();
            boolean isNew = !model.contains(id);

            assertEquals(isNew, ids.attempt(id, () -> succeeds), "seed " + seed);

            if (isNew && succeeds && model.add(id) && model.size() > 20) {
                model.removeFirst();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void letsASecondThreadWaitForTheOutcomeOfTheFirst(boolean firstSucceeds) throws Exception {
        MemoryIdStore ids = new MemoryIdStore(10, PATIENCE);
        var second = new FutureTask<>(() -> ids.runOnce("a", () -> {}));
        Thread thread = new Thread(second);

        ids.attempt(
                "a",
                () -> {
                    thread.start();
                    await().atMost(PATIENCE)
                            .until(() -> thread.getState() == Thread.State.TIMED_WAITING);
                    assertTrue(ids.runOnce("b", () -> {}), "other ids don't wait");
                    return firstSucceeds;
                });

        assertEquals(!firstSucceeds, second.get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
    }

    @Test
    void neverAcknowledgesADuplicateWhileTheFirstDeliveryHangs() throws InterruptedException {
        MemoryIdStore ids = new MemoryIdStore(10, Duration.ofMillis(1));

        ids.runOnce(
                "a", () -> assertThrows(ClientException.class, () -> ids.runOnce("a", () -> {})));

        assertFalse(ids.runOnce("a", () -> {}));
    }

    @Test
    void callsTheHandlerUntilItSucceeds() throws Exception {
        Deque<ConsumeResult> results = new ArrayDeque<>();
        MessageListener listener = IdempotentListener.inMemory(10, message -> results.remove());
        MessageExt payment = Payments.withId("p-1");

        assertThrows(NoSuchElementException.class, () -> listener.consume(payment));
        for (ConsumeResult result : List.of(RETRY_LATER, DEAD_LETTER, SUCCESS)) {
            results.add(result);
            assertSame(result, listener.consume(payment));
        }

        assertSame(SUCCESS, listener.consume(payment));
    }

    @Test
    void tellsMessagesApartByAKeyOfTheApplication() throws Exception {
        MessageListener listener = IdempotentExample.oncePerOrder(this::handle);

        listener.consume(Payments.withId("p-1"));
        listener.consume(Payments.withId("p-2"));

        assertEquals(List.of(Payments.withId("p-1")), handled);
    }

    @Test
    void failsAMessageWithoutAnId() {
        IdempotentListener listener = IdempotentListener.inMemory(10, this::handle);
        MessageExt nameless = Payments.with(MessageProperties.EMPTY);

        for (MessageListener each :
                List.of(listener, listener.by(m -> ""), listener.by(m -> null))) {
            assertThrows(IllegalArgumentException.class, () -> each.consume(nameless));
        }

        assertEquals(List.of(), handled);
    }

    @Test
    void needsRoomForAnId() {
        assertThrows(ClientConfigException.class, () -> new MemoryIdStore(0));
    }

    private ConsumeResult handle(MessageExt message) {
        handled.add(message);
        return SUCCESS;
    }
}
