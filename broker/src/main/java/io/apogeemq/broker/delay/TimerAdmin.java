package io.apogeemq.broker.delay;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.PropertyKeys;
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
import io.apogeemq.store.timer.SecondReader;
import io.apogeemq.store.timer.TimerStore;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists the messages that wait for their delivery time: LIST_TIMERS (30004).
 *
 * <p>Threads: the admin executor, which also reads the messages. The thread {@code timer} tells it
 * where they are, a limited number at a time.
 */
public final class TimerAdmin {
    private static final int MOST_PER_ANSWER = 1000;
    private static final int MOST_READ = 10_000;

    /** Asking the other thread about a second counts as reading this many messages. */
    private static final int READS_PER_SECOND = 50;

    private final MessageStore store;
    private final Timers timers;
    private final String brokerName;

    public TimerAdmin(MessageStore store, Timers timers, String brokerName) {
        this.store = store;
        this.timers = timers;
        this.brokerName = brokerName;
    }

    public void list(RemotingCommand request, Reply reply) {
        ListTimersRequestHeader asked = ListTimersRequestHeader.read(request.fields());
        reply.succeedWith(find(asked));
    }

    /** Handles GET_TIMER_CHECK_POINT (60) of RocketMQ's slaves. */
    public void progress(RemotingCommand request, Reply reply) {
        byte[] progress = timers.look(TimerStore::peerProgress);
        reply.succeed(CommandHeader.EMPTY, progress);
    }

    WaitingTimerList find(ListTimersRequestHeader asked) {
        int most = Math.max(1, Math.min(asked.most(), MOST_PER_ANSWER));
        List<WaitingTimer> found = new ArrayList<>();
        int read = 0;
        long second = nextFrom(asked.fromSecond());
        while (second != TimerStore.NONE && found.size() < most && read < MOST_READ) {
            read += READS_PER_SECOND;
            for (DueTimers due = timersOf(second); !due.isEmpty(); due.removeFirst()) {
                read++;
                if (found.size() < most) {
                    add(due, asked.topic(), found);
                }
            }
            second = nextFrom(second + 1);
        }
        return new WaitingTimerList(timers.look(TimerStore::size), found, second);
    }

    private long nextFrom(long second) {
        return timers.look(opened -> opened.nextFrom(second));
    }

    private DueTimers timersOf(long second) {
        SecondReader reader = timers.look(opened -> opened.reader(second));
        boolean isRead = false;
        while (!isRead) {
            isRead = timers.look(opened -> reader.step());
        }
        DueTimers due = reader.sorted();
        Carried.findIn(due, store);
        return due;
    }

    /** Adds the first timer if it will be delivered. Recalls come first. */
    private void add(DueTimers due, String topic, List<WaitingTimer> found) {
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
                    || store.wasDeletedAfter(target, message.physicalOffset())) {
                return;
            }
            if (topic.isEmpty() || topic.equals(target)) {
                long dueMillis = Timers.dueMillis(message);
                String key = message.property(PropertyKeys.UNIQUE_KEY);
                String handle = new RecallHandle(target, brokerName, dueMillis + 1, key).text();
                found.add(new WaitingTimer(target, key, dueMillis, handle));
            }
        }
    }
}
