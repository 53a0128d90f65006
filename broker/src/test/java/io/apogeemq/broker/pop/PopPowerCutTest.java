package io.apogeemq.broker.pop;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Slow;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.store.crash.PowerCut;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Leases and offsets during power cuts at any operation of a simulated disk. Nothing that was not acknowledged is
 * lost, an orderly group skips nothing, and what was flushed before a cut is not repeated.
 */
@Slow
class PopPowerCutTest extends OnSimulatedDisk {
    private static final int SEEDS = Integer.getInteger("pop.seeds", 12);
    private static final int POWER_CUTS = 6;
    private static final int MESSAGES = 400;

    private record Held(long offset, long popTime) {}

    private final List<Held> held = new ArrayList<>();
    private final BitSet acknowledged = new BitSet();
    private final BitSet flushed = new BitSet(); // acknowledged, and known to be on disk
    private final BitSet ackedInThisTerm = new BitSet();
    private boolean isOrderly;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothingIsLostAndOnlyTheUnflushedIsRepeated(boolean orderly) throws IOException {
        for (int seed = 1; seed <= SEEDS; seed++) {
            try {
                play(seed, orderly);
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private void play(int seed, boolean orderly) throws IOException {
        begin(seed, orderly);
        for (int cut = 0; cut < POWER_CUTS; cut++) {
            disk.cutPowerAfter(1 + random.nextInt(40));
            try {
                for (int step = 0; step < 150 && !disk.isOff(); step++) {
                    step();
                }
            } catch (PowerCut | RuntimeException e) {
                assertTrue(disk.isOff(), e::toString);
            }
            cutPowerAndOpen();
            ackedInThisTerm.clear();
        }
        for (int step = 0; acknowledged.cardinality() < MESSAGES; step++) {
            assertTrue(step < 20_000, () -> "message " + acknowledged.nextClearBit(0) + " is lost");
            // Outdated receipts would pile up, until the consumer hardly ever picks a valid one.
            held.removeIf(it -> clock.millis() - it.popTime > 10_000);
            step();
        }
        disk.giveBack();
    }

    private void step() {
        PopQueue queue = queue();
        switch (random.nextInt(15)) {
            case 0, 1 -> popSome();
            case 2 -> table.record(List.of(queue));
            case 3 -> journal.tick();
            case 4 -> flush(queue);
            case 5 -> journal.save();
            case 6 -> {
                clock.advanceMillis(random.nextInt(600));
                popped.shelver().fetchDue(queue, () -> true);
                queue.endings()
                        .expire(clock.millis(), false, 100)
                        .forEach(lease -> queue.endings().end(lease.offset(), false));
            }
            case 7 -> loops.takeTurn(random);
            case 8 -> queue.shelving().shelve(0);
            case 9 -> popped.shelver().write(queue);
            default -> useReceipt(queue);
        }
    }

    private void popSome() {
        clock.advanceMillis(1);
        Order order = isOrderly ? Order.QUEUE : Order.NONE;
        List<Long> offsets =
                pop(order, 1 + random.nextInt(4), clock.millis() + 1000).stream()
                        .map(MessageExt::queueOffset)
                        .toList();
        if (offsets.isEmpty()) {
            return;
        }
        if (isOrderly) {
            assertTrue(
                    offsets.get(0) <= acknowledged.nextClearBit(0),
                    () -> offsets + " overtake " + acknowledged.nextClearBit(0));
            held.clear();
            // All behind the first open message comes again, also if it was acknowledged.
            flushed.clear(offsets.get(0).intValue() + 1, MESSAGES);
            ackedInThisTerm.clear(offsets.get(0).intValue() + 1, MESSAGES);
        }
        for (long offset : offsets) {
            assertFalse(flushed.get((int) offset), () -> offset + " is repeated");
            held.add(new Held(offset, clock.millis()));
        }
    }

    /** Receipts outlast the cuts, as consumers do. */
    private void useReceipt(PopQueue queue) {
        if (held.isEmpty()) {
            return;
        }
        Held message = held.remove(isOrderly ? 0 : random.nextInt(held.size()));
        popped.shelver().fetch(queue, message.offset, true);
        if (random.nextInt(isOrderly ? 10 : 3) == 0) {
            queue.receipts()
                    .change(
                            message.offset,
                            message.popTime,
                            clock.millis(),
                            clock.millis() + random.nextInt(500),
                            random.nextBoolean());
            if (isOrderly) {
                held.clear();
            } else if (random.nextBoolean()) {
                held.add(message);
            }
        } else if (queue.receipts().acknowledge(message.offset, message.popTime)
                == Receipts.Validity.VALID) {
            acknowledged.set((int) message.offset);
            ackedInThisTerm.set((int) message.offset);
        }
    }

    private void flush(PopQueue queue) {
        boolean isRecorded = table.record(List.of(queue));
        journal.tick();
        CompletableFuture<Void> done = store.flush();
        loops.takeTurns(random);
        if (isRecorded && done.isDone() && !done.isCompletedExceptionally() && !disk.isOff()) {
            flushed.or(ackedInThisTerm);
        }
    }

    private void begin(int seed, boolean orderly) throws IOException {
        isOrderly = orderly;
        held.clear();
        acknowledged.clear();
        flushed.clear();
        ackedInThisTerm.clear();
        openEmpty(seed);
        for (int i = 0; i < MESSAGES; i++) {
            append(new byte[0]);
        }
        flushStore();
    }
}
