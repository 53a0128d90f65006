package io.apogeemq.broker.copier;

import io.apogeemq.broker.retry.deadletter.LetterTable;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.copyjob.ClosedLetters;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import io.apogeemq.remoting.protocol.redrive.LetterStates;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import io.apogeemq.remoting.protocol.redrive.RedriveStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a running job does to the states of dead letters. The changes are recorded with the job's progress, so only when
 * their copies are safe.
 *
 * <p>Threads: confined to {@code copy}.
 */
final class LetterChanges {
    private enum Kind {
        /** The job changes no state. */
        NONE,
        /** The letters become redriven here. */
        REDRIVE,
        /** As {@link #REDRIVE}, but only to learn whether the table would have room. */
        DRY_RUN,
        /** The letters become redriven on another broker. */
        FETCH,
        /** The copies get the states of their originals, which become moved. */
        CARRY
    }

    private final LetterTable table;
    private final String topic;
    private final Optional<RedriveStatus> redrive;
    private final Kind kind;
    private final boolean isOpenOnly;
    private final boolean isOfAll;

    private LetterStates.Builder here = new LetterStates.Builder();
    private int rangesOnTheirWay; // taken, but not in the table yet
    private LetterStates.Builder atSource = new LetterStates.Builder();
    private long newestMillis;

    LetterChanges(Job job, LetterTable table) {
        this.table = table;
        this.topic = job.spec().order().sourceTopic();
        this.redrive = job.spec().redrive();
        this.isOpenOnly = redrive.filter(it -> it.order().openOnly()).isPresent();
        this.isOfAll =
                redrive.map(it -> it.order().filter().equals(DeadLetterFilter.ALL)).orElse(true);
        this.kind = kindOf(job.spec());
        this.newestMillis = job.progress().closed().newestMillis();
        job.progress().closed().states().ranges(0, Long.MAX_VALUE).forEach(atSource::add);
    }

    private Kind kindOf(JobSpec spec) {
        if (spec.redrive().isEmpty()) {
            return carriesLetters(spec.order()) ? Kind.CARRY : Kind.NONE;
        }
        RedriveOrder order = spec.redrive().get().order();
        if (order.dryRun()) {
            return isOpenOnly && !isOfAll && !order.fetches() ? Kind.DRY_RUN : Kind.NONE;
        }
        return order.fetches() ? Kind.FETCH : Kind.REDRIVE;
    }

    /** Whether a job adds a group's dead letters to those of another broker, as a drain does. */
    static boolean carriesLetters(CopyOrder order) {
        return order.spread()
                && TopicName.isDeadLetter(order.sourceTopic())
                && order.sourceTopic().equals(order.targetTopic());
    }

    /** Whether the job leaves out a letter in this state. */
    boolean excludes(LetterState state) {
        if (state == LetterState.MOVED) {
            return redrive.isPresent() || kind == Kind.CARRY;
        }
        return isOpenOnly && state != LetterState.OPEN;
    }

    /** False if the job promises a state that the table could not keep. */
    boolean hasRoomFor(LetterState state) {
        boolean isPromised =
                (kind == Kind.REDRIVE && isOpenOnly && !isOfAll)
                        || kind == Kind.DRY_RUN
                        || stateOfCopy(state) != LetterState.OPEN;
        return !isPromised || table.hasRoom(topic, rangesOnTheirWay + here.size() + 2, isOfAll);
    }

    LetterState stateOfCopy(LetterState original) {
        return kind == Kind.CARRY ? original : LetterState.OPEN;
    }

    /** The job has read a message with this store time. */
    void read(long storeMillis) {
        newestMillis = Math.max(newestMillis, storeMillis);
    }

    /** A copy is stored at this queue offset. Call in the order of the log. */
    void stored(long queueOffset, LetterState stateOfCopy) {
        here.add(queueOffset, queueOffset + 1, stateOfCopy);
    }

    /** The message at this place of the source has a copy. Call in the order of the queue. */
    void counted(int queueId, long queueOffset) {
        if (queueId == 0 && kind != Kind.NONE) {
            (kind == Kind.REDRIVE || kind == Kind.DRY_RUN ? here : atSource)
                    .add(
                            queueOffset,
                            queueOffset + 1,
                            kind == Kind.CARRY ? LetterState.MOVED : LetterState.REDRIVEN);
        }
    }

    /** Takes the changes on this broker so far. The result makes their entries, under the lock of the journal. */
    Supplier<List<StateEntry>> take() {
        if (kind == Kind.DRY_RUN) {
            return List::of;
        }
        LetterStates taken = here.build();
        here = new LetterStates.Builder();
        rangesOnTheirWay = taken.size();
        return () -> entries(taken);
    }

    private List<StateEntry> entries(LetterStates taken) {
        rangesOnTheirWay = 0;
        if (taken.isAllOpen()) {
            return List.of();
        }
        List<StateEntry> entries = new ArrayList<>(table.entriesForCopied(topic, taken, isOfAll));
        redrive.ifPresent(it -> entries.addAll(table.entriesForRedrive(it.id())));
        return entries;
    }

    /** The changes that the source has yet to record. */
    ClosedLetters untold() {
        return new ClosedLetters(atSource.build(), newestMillis);
    }

    /** The source has recorded the changes up to the end of these. */
    void told(LetterStates changes) {
        LetterStates all = atSource.build();
        atSource = new LetterStates.Builder();
        all.ranges(changes.end(), all.end()).forEach(atSource::add);
    }
}
