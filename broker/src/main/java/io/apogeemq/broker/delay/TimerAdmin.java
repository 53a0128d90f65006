package io.apogeemq.broker.delay;

import io.apogeemq.broker.redelivery.Orphans;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.RecallHandle;
import io.apogeemq.remoting.protocol.timer.ListTimersRequestHeader;
import io.apogeemq.remoting.protocol.timer.WaitingTimer;
import io.apogeemq.remoting.protocol.timer.WaitingTimerList;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.timer.DueTimers;
import io.apogeemq.store.timer.TimerStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * Lists the messages that wait for their delivery time, and on request those in delay levels: LIST_TIMERS (30004).
 *
 * <p>Threads: the admin executor, which also reads the messages. The thread {@code timer} tells it
 * where they are, a limited number at a time.
 */
public final class TimerAdmin {
    static final Permission PERMISSION =
            Permission.using(
                    "Sub or Get on the topic; without a topic, any user",
                    (request, rights) -> {
                        String topic = request.fields().stringOr("topic", "");
                        if (!topic.isEmpty()) {
                            rights.requireTopic(topic, List.of(Action.SUB, Action.GET));
                        }
                    });

    private static final int MOST_PER_ANSWER = 1000;
    private static final int MOST_READ = 10_000;

    /** Asking the other thread about a second counts as reading this many messages. */
    private static final int READS_PER_SECOND = 50;

    private final MessageStore store;
    private final Timers timers;
    private final DelayLevels levels;
    private final String brokerName;

    TimerAdmin(MessageStore store, Deliveries deliveries, String brokerName) {
        this.store = store;
        this.timers = deliveries.timers();
        this.levels = deliveries.levels();
        this.brokerName = brokerName;
    }

    public void list(RemotingCommand request, Reply reply) {
        ListTimersRequestHeader asked = request.fields().as(ListTimersRequestHeader.class);
        reply.succeedWith(find(asked, reply.rights()));
    }

    /** Handles GET_TIMER_CHECK_POINT (60) of RocketMQ's slaves. */
    public void progress(RemotingCommand request, Reply reply) {
        byte[] progress = timers.look(TimerStore::peerProgress);
        reply.succeed(CommandHeader.EMPTY, progress);
    }

    WaitingTimerList find(ListTimersRequestHeader asked, Rights rights) {
        int most = Math.max(1, Math.min(asked.most(), MOST_PER_ANSWER));
        Predicate<String> isWanted =
                topic ->
                        asked.topic().isEmpty()
                                ? rights.mayRead(topic)
                                : asked.topic().equals(topic);
        List<DelayLevel> listed = asked.withDelayLevels() ? levels.all() : List.of();
        var inLevels = new WaitingInLevels(listed, asked.fromSecond());
        List<WaitingTimer> found = new ArrayList<>();
        int read = 0;
        long from = asked.fromSecond();
        long second = nextFrom(from, inLevels);
        while (second != TimerStore.NONE && found.size() < most && read < MOST_READ) {
            int room = most - found.size();
            List<WaitingTimer> inSecond = new ArrayList<>();
            read += READS_PER_SECOND;
            for (DueTimers due = timersOf(second); !due.isEmpty(); due.removeFirst()) {
                read++;
                if (inSecond.size() < room) {
                    add(due, isWanted, inSecond);
                }
            }
            read += inLevels.pass(second, room, (it, due) -> add(it, due, isWanted, inSecond));
            if (inSecond.size() >= room && asked.most() > most && !found.isEmpty()) {
                break; // the next answer has more room for this second
            }
            inSecond.sort(Comparator.comparingLong(WaitingTimer::dueMillis));
            found.addAll(inSecond.subList(0, Math.min(room, inSecond.size())));
            from = Math.max(from, second + 1);
            second = nextFrom(from, inLevels);
        }
        long waiting =
                rights.mayRead("")
                        ? timers.look(TimerStore::size)
                                + listed.stream().mapToLong(DelayLevel::waiting).sum()
                        : WaitingTimerList.NOT_TOLD;
        // Not the next second itself, which may be the due time of another user's message.
        return new WaitingTimerList(
                waiting, found, second == TimerStore.NONE ? WaitingTimerList.END : from);
    }

    private long nextFrom(long second, WaitingInLevels inLevels) {
        return LongStream.of(timers.look(opened -> opened.nextFrom(second)), inLevels.nextSecond())
                .filter(it -> it != TimerStore.NONE)
                .min()
                .orElse(TimerStore.NONE);
    }

    private DueTimers timersOf(long second) {
        DueTimers due = timers.read(second);
        Carried.findIn(due, store);
        return due;
    }

    /** Adds a message of a delay level if it will be delivered. Nobody can recall it. */
    private boolean add(
            SourceRecord message, long due, Predicate<String> isWanted, List<WaitingTimer> found) {
        String target = message.property(PropertyKeys.REAL_TOPIC);
        return isWanted.test(target)
                && !Orphans.contains(store, message)
                && found.add(
                        new WaitingTimer(
                                target,
                                message.property(PropertyKeys.UNIQUE_KEY),
                                due,
                                "",
                                message.offsetId(),
                                message.queueId() + 1));
    }

    /** Adds the first timer if it will be delivered. Recalls come first. */
    private void add(DueTimers due, Predicate<String> isWanted, List<WaitingTimer> found) {
        try (MappedSlice slice = store.record(due.physicalOffset()).orElse(null)) {
            if (slice == null) {
                return;
            }
            SourceRecord message = SourceRecord.of(slice);
            if (due.isRecall()) {
                due.recalled().add(message.property(PropertyKeys.TIMER_DELETE_UNIQUE_KEY));
                return;
            }
            String target = message.property(PropertyKeys.REAL_TOPIC);
            if (TimerMessages.isRecalled(message, due.recalled())
                    || Carried.isReplaced(message, due)
                    || Orphans.contains(store, message)) {
                return;
            }
            // The recall of a far timer waits in another second of the wheel.
            if (isWanted.test(target)
                    && !(due.isRolled() && DelayStates.hasRecallInLog(message, store))) {
                long dueMillis = Timers.dueMillis(message);
                String key = message.property(PropertyKeys.UNIQUE_KEY);
                String handle = RecallHandle.ofTimer(target, brokerName, dueMillis, key).text();
                found.add(new WaitingTimer(target, key, dueMillis, handle, message.offsetId(), 0));
            }
        }
    }
}
