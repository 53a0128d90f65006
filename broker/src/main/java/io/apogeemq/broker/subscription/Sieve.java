package io.apogeemq.broker.subscription;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.WholeQueues;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.QueueRead;
import io.apogeemq.store.read.QueueRead.Later;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads for one member of a group whose members differ. The member gets only what it wants. A message that only
 * others want is set aside, or the read ends before it.
 *
 * <p>Threads: confined to one pull, or to one look of a pop. Only a thread that may block sets messages aside.
 */
public final class Sieve implements AutoCloseable {

    /** Also for a reader of single messages, so that one record of the journal notes many. */
    private static final int MIN_EXAMINED = 32;

    record Parts(WholeQueues queues, Notes notes, Clock clock, WaitTimes waitTimes) {}

    private record Message(long offset, SourceRecord record) {}

    private final Parts parts;
    private final Dispute dispute;
    private final Interest own;
    private final List<Interest> others;
    private final Map<Interest, Long> departed;
    private final Pile.Kind kind;
    private long doneBelow;
    private CompletableFuture<Void> turn; // null unless it has the turn
    private CompletableFuture<Void> awaitedTurn; // null unless another pop has it

    Sieve(Parts parts, Dispute dispute, Interest own, Pile.Kind kind) {
        this.parts = parts;
        this.dispute = dispute;
        this.own = own;
        this.others = dispute.interests().stream().filter(it -> !it.equals(own)).toList();
        this.departed = dispute.departed();
        this.kind = kind;
    }

    /** Pops take turns, or one would set aside what another is about to lease. */
    Sieve inTurn() {
        if (!others.isEmpty()) {
            var mine = new CompletableFuture<Void>();
            awaitedTurn = dispute.turn.compareAndExchange(null, mine);
            turn = awaitedTurn == null ? mine : null;
        }
        return this;
    }

    /** The group is owed nothing below this offset, so the reader just passes what it does not want there. */
    Sieve doneBelow(long queueOffset) {
        doneBelow = queueOffset;
        return this;
    }

    /** What any member may want of the topic. It takes the place of the reader's filter. */
    public EntryFilter filter() {
        if (dispute.isOfRetries()) {
            return EntryFilter.ALL;
        }
        String topic = dispute.topic;
        if (others.isEmpty() && departed.isEmpty()) {
            return own.filter(topic);
        }
        List<Interest> all = Stream.concat(all().stream(), departed.keySet().stream()).toList();
        EntryFilter byTag = code -> all.stream().anyMatch(it -> it.filter(topic).accepts(code));
        return all.stream().anyMatch(it -> it.filter(topic).readsProperties())
                ? byTag.and(
                        (properties, length) ->
                                all.stream().anyMatch(it -> it.wants(topic, properties, length)))
                : byTag;
    }

    private List<Interest> all() {
        return Stream.concat(Stream.of(own), others.stream()).toList();
    }

    /** As {@link WholeQueues#readPastLoss}, for a request with the {@link #filter}. */
    public QueueRead read(ReadRequest request, boolean mayBlock) {
        if (others.isEmpty() && departed.isEmpty() && !hasRetries(request)) {
            return parts.queues.readPastLoss(request, mayBlock);
        }
        return awaitedTurn != null
                ? Later.after(awaitedTurn)
                : read(request, Math.max(MIN_EXAMINED, request.maxMessages()), mayBlock);
    }

    private boolean hasRetries(ReadRequest request) {
        return dispute.isOfRetries()
                || (TopicName.isRetry(request.topic()) && !request.topic().equals(dispute.topic));
    }

    /** Reads the message of a lease that has returned. If it is {@code Filtered}, the lease must end. */
    public QueueRead readLeased(ReadRequest request, boolean mayBlock) {
        QueueRead read = parts.queues.read(request, mayBlock);
        if (!(read instanceof ReadResult.Found found)) {
            return read;
        }
        try (found) {
            var message =
                    new Message(request.queueOffset(), SourceRecord.of(found.slices().get(0)));
            return new Sifting(request, found, true).sift(List.of(message), mayBlock);
        }
    }

    private QueueRead read(ReadRequest request, int examined, boolean mayBlock) {
        String topic = request.topic();
        int queueId = request.queueId();
        int count = parts.queues.ownsRecords(topic, queueId) ? examined : 1;
        QueueRead read =
                parts.queues.readPastLoss(
                        new ReadRequest(
                                topic,
                                queueId,
                                request.queueOffset(),
                                count,
                                request.maxBytes(),
                                request.filter()),
                        mayBlock);
        if (!(read instanceof ReadResult.Found found)) {
            return read;
        }
        try (found) {
            List<Message> messages = new ArrayList<>();
            long lowest = request.queueOffset();
            for (SourceRecord record : SourceRecord.allOf(found)) {
                long offset = count == 1 ? found.nextOffset() - 1 : record.queueOffset();
                if (offset < lowest || offset >= found.nextOffset()) {
                    return read(request, 1, mayBlock); // another broker has renumbered the log
                }
                messages.add(new Message(offset, record));
                lowest = offset + 1;
            }
            return new Sifting(request, found, false).sift(messages, mayBlock);
        }
    }

