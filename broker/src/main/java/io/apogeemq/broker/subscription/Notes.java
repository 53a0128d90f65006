package io.apogeemq.broker.subscription;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.store.MessageStore;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets messages aside. A reader may pass a message only when its note is as safe as a message, because the reader
 * takes its offset along to the next master.
 *
 * <p>Threads: safe for any thread.
 */
final class Notes {
    private static final Logger log = LoggerFactory.getLogger(Notes.class);

    /** Then the reader asks again, and holds no thread meanwhile. */
    private static final Duration CONFIRM_TIMEOUT = Duration.ofMillis(100);

    private final AsideTable table;
    private final DisputeTable disputes;
    private final StateJournal journal;
    private final MessageStore store;
    private final Clock clock;
    private final LogThrottle atLimit;

    Notes(Core core, AsideTable table, DisputeTable disputes) {
        this.disputes = disputes;
        this.table = table;
        this.journal = core.state().journal();
        this.store = core.host().store();
        this.clock = core.host().clock();
        this.atLimit = new LogThrottle(Duration.ofMinutes(1), clock);
    }

    boolean mayPass(Pile pile, long offset) {
        // A group that pops has its progress in this log, behind the note.
        return table.find(pile, offset)
                .filter(
                        it ->
                                pile.kind() == Pile.Kind.POPPED
                                        || it.recordedBelow() <= store.confirmed().value())
                .isPresent();
    }

    /** Whether the reader may pass them all now. It may not on a slave or a full disk. Blocks. */
    boolean add(Dispute dispute, Pile pile, List<Long> offsets) {
        if (table.pages().size() >= AsideTable.MAX_PAGES) {
            atLimit.warn(
                    log,
                    "a queue waits, because the broker can set no more messages aside; give the members of each group the same subscriptions group={} topic={}",
                    pile.group(),
                    pile.topic());
            return false;
        }
        try {
            if (!journal.isLeading() || !journal.change(() -> table.marking(pile, offsets, true))) {
                return false;
            }
            journal.change(() -> disputes.changeFor(dispute));
        } catch (RequestRefused logTakesNothing) {
            return false;
        }
        if (pile.kind() == Pile.Kind.POPPED) {
            return true;
        }
        long end = store.offsets().max();
        clock.awaitEnd(store.confirmed().reach(end), CONFIRM_TIMEOUT);
        return store.confirmed().value() >= end;
    }
}
