package io.apogeemq.broker;

import io.apogeemq.broker.copy.CopiedSources;
import io.apogeemq.broker.copy.MessageCopier;
import io.apogeemq.broker.delay.DelayLevels;
import io.apogeemq.broker.delay.DeliveryProgress;
import io.apogeemq.broker.delay.TimerThread;
import io.apogeemq.broker.delay.Timers;
import io.apogeemq.broker.redrive.RedriveTargets;
import io.apogeemq.broker.redrive.Redrives;
import io.apogeemq.broker.send.AckPolicy;
import io.apogeemq.broker.transaction.Transactions;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.offset.DelayOffsetTable;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.retention.LogHolds;
import io.apogeemq.store.timer.TimerStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Everything that delivers messages later.
 *
 * <p>Threads: owns the thread {@code timer}.
 */
final class Deliveries implements AutoCloseable {
    private final MessageCopier copier;
    private final TimerThread timer;
    private final DelayLevels levels;
    private final Timers timers;
    private final TimerThread.Task timersTask;
    private final DeliveryProgress progress;
    private final Transactions transactions;
    private final Redrives redrives;

    /**
     * Call after the store is open, and before it accepts messages.
     *
     * @param coldRead reads old messages from the disk
     */
    Deliveries(
            BrokerConfig config,
            BrokerTables tables,
            MessageStore store,
            AckPolicy ackPolicy,
            Executor executor,
            Executor coldRead,
            ScheduledExecutorService scheduler,
            Clock clock,
            Loops loops) {
        HostAddress host = config.identity().storeHost();
        this.copier = new MessageCopier(store, host, tables.topics()::queuesInUse);
        this.timer = new TimerThread(clock, loops, store.failingTasks());
        this.progress =
                new DeliveryProgress(
                        store.smallFiles(), config.configDir(), store, executor, clock);
        TimerStore timerStore = openTimers(config, store);
        CopiedSources copied =
                new CopiedSources(
                        store,
                        Math.min(progress.copiedBelow(), Timers.copiedBelow(timerStore, store)));
        this.levels =
                new DelayLevels(
                        config.store().delayLevels(),
                        progress.offsets(),
                        store,
                        copier,
                        copied,
                        timer);
        this.transactions =
                new Transactions(
                        new Transactions.Environment(
                                config.identity(),
                                tables.live(),
                                store,
                                copier,
                                tables.offsets(),
                                tables.producers(),
                                ackPolicy,
                                tables.stats(),
                                coldRead,
                                clock),
                        timer,
                        progress.othersCopiedBelow());
        this.timers =
                new Timers(store, config.timers(), timerStore, copier, copied, clock, executor);
        this.timersTask = timer.add("timers", timers);
        timers.wakeWith(() -> timersTask.runWithin(0));
        this.redrives =
                new Redrives(
                        store,
                        copier,
                        new RedriveTargets(tables.topics(), tables.systemTopics()),
                        host,
                        scheduler,
                        executor);
        progress.follow(levels::offsets, transactions::unrecordedCopiesFrom);
        timer.add("progress", progress); // after those whose progress it saves
        LogHolds holds = store.retention().holds();
        holds.add("delayed messages or retries", levels::oldestWaiting, levels::wake);
        holds.add("timers", timers::oldestWaiting, () -> timersTask.runWithin(0));
        holds.add("open transactions", transactions::oldestNeeded, transactions::carryForward);
    }

    private static TimerStore openTimers(BrokerConfig config, MessageStore store) {
        try {
            return store.openTimers(TopicName.TIMER_WHEEL, config.timers());
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "the timer files of the store can't be opened: " + e.getMessage(), e);
        }
    }

    Timers timers() {
        return timers;
    }

    MessageCopier copier() {
        return copier;
    }

    Transactions transactions() {
        return transactions;
    }

    /** How far delayed messages are delivered, as last saved. */
    DelayOffsetTable progress() {
        return progress.saved();
    }

    Redrives redrives() {
        return redrives;
    }

    /** A message has become visible. Hot: on the dispatch thread, for every message. */
    void onArrival(String topic, int queueId) {
        levels.onArrival(topic, queueId);
        if (topic.equals(TopicName.TIMER_WHEEL)) {
            timersTask.runWithin(0);
        }
    }

    void start() {
        timer.start();
        redrives.start();
    }

    @Override
    public void close() {
        redrives.close();
        timers.awaitEndOfSecond();
        timer.close();
        transactions.close();
        progress.close();
        timers.close();
    }
}