    @Override
    public void close() {
        if (turn != null) {
            dispute.turn.set(null);
            turn.complete(null);
        }
    }

    /** Divides what one read has found. */
    private final class Sifting {

        private final ReadRequest request;
        private final ReadResult.Found found;
        private final Pile pile;
        private final Waits.Line line;
        private final List<Message> given = new ArrayList<>();
        private final List<Long> toNote = new ArrayList<>();

        Sifting(ReadRequest request, ReadResult.Found found, boolean isLeased) {
            this.request = request;
            this.found = found;
            this.pile = new Pile(dispute.group, request.topic(), request.queueId(), kind);
            this.line = new Waits.Line(request.topic(), request.queueId(), isLeased);
        }

        QueueRead sift(List<Message> messages, boolean mayBlock) {
            long end = found.nextOffset();
            for (Message message : messages) {
                if (given.size() == request.maxMessages() || !takes(message)) {
                    end = message.offset;
                    break;
                }
            }
            if (!toNote.isEmpty() && !mayBlock) {
                return Later.ON_DISK;
            }
            return answerUpTo(
                    toNote.isEmpty() || parts.notes.add(dispute, pile, toNote)
                            ? end
                            : toNote.get(0));
        }

        /** False if the queue waits at this message. */
        private boolean takes(Message message) {
            String origin = pile.originOf(message.record);
            boolean isOfDeparted = isOfDeparted(origin, message.record);
            if (own.wants(origin, message.record)
                    || (dispute.isOfRetries() && takesUnwanted(origin, message))) {
                given.add(message);
                return true;
            }
            List<Interest> wanting =
                    others.stream().filter(it -> it.wants(origin, message.record)).toList();
            // A member has had such a message before, and may be restarting.
            boolean wasWanted = hasRetries(request) || line.isLeased() || isOfDeparted;
            if ((wanting.isEmpty() && !wasWanted)
                    || message.offset < doneBelow
                    || parts.notes.mayPass(pile, message.offset)) {
                return true;
            }
            if (kind == Pile.Kind.OVERDUE && !wanting.isEmpty() && !hasWaited(message, wanting)) {
                return false;
            }
            toNote.add(message.offset);
            return true;
        }

        /** Whether the message was stored for a member that has left since. */
        private boolean isOfDeparted(String origin, SourceRecord message) {
            boolean isWanted = false;
            for (Map.Entry<Interest, Long> it : departed.entrySet()) {
                if (message.storeTimestamp() <= it.getValue()) {
                    dispute.noteBacklog(parts.clock.nanoTime());
                    isWanted |= it.getKey().wants(origin, message);
                }
            }
            return isWanted;
        }

        private boolean takesUnwanted(String origin, Message retry) {
            Predicate<String> isAwaited =
                    topic ->
                            dispute.awaits(
                                    topic, parts.clock.nanoTime(), parts.waitTimes.ofRetry());
            if (Interest.takersOfRetry(all(), origin, retry.record, isAwaited).contains(own)) {
                return true;
            }
            if (own.topics().contains(origin)) {
                dispute.stretches.onPassed(pile.queueId(), retry.offset);
            }
            return false;
        }

        /** The wait begins when the reader has got the messages before this one. */
        private boolean hasWaited(Message message, List<Interest> wanting) {
            WaitTimes times = parts.waitTimes;
            Optional<Duration> longest = times.ofQueue(dispute.group);
            if (longest.isEmpty()) {
                return times.isDue(
                        request.topic(),
                        times.ageMillis(message.record),
                        message.record.physicalOffset());
            }
            return given.isEmpty()
                    ? dispute.waits.isOver(
                            line, message.offset, wanting, parts.clock.nanoTime(), longest.get())
                    : dispute.waits.wasInVain(line);
        }

        private QueueRead answerUpTo(long end) {
            given.removeIf(it -> it.offset >= end);
            if (given.isEmpty()) {
                return end == request.queueOffset()
                        ? Later.FOR_ANOTHER_READER
                        : new QueueRead.Filtered(end, found.minOffset(), found.maxOffset());
            }
            dispute.waits.served(line, own);
            var records =
                    ByteBuffer.allocate(
                            given.stream().mapToInt(it -> it.record.recordBytes()).sum());
            given.forEach(it -> records.put(it.record.encoded()));
            var slice =
                    MappedSlice.inMemory(records.array(), found.slices().get(0).physicalOffset());
            return new ReadResult.Found(
                    List.of(slice),
                    end,
                    found.minOffset(),
                    found.maxOffset(),
                    given.size(),
                    records.capacity());
        }
    }
}
