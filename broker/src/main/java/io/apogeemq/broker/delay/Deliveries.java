package io.apogeemq.broker.delay;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.redelivery.CopiedSources;
import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.offset.DelayOffsetTable;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.retention.LogHolds;
import io.apogeemq.store.timer.TimerConfig;
import io.apogeemq.store.timer.TimerStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * What a master runs to deliver messages later: delay levels, timers, and the work of its guests.
 *
 * <p>Threads: built before the store accepts messages. Owns the thread {@code timer}.
 */
public final class Deliveries {
    /** Another feature that copies messages, and keeps its own progress on the thread {@code timer}. */
    public interface Guest {
        /** No copy below this physical offset is missing in its progress. */
        long unrecordedCopiesFrom();

        /**
         * Records its last progress, after the thread has stopped.
         *
         * @param hasSuccessor whether another master goes on, which would lack what is appended now
         */
        void close(boolean hasSuccessor);
    }

    private final BooleanSupplier isResigning;
    private final MessageCopier copier;
    private final TimerThread thread;
    private final DeliveryProgress progress;
    private final DelayLevels levels;
    private final Timers timers;
    private final TimerThread.Task timersTask;
    private final List<Guest> guests = new ArrayList<>(); // complete before the start

    Deliveries(
            FeatureHost host,
            StoreConfig storeConfig,
            TimerConfig config,
            TopicConfigs topics,
            BooleanSupplier isResigning) {
        this.isResigning = isResigning;
        MessageStore store = host.store();
        Clock clock = host.clock();
        copier =
                new MessageCopier(
                        store, host.identity().storeHost(), topics::queuesInUse, topics::layout);
        thread = new TimerThread(clock, host.machine(), store.failingTasks());
        thread.pauseWhile(isResigning); // the next master would lack these copies
        progress =
                new DeliveryProgress(
                        store.smallFiles(), host.configDir(), store, host.admin(), clock);
        TimerStore timerStore = openTimers(config, store);
        long copiedBelow =
                Math.min(
                        progress.copiedBelow(storeConfig.delayLevels().size()),
                        Timers.copiedBelow(timerStore, store));
        CopiedSources copied = new CopiedSources(store, copiedBelow);
        levels =
                new DelayLevels(
                        storeConfig.delayLevels(),
                        progress.offsets(),
                        store,
                        copier,
                        copied,
                        thread);
        timers = new Timers(store, config, timerStore, copier, copied, clock, host.admin());
        timersTask = thread.add("timers", timers);
        timers.wakeWith(this::wakeTimers);

        LogHolds holds = store.retention().holds();
        holds.add("delayed messages or retries", levels::oldestWaiting, levels::wake);
        holds.add("timers", timers::oldestWaiting, this::wakeTimers);
        host.onStart(this::start);
        host.onStop("deliveries", this::close);
    }

    private static TimerStore openTimers(TimerConfig config, MessageStore store) {
        try {
            return store.openTimers(TopicName.TIMER_WHEEL, config);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "the timer files of the store can't be opened: " + e.getMessage(), e);
        }
    }

    public MessageCopier copier() {
        return copier;
    }

    public TimerThread thread() {
        return thread;
    }

    DelayLevels levels() {
        return levels;
    }

    public Timers timers() {
        return timers;
    }

    /** How far delayed messages are delivered, as last saved. */
    public DelayOffsetTable progress() {
        return progress.saved();
    }

    /** The progress of guests counts all their copies below this physical offset. */
    public long guestsCopiedBelow() {
        return progress.othersCopiedBelow();
    }

    public void add(Guest guest) {
        guests.add(guest);
    }

    void onArrival(String topic, int queueId) {
        levels.onArrival(topic, queueId);
        if (topic.equals(TopicName.TIMER_WHEEL)) {
            wakeTimers();
        }
    }

    private void wakeTimers() {
        timersTask.runWithin(0);
    }

    private void start() {
        progress.follow(levels::offsets, this::unrecordedCopiesFrom);
        thread.add("progress", progress); // after those whose progress it saves
        thread.start();
    }

    private long unrecordedCopiesFrom() {
        return guests.stream().mapToLong(Guest::unrecordedCopiesFrom).min().orElse(Long.MAX_VALUE);
    }

    private void close() {
        boolean hasSuccessor = isResigning.getAsBoolean();
        if (!hasSuccessor) {
            timers.awaitEndOfSecond();
        }
        thread.close();
        guests.forEach(it -> it.close(hasSuccessor));
        progress.close();
        timers.close();
    }
}
