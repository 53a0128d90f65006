package io.apogeemq.broker.copyjob.redrive;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.retry.deadletter.LetterSearch;
import io.apogeemq.broker.retry.deadletter.LetterTable;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import io.apogeemq.remoting.protocol.redrive.LetterStates;
import io.apogeemq.remoting.protocol.redrive.RedriveStatus;
import io.apogeemq.store.MessageStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;

/**
 * Marks the letters that an earlier release has redriven, before an upgrade or as the master during one. A redrive tells its
 * filter and how far it got, but not which letters it skipped. If it skipped any, all of its letters stay open.
 * So they do if it sent fewer than its filter selects: an earlier release does not keep that a redrive took only open ones.
 *
 * <p>Threads: the admin executor; guarded by {@code this}.
 */
final class EarlierRedrives {
    private static final long TURN_NANOS = Duration.ofMillis(500).toNanos();

    private final LetterTable table;
    private final LetterSearch search;
    private final StateJournal journal;
    private final Clock clock;
    private final Queue<RedriveStatus> left = new ArrayDeque<>();
    private long nextOffset; // in the letters of the first one
    private LetterStates found = LetterStates.ALL_OPEN; // before nextOffset

    /** @param all by id, before any of them goes on */
    EarlierRedrives(Core core, Collection<RedriveStatus> all, LetterTable table) {
        MessageStore store = core.host().store();
        this.table = table;
        // Closed letters count too: a replay may have brought back only the last part of the
        // states.
        this.search = new LetterSearch(store, topic -> LetterStates.ALL_OPEN);
        this.journal = core.state().journal();
        this.clock = core.host().clock();
        all.stream()
                .filter(it -> it.id() > table.lastRedrive() && it.sent() > 0 && it.skipped() == 0)
                .filter(it -> !it.order().dryRun() && !it.order().fetches())
                .forEach(left::add);
    }

    synchronized boolean areDone() {
        return left.isEmpty();
    }

    /** Does a bounded part of the work. */
    synchronized void markOn() {
        long began = clock.nanoTime();
        while (!left.isEmpty() && journal.isLeading() && clock.nanoTime() - began < TURN_NANOS) {
            step(left.element());
        }
    }

    private void step(RedriveStatus redrive) {
        String topic = GroupName.deadLetterTopic(redrive.order().group());
        DeadLetterFilter asked = redrive.order().filter();
        // Its offsets may belong to later letters by now, if their topic was deleted.
        var filter =
                new DeadLetterFilter(
                        asked.ids(),
                        asked.key(),
                        asked.originTopic(),
                        asked.beginMillis(),
                        Math.min(asked.endMillis(), redrive.beganMillis()));
        long end = Math.min(redrive.nextOffset(), table.of(redrive.order().group()).maxOffset());
        LetterSearch.Step step = search.step(topic, filter, nextOffset, end, LetterState.REDRIVEN);
        found = found.merge(step.changes());
        nextOffset = step.nextOffset();
        if (nextOffset >= end) {
            journal.change(() -> entries(topic, redrive));
            left.remove();
            nextOffset = 0;
            found = LetterStates.ALL_OPEN;
        }
    }

    private List<StateEntry> entries(String topic, RedriveStatus redrive) {
        List<StateEntry> entries = new ArrayList<>(table.entriesForRedrive(redrive.id()));
        if (found.count(0, found.end(), LetterState.REDRIVEN) <= redrive.sent()) {
            entries.addAll(table.entriesForCopied(topic, found, false));
        }
        return entries;
    }
}
