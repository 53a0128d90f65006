package io.apogeemq.broker.pop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.offset.JournalResets;
import io.apogeemq.broker.offset.OpenMessages;
import io.apogeemq.broker.pop.PopModel.Delivery;
import io.apogeemq.broker.pop.PopModel.State;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Plays random steps on a real queue and on {@link PopModel}, and compares every answer. Shelving and restarts must change none.
 * {@code -Dpop.seeds=100} plays more seeds, beginning at {@code -Dseed}.
 */
class PopModelTest extends OnSimulatedDisk {
    private static final int SEEDS = Integer.getInteger("pop.seeds", 2);
    private static final int STEPS = 1000;
    private static final int MAX_MESSAGES = 250; // one pop reads the keys of all

    /** All times are multiples of it, so that steps often fall exactly on a deadline. */
    private static final long TICK_MILLIS = 100;

    private record Held(int offset, long popTime) {}

    private final List<Held> receipts = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();
    private Order order;
    private PopModel model;

    @ParameterizedTest
    @EnumSource(Order.class)
    void aQueueAnswersAsTheModelDoes(Order chosen) throws IOException {
        order = chosen;
        for (long seed = TestSeed.get(); seed < TestSeed.get() + SEEDS; seed++) {
            try {
                play(seed);
            } catch (AssertionError | RuntimeException e) {
                List<String> last = steps.subList(Math.max(0, steps.size() - 20), steps.size());
                throw new AssertionError("-Dseed=" + seed + ": " + e + " after " + last, e);
            }
        }
    }

    private void play(long seed) throws IOException {
        model = new PopModel(order);
        receipts.clear();
        steps.clear();
        openEmpty(seed);
        send();
        popSome();
        for (int step = 0; step < STEPS; step++) {
            step();
            compareProgress();
        }
        while (model.committed() < model.size()) {
            receipts.clear();
            expire(100);
            popSome();
            receipts.forEach(this::acknowledge);
            compareProgress();
        }
        assertEquals(0, popped.allLeases(), "leases that count towards the limits");
        disk.giveBack();
    }

    private void step() {
        switch (random.nextInt(20)) {
            case 0 -> send();
            case 1, 2, 3, 4 -> popSome();
            case 5, 6, 7, 8, 9 -> acknowledge(someReceipt());
            case 10, 11, 12, 13 -> change(someReceipt());
            case 14, 15 -> expire(random.nextInt(10));
            case 16 -> take("shelve", () -> queue().shelving().shelve(0));
            case 17 -> take("write shelf", () -> popped.shelver().write(queue()));
            case 18 -> take("record", this::record);
            default -> rareStep();
        }
    }

    private void rareStep() {
        switch (random.nextInt(8)) {
            case 0 -> take("restart", this::restart);
            case 1 -> take("save", journal::save);
            case 2 -> commitFromOutside();
            case 3 -> reset();
            default -> take("flush", this::flushStore);
        }
    }

    private void take(String name, Runnable step) {
        steps.add(name);
        step.run();
    }

    /** Half of the messages share a few keys. Only the others can be shelved in an order by key. */
    private void send() {
        for (int i = random.nextInt(12); i >= 0 && model.size() < MAX_MESSAGES; i--) {
            String key = "k" + random.nextInt(random.nextBoolean() ? 4 : 40);
            model.send(key);
            append(MessageProperties.EMPTY.with(PropertyKeys.SHARDING_KEY, key).encodeToBytes());
        }
        steps.add("send up to " + model.size());
        loops.takeTurns(random);
    }

    private void popSome() {
        clock.advanceMillis(TICK_MILLIS);
        int count = 1 + random.nextInt(6);
        long deadline = inTicks(1 + random.nextInt(20));
        List<Delivery> expected = model.pop(count, clock.millis(), deadline);
        steps.add("pop " + expected.stream().map(Delivery::offset).toList());
        assertEquals(
                expected,
                pop(order, count, deadline).stream()
                        .map(it -> new Delivery(it.queueOffset(), it.reconsumeTimes()))
                        .toList());
        expected.forEach(it -> receipts.add(new Held((int) it.offset(), clock.millis())));
    }

