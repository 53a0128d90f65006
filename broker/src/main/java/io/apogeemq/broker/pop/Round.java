package io.apogeemq.broker.pop;

import io.apogeemq.broker.broadcast.BroadcastFeature;
import io.apogeemq.broker.history.DeliveryNotes;
import io.apogeemq.broker.history.Note;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.offset.FirstOffsets;
import io.apogeemq.broker.offset.Progress;
import io.apogeemq.broker.subscription.Sieve;
import io.apogeemq.broker.subscription.Sieves;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.QueueRead;
import io.apogeemq.store.read.QueueRead.Later;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * One look of a pop at its queues. A queue is read without a lock, and leased only if no other pop has taken the same
 * messages meanwhile. So a read that waits for the disk holds up nobody.
 *
 * <p>Threads: confined to one; on an io thread it leaves out what may be cold. If it is the turn of such a queue, the
 * round takes nothing, and is repeated on a cold read thread: new messages would keep old ones back for ever.
 */
final class Round {
    /** Of the offsets in one run, which batches of acknowledgements name by bits. */
    private static final int MAX_SPAN = 1024;

    /** For so long an urgent message that is on its way from the archive keeps back the less urgent ones. */
    private static final long URGENT_FETCH_MILLIS = 1000;

    private final MessageStore store;
    private final Ask ask;
    private final PoppedRecords records;
    private final int maxMessages;
    private final int maxBytes;
    private final boolean mayBlock;

    private Sieve sieve; // null unless the members of the group differ
    private Sieves sieves; // null unless it serves a pop
    private PopMessageRequestHeader pop; // the same
    private Sieve ofRetries; // null until a pop with a filter reads a retry
    private DeliveryNotes notes; // null unless it serves a pop
    private Reply client; // the same
    private FirstOffsets firsts; // the same
    private int maxNew;
    private long rest;

    private boolean isTurnOfCold;
    private boolean hasPassedMessages;
    private Later later; // the shortest wait of any queue; null if none waits
    private RuntimeException failure; // null unless a queue has failed
    private boolean isFetching; // of the last queue in order
    private boolean hasLeftUrgent;
    private Progress progress; // null: copies of dead letters are not passed over

    /** @param maxNew how many more leases the limits allow */
    Round(
            MessageStore store,
            Ask ask,
            PoppedRecords records,
            int maxMessages,
            int maxBytes,
            int maxNew,
            boolean mayBlock) {
        this.store = store;
        this.ask = ask;
        this.records = records;
        this.maxMessages = maxMessages;
        this.maxBytes = maxBytes;
        this.maxNew = maxNew;
        this.mayBlock = mayBlock;
    }

    void readThrough(Sieve sieveOrNull, Sieves sieves, PopMessageRequestHeader pop) {
        this.sieve = sieveOrNull;
        this.sieves = sieves;
        this.pop = pop;
    }

    void beginBy(FirstOffsets firsts) {
        this.firsts = firsts;
    }

    void passRepeatsBy(Progress progress) {
        this.progress = progress;
    }

    void noteIn(DeliveryNotes notes, Reply client) {
        this.notes = notes;
        this.client = client;
    }

    /** Notes that the filter has passed over all messages from one offset to below another, but the wanted ones. */
    void notePassed(PopQueue queue, long from, long[] wanted, long to) {
        for (int i = 0;
                notes != null && ask.filter() != EntryFilter.ALL && i <= wanted.length;
                i++) {
            notes.add(
                    Note.Kind.PASSED_OVER,
                    ask.group(),
                    queue.topic(),
                    queue.queueId(),
                    i == 0 ? from : wanted[i - 1] + 1,
                    i == wanted.length ? to : wanted[i],
                    client,
                    ask.filter(),
                    0);
        }
    }

    /** A retry that the filter does not want is set aside, also if the members agree. */
    private Sieve sieveOfRetriesOrNull() {
        if (sieve != null || sieves == null || ask.filter() == EntryFilter.ALL) {
            return sieve;
        }
        if (ofRetries == null) {
            ofRetries = sieves.ofRetriesOrNull(pop);
        }
        return ofRetries;
    }

    /** Messages that are left for other pops. */
    long rest() {
        return rest;
    }

    Later laterOrNull() {
        return later;
    }

    RuntimeException failureOrNull() {
        return failure;
    }

    boolean hasSkippedCold() {
        return Later.ON_DISK.equals(later);
    }

    /** Whether it went past unwanted messages, and stopped before the end of their queue. */
    boolean hasPassedMessages() {
        return hasPassedMessages;
    }

