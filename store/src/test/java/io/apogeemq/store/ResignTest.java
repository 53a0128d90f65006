package io.apogeemq.store;

import static io.apogeemq.store.StoreFixture.append;
import static io.apogeemq.store.StoreFixture.awaitDispatched;
import static io.apogeemq.store.StoreFixture.bodies;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.store.append.AppendOutcome;
import io.apogeemq.store.append.AppendReceipt;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store that has led follows again, without being closed. */
class ResignTest {
    @TempDir private Path root;

    @Test
    void twoStoresTakeTurns() throws IOException {
        try (MessageStore one = open("one");
                MessageStore other = open("other")) {
            other.follow();
            List<String> sent = new ArrayList<>();
            for (int term = 0; term < 4; term++) {
                MessageStore master = term % 2 == 0 ? one : other;
                MessageStore slave = term % 2 == 0 ? other : one;
                master.lead();
                for (int i = 0; i < 20; i++) {
                    String body = sent.size() + "p".repeat(8000);
                    assertEquals(sent.size(), append(master, "t", 0, body).queueOffset());
                    sent.add(body);
                }
                copy(master, slave);
                slave.confirmUpTo(Long.MAX_VALUE);
                awaitDispatched(slave);
                assertEquals(sent, bodies(slave, "t", 0, 0));

                assertTrue(master.resign());
                assertInstanceOf(
                        AppendOutcome.Refused.class,
                        master.append(StoreFixture.message("t", 0, "late")));
            }
        }
    }

    @Test
    void nothingOfTheOldRoleActsOnTheNextMastersBytes() throws IOException {
        try (MessageStore old = open("old");
                MessageStore next = open("next")) {
            var calls = new AtomicInteger();
            old.onWritten(calls::incrementAndGet);
            old.failingTasks().failed("deliveries", "only a master tries again");
            old.failingTasks().watch("registration", () -> "of the old role");

            assertTrue(old.resign());
            append(next, "t", 0, "unconfirmed");
            copy(next, old);

            assertEquals(0, old.confirmed().value());
            assertEquals(0, calls.get());
            assertEquals(Map.of(), old.failingTasks().problems());
        }
    }

    @Test
    void mustCloseWhileASendMayWait() {
        try (MessageStore store = open("store")) {
            store.confirmUpTo(0);
            store.stage(StoreFixture.message("t", 0, "staged"), new AppendReceipt());

            assertFalse(store.resign());
            assertEquals(0, store.confirmed().value());
        }
    }

    @Test
    void mustCloseIfAThreadHasEnded() {
        try (MessageStore store = open("store")) {
            store.failingTasks().ended("checkpoint", new IllegalStateException());

            assertFalse(store.resign());
        }
    }

    private MessageStore open(String name) {
        return StoreFixture.open(StoreFixture.config(root.resolve(name)));
    }

    private static void copy(MessageStore from, MessageStore to) throws IOException {
        while (to.offsets().max() < from.offsets().max()) {
            try (var slice = from.replicaLog().slice(to.offsets().max(), 1 << 20).orElseThrow()) {
                to.replicaLog().append(slice.buffer().duplicate());
            }
        }
    }
}
