package io.apogeemq.broker.feature;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.concurrent.BoundedExecutor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** The order of reads that wait for the disk. */
class ColdReadQueueTest {
    @Test
    void usersTakeTurns() {
        var budget = new MemoryBudget(1 << 20, 1 << 20);
        var released = new CompletableFuture<Void>();
        List<String> done = new CopyOnWriteArrayList<>();
        try (var thread = new BoundedExecutor("cold-read", 1, 10)) {
            thread.execute(released::join);
            var reads = new ColdReadQueue(thread);
            for (String read : List.of("a1", "a2", "a3", "b1")) {
                reads.executeFor(budget.ofUser(read.substring(0, 1)), () -> done.add(read));
            }
            released.complete(null);
        }
        assertEquals(List.of("a1", "b1", "a2", "a3"), done);
    }
}