    Ask ask() {
        return ask;
    }

    PoppedRecords records() {
        return records;
    }

    /**
     * Takes nothing from a queue while an earlier one has more. At the limit of leases it goes on, because only
     * messages that have returned can make room.
     */
    void takeInOrder(List<PopQueue> mostUrgentFirst) {
        for (PopQueue queue : mostUrgentFirst) {
            isFetching = false;
            visit(queue);
            if (records.has(queue)) {
                queue.noteArrived();
            }
            if (isFetching && queue.noteAwaited(records.grant().popTime()) < URGENT_FETCH_MILLIS) {
                hasLeftUrgent = true;
                later = later.withoutFailure(); // then the others get their turn
            }
            hasLeftUrgent |=
                    hasSkippedCold()
                            || hasPassedMessages
                            || (records.has(queue) && maxNew > 0 && ask.hasWork(queue, store));
        }
    }

    void repeatOrVisit(PopQueue queue) {
        if (room() > 0 && !records.has(queue) && queue.isRepeatOf(ask.attemptId())) {
            repeat(queue);
        } else {
            visit(queue);
        }
    }

    /** Whether the answer and the limits have room for a new message. */
    boolean hasRoom() {
        return room() > 0;
    }

    void repeatLostAnswer(PopTopic popped) {
        if (ask.attemptId().isEmpty() || ask.isByKey()) {
            return;
        }
        for (PopQueue queue : popped.knownQueues()) {
            if (room() > 0
                    && ask.reads(queue.topic(), queue.queueId())
                    && queue.isRepeatOf(ask.attemptId())) {
                repeat(queue);
            }
        }
    }

    /** Begins where it may block: a queue that the answer left out would stay locked until its leases end. */
    private void repeat(PopQueue queue) {
        if (!mayBlock && records.messages() == 0) {
            noted(Later.ON_DISK);
        } else {
            read(queue);
        }
    }

    void visitAll(List<PopQueue> queues) {
        for (int i = 0; i < queues.size(); i++) {
            visit(queues.get(i));
        }
    }

    /** Also with a full answer: a new group begins in all queues at once, and the next pop must be woken. */
    void visit(PopQueue queue) {
        if ((ask.isByKey() || queue.ledger().isByKey()) && !adapt(queue)) {
            return;
        }
        if (ask.isByKey()) {
            visitByKey(queue);
            return;
        }
        long next = queue.next(ask.isOrderly());
        if (next == ConsumerOffsets.NO_OFFSET) {
            start(queue);
            next = queue.next(ask.isOrderly());
        }
        long end = store.maxOffset(queue.topic(), queue.queueId());
        boolean hasReturned = queue.hasReturned(ask.isOrderly(), "");
        if (!hasReturned && (next < 0 || next >= end)) {
            return;
        }
        if (room() > 0 && !records.has(queue)) {
            if (hasReturned && !queue.rewinds(records.grant())) {
                takeReturned(queue);
            } else {
                read(queue);
            }
            next = queue.next(ask.isOrderly());
            hasReturned = queue.hasReturned(ask.isOrderly(), "");
        }
        long left = next < 0 ? 0 : Math.max(0, end - next);
        rest += left;
        if (records.messages() > 0 && (left > 0 || hasReturned)) {
            queue.offer();
        }
    }

    /** An order by key can begin only with an empty shelf. */
    private boolean adapt(PopQueue queue) {
        if (!ask.isByKey() || queue.ledger().isByKey() || queue.shelving().size() == 0) {
            return queue.adapt(ask.order());
        }
        if (!mayBlock) {
            noted(Later.ON_DISK);
            return false;
        }
        return queue.owner()
                .shelver()
                .withEmptyShelves(List.of(queue), () -> queue.adapt(Order.KEY));
    }

    private void visitByKey(PopQueue queue) {
        if (queue.next(false) == ConsumerOffsets.NO_OFFSET) {
            start(queue);
        }
        queue.receipts().takeBackAttempt(ask.attemptId());
        if (room() > 0) {
            var ahead = new LookAhead(this, queue);
            ahead.run(room(), maxNew);
            maxNew -= ahead.added();
            hasPassedMessages |= ahead.isUnfinished();
        }
        if (room() > 0) {
            takeReturned(queue);
        }
        long next = queue.next(false);
        long end = store.maxOffset(queue.topic(), queue.queueId());
        rest += next < 0 ? 0 : Math.max(0, end - next);
        if (records.messages() > 0 && queue.hasWork(ask, end, end)) {
            queue.offer();
        }
    }