    /** Mostly a recent one. It may be used up or outdated. */
    private Held someReceipt() {
        int recent = Math.min(receipts.size(), random.nextInt(4) == 0 ? 50 : 8);
        return receipts.get(receipts.size() - 1 - random.nextInt(recent));
    }

    private void acknowledge(Held held) {
        steps.add("ack " + held.offset);
        assertTrue(popped.shelver().fetch(queue(), held.offset, true));
        assertEquals(
                model.acknowledge(held.offset, held.popTime),
                queue().receipts().acknowledge(held.offset, held.popTime)
                        == Receipts.Validity.VALID);
    }

    private void change(Held held) {
        long now = clock.millis();
        long deadline = inTicks(random.nextInt(random.nextBoolean() ? 2 : 40));
        boolean isGivenBack = random.nextInt(3) == 0;
        steps.add((isGivenBack ? "give back " : "put off ") + held.offset);
        assertTrue(popped.shelver().fetch(queue(), held.offset, true));
        OptionalLong next =
                queue().receipts().change(held.offset, held.popTime, now, deadline, isGivenBack);
        assertEquals(
                model.change(held.offset, held.popTime, now, deadline, isGivenBack),
                next.isPresent());
        next.ifPresent(it -> receipts.add(new Held(held.offset, it)));
    }

    /** Stands in for {@link LeaseKeeper}. Chance decides whether a failed message leaves the queue. */
    private void expire(int ticks) {
        steps.add("expire");
        clock.advanceMillis(ticks * TICK_MILLIS);
        popped.shelver().fetchDue(queue(), () -> true);
        List<Leased> ending = queue().endings().expire(clock.millis(), false, MAX_MESSAGES);
        assertEquals(
                model.expire(clock.millis()),
                ending.stream().map(it -> new Delivery(it.offset(), it.attempts())).toList());
        for (Leased lease : ending) {
            boolean hasLeft = random.nextInt(4) == 0;
            queue().endings().end(lease.offset(), hasLeft);
            if (hasLeft) {
                model.end((int) lease.offset());
            }
        }
    }

    private int offsetNearCommitted() {
        return Math.min(model.size() - 1, Math.max(0, model.committed() + random.nextInt(-5, 10)));
    }

    private void reset() {
        int offset = offsetNearCommitted();
        steps.add("reset " + offset);
        model.reset(offset);
        JournalResets.reset(journal, GROUP, TOPIC, offset);
    }

    private void commitFromOutside() {
        int offset = offsetNearCommitted();
        // At an acknowledged message, the offset would move on only with the next change.
        if (!model.isDone(offset) && !popped.offsets().isResetPending(GROUP, TOPIC, 0)) {
            steps.add("commit " + offset);
            model.commit(offset);
            popped.offsets().commit(GROUP, TOPIC, 0, offset);
        }
    }

    private void record() {
        assertTrue(table.record(popped.watched()));
        queue().ledger().restIfIdle();
        journal.tick();
    }

    private void restart() {
        popped.shelver().write(queue());
        record();
        flushStore();
        cutPowerAndOpen();
        loops.takeTurns(random);
        model.restart();
    }

    private void compareProgress() {
        var open = queue().ledger().standing().orElse(new OpenMessages(0, 0, 0, 0, 0));
        assertEquals(model.committed(), popped.offsets().committed(GROUP, TOPIC, 0), "committed");
        assertEquals(model.count(State.OUT), open.inFlight(), "in flight");
        assertEquals(
                model.count(State.PUT_OFF) + model.count(State.GIVEN_BACK),
                open.putOff(),
                "waiting for a retry");
    }

    private long inTicks(int ticks) {
        return clock.millis() + ticks * TICK_MILLIS;
    }
}