    /** As in RocketMQ: from the last message means from the first one while that is recent. */
    private void start(PopQueue queue) {
        if (firsts != null) {
            firsts.noteReader(ask.group(), ask.topic());
        }
        long begin = store.minOffset(queue.topic(), queue.queueId());
        long end = store.maxOffset(queue.topic(), queue.queueId());
        if (ask.startsAtFirst() || queue.mark() != TopicMark.ORIGINAL || begin >= end) {
            queue.ledger().startAt(begin);
        } else if (!mayBlock) {
            later = Later.ON_DISK;
        } else if (queue.owner().sinceMillis() != BroadcastFeature.NO_START) {
            long since = queue.owner().sinceMillis();
            queue.ledger().startAt(FirstOffsets.at(store, queue.topic(), queue.queueId(), since));
        } else {
            long recent = store.recentStart(queue.topic(), queue.queueId());
            if (recent >= 0) {
                queue.ledger().startAt(recent);
            } else {
                startInAged(queue, end);
            }
        }
    }

    private void startInAged(PopQueue queue, long end) {
        CompletableFuture<Long> owed = firsts.owedSince(ask.group(), ask.topic());
        if (!owed.isDone()) {
            noted(Later.after(owed));
        } else if (owed.join() == FirstOffsets.NO_TIME) {
            queue.ledger().startAt(end - 1);
        } else {
            queue.ledger()
                    .startAt(FirstOffsets.at(store, queue.topic(), queue.queueId(), owed.join()));
        }
    }

    private int room() {
        return !isTurnOfCold && !hasLeftUrgent && records.bytes() < maxBytes
                ? maxMessages - records.messages()
                : 0;
    }

    private void read(PopQueue queue) {
        Leases.Grant grant = records.grant();
        int replaced = grant.isOrderly() ? queue.replacedBy(grant) : 0;
        int wanted = Math.min(room(), maxNew + replaced);
        for (long from = queue.readFrom(grant);
                from >= 0 && wanted > 0;
                from = queue.readFrom(grant)) {
            QueueRead result = readFrom(queue, from, wanted, maxBytes - records.bytes());
            if (!(result instanceof ReadResult.Found found)) {
                pass(queue, from, result);
                return;
            }
            long[] offsets = offsetsOf(queue, found, from);
            int[] attempts =
                    offsets.length == 0
                            ? null
                            : queue.leaseOrNull(from, offsets, found.nextOffset(), grant);
            if (attempts != null) {
                records.add(queue, offsets, attempts.length == 0 ? null : attempts, found.slices());
                notePassed(queue, from, offsets, found.nextOffset());
                maxNew += replaced - offsets.length;
                return;
            }
            found.close();
            if (offsets.length == 0) {
                wanted = 1;
            } else if (queue.readFrom(grant) == from) {
                return; // a reset is under way, and wakes the pops
            }
        }
    }

    /** The next messages that the pop wants. */
    QueueRead readFrom(PopQueue queue, long from, int messages, int bytes) {
        boolean isOfRetries = queue.mark() != TopicMark.ORIGINAL;
        Sieve through = isOfRetries ? sieveOfRetriesOrNull() : sieve;
        EntryFilter filter =
                through == null ? ask.filter() : isOfRetries ? EntryFilter.ALL : through.filter();
        if (progress != null) {
            filter = progress.withoutRepeats(ask.group(), queue.topic(), queue.queueId(), filter);
        }
        var read =
                new ReadRequest(
                        queue.topic(), queue.queueId(), from, messages, bytes, queue.ownOf(filter));
        try {
            QueueRead result =
                    through == null
                            ? store.queues().readPastLoss(read, mayBlock)
                            : through.read(read, mayBlock);
            if (Later.FOR_ANOTHER_READER.equals(result)) {
                queue.offer();
            }
            return noted(result);
        } catch (RuntimeException e) {
            return failed(e);
        }
    }

    /** The message of a lease that has returned, perhaps from a member with another filter. */
    private QueueRead readReturned(PopQueue queue, Leased lease) {
        long offset = lease.offset();
        // In order by key, new messages come this way too.
        Sieve through = ask.isByKey() && lease.attempts() == 0 ? sieve : sieveOfRetriesOrNull();
        return through == null
                ? readAt(queue, offset)
                : noted(
                        through.readLeased(
                                ReadRequest.one(queue.topic(), queue.queueId(), offset), mayBlock));
    }

    /** The message of a lease. */
    QueueRead readAt(PopQueue queue, long offset) {
        var read = ReadRequest.one(queue.topic(), queue.queueId(), offset);
        try {
            return noted(store.queues().read(read, mayBlock));
        } catch (RuntimeException e) {
            return failed(e);
        }
    }

    /** See {@link Shelver#fetchKeys}. A thread that may block can read all pages: nothing is popped while the log is unconfirmed. */
    boolean fetchKeys(PopQueue queue, long[] keys) {
        boolean isFetched = queue.owner().shelver().fetchKeys(queue, keys, mayBlock);
        if (!isFetched && !mayBlock) {
            noted(Later.ON_DISK);
        }
        return isFetched;
    }

    /** The failure is the answer only if no other queue has anything to give. */
    QueueRead failed(RuntimeException cause) {
        failure = cause;
        return noted(Later.after(CompletableFuture.failedFuture(cause)));
    }

    /** A queue that has to wait keeps back no other, unless it is more urgent. */
    private QueueRead noted(QueueRead read) {
        if (read instanceof Later it) {
            later = later == null || it.endsBefore(later) ? it : later;
            isTurnOfCold |= it.cause() == Later.Cause.DISK && records.messages() == 0;
            isFetching |= it.cause() == Later.Cause.FETCH && !it.hasFailed();
        }
        return read;
    }

    /** Goes past messages that the filter does not want, or that have expired. */
    private void pass(PopQueue queue, long from, QueueRead result) {
        long to = result.behind(from);
        if (to > from) {
            queue.leaseOrNull(from, new long[0], to, records.grant());
            if (result instanceof QueueRead.Filtered) {
                notePassed(queue, from, new long[0], to);
            }
            hasPassedMessages |= to < store.maxOffset(queue.topic(), queue.queueId());
        }
    }

    /** Empty if several records don't tell their offsets, as in logs that another broker has renumbered. */
    long[] offsetsOf(PopQueue queue, ReadResult.Found found, long from) {
        long[] offsets = new long[found.messages()];
        boolean hasNoGap =
                found.nextOffset() - from == offsets.length
                        || !store.queues().ownsRecords(queue.topic(), queue.queueId());
        if (offsets.length == 1 || hasNoGap) {
            for (int i = 0; i < offsets.length; i++) { // without a cache miss for each record
                offsets[i] = found.nextOffset() - offsets.length + i;
            }
            if (hasNoGap) {
                return offsets;
            }
        }
        int count = 0;
        long lowest = from;
        for (MappedSlice slice : found.slices()) {
            ByteBuffer log = slice.buffer();
            for (int at = 0; at < slice.length(); at += log.getInt(at + RecordLayout.TOTAL_SIZE)) {
                long offset = log.getLong(at + RecordLayout.QUEUE_OFFSET);
                if (offset < lowest || offset >= found.nextOffset()) {
                    return offsets.length == 1 ? offsets : new long[0];
                }
                offsets[count++] = offset;
                lowest = offset + 1;
            }
        }
        return offsets;
    }

    private void takeReturned(PopQueue queue) {
        long popTime = records.grant().popTime();
        List<Leased> leased = queue.leaseAgain(records.grant(), room(), MAX_SPAN);
        List<Leased> taken = new ArrayList<>();
        List<MappedSlice> slices = new ArrayList<>();
        int index = 0;
        try {
            for (int bytes = records.bytes(); index < leased.size() && bytes < maxBytes; index++) {
                long offset = leased.get(index).offset();
                QueueRead result = readReturned(queue, leased.get(index));
                if (result.isGone(offset) || result instanceof QueueRead.Filtered) {
                    queue.receipts().acknowledge(offset, popTime);
                    hasPassedMessages = true; // the next of its key is ready now
                } else if (result instanceof ReadResult.Found found) {
                    taken.add(leased.get(index));
                    slices.add(found.slices().get(0));
                    bytes += found.bytes();
                } else {

                    break;
                }
            }
        } finally {
            leased.subList(index, leased.size())
                    .forEach(it -> queue.receipts().takeBack(it.offset(), popTime));
            if (!taken.isEmpty()) {
                boolean isNew = ask.isByKey() && taken.stream().allMatch(it -> it.attempts() == 0);
                records.add(
                        queue,
                        taken.stream().mapToLong(Leased::offset).toArray(),
                        isNew ? null : taken.stream().mapToInt(Leased::attempts).toArray(),
                        slices);
            }
        }
    }
}
