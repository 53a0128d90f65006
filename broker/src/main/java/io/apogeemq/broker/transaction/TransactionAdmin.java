package io.apogeemq.broker.transaction;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.delay.DelayedCount;
import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.state.Holdings;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.access.Sight;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.ResumeCheckHalfMessageRequestHeader;
import io.apogeemq.remoting.protocol.growth.Work;
import io.apogeemq.remoting.protocol.query.MessageState.Kind;
import io.apogeemq.remoting.protocol.transaction.ListTransactionsRequestHeader;
import io.apogeemq.remoting.protocol.transaction.OpenTransaction;
import io.apogeemq.remoting.protocol.transaction.OpenTransactionList;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.QueueCursor.Step;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.file.MappedSlice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists open transactions (30003), and opens again what was given up (RESUME_CHECK_HALF_MESSAGE,
 * 323).
 *
 * <p>Threads: the admin executor.
 */
public final class TransactionAdmin {
    private static final Logger log = LoggerFactory.getLogger(TransactionAdmin.class);

    private static final int MOST_PER_ANSWER = 1000;
    private static final int MOST_READ = 10_000;

    private static final Duration READ_TIME = Duration.ofSeconds(1);

    private final HalfMessages halves;
    private final HalfReader reader;
    private final MessageCopier copier;
    private final MessageStore store;
    private final AckPolicy ackPolicy;

    /** So that a given-up transaction is resumed once. */
    private final ReentrantLock resumeLock = new ReentrantLock(); // admin threads wait for the disk

    private long resumedBelow; // physical offset; guarded by resumeLock

    TransactionAdmin(
            HalfMessages halves,
            HalfReader reader,
            MessageCopier copier,
            MessageStore store,
            AckPolicy ackPolicy) {
        this.halves = halves;
        this.reader = reader;
        this.copier = copier;
        this.store = store;
        this.ackPolicy = ackPolicy;
        this.resumedBelow = store.offsets().max();
    }

    /** Handles LIST_TRANSACTIONS (30003). */
    public void list(RemotingCommand request, Reply reply) {
        ListTransactionsRequestHeader asked =
                request.fields().as(ListTransactionsRequestHeader.class);
        int most = Math.max(1, Math.min(asked.most(), MOST_PER_ANSWER));
        Sight sight = reply.rights().sight();
        List<OpenTransaction> found = new ArrayList<>();
        long next = halves.nextOpen(Math.max(0, asked.queueOffset()));
        var visible = new AtomicInteger();
        long at = next;
        // A user who sees a part also needs their number. It is counted on the first page, as far
        // as the limit goes.
        boolean counts = !sight.isWhole() && asked.queueOffset() <= 0;
        for (int read = 0;
                at != HalfMessages.NONE && read < MOST_READ && (counts || found.size() < most);
                read++) {
            boolean isListed = found.size() < most;
            reader.read(
                    at,
                    half -> {
                        if (sight.hasTopic(half.record().addressedTopic())
                                && visible.incrementAndGet() <= most) {
                            found.add(describe(half));
                        }
                    });
            at = halves.nextOpen(at + 1);
            next = isListed ? at : next;
        }
        reply.succeedWith(
                new OpenTransactionList(
                        sight.isWhole() ? halves.openCount() : visible.get(), found, next));
    }

    /** One that can't be read in time counts. */
    Stream<Work> work(Holdings.Scope scope, DelayedCount waiting, Clock clock) {
        Deadline deadline = Deadline.after(READ_TIME, clock);
        List<String> topics = new ArrayList<>();
        long unread = 0;
        for (long next = halves.nextOpen(0);
                next != HalfMessages.NONE;
                next = halves.nextOpen(next + 1)) {
            if (scope.isAll()
                    || deadline.hasPassed()
                    || reader.read(next, it -> topics.add(it.record().addressedTopic()))
                            != Step.FOUND) {
                unread++;
            }
        }
        long open = unread + topics.stream().filter(scope::has).count();
        String exhausted = TopicName.TRANSACTION_CHECK_EXHAUSTED;
        long givenUp = waiting.count(exhausted, 0, 0, scope.topic(), Long.MAX_VALUE, deadline);
        return Stream.of(
                Work.of(Work.Fate.AWAITED, open, open + " transactions are open"),
                Work.of(
                        Work.Fate.LEFT,
                        givenUp,
                        givenUp + " transactions that were given up, in " + exhausted));
    }

    /** Of a half message that has no later copy in the index. */
    Kind stateOf(SourceRecord half) {
        HalfState state = halves.state(half.queueOffset());
        return switch (state == HalfState.ENDED ? reader.howEnded(new HalfRecord(half)) : state) {
            case OPEN, ENDING, UNKNOWN, MOVED -> Kind.OPEN_TRANSACTION;
            case COMMITTED -> Kind.IN_TOPIC;
            case ROLLED_BACK -> Kind.ROLLED_BACK;
            case GIVEN_UP -> Kind.GIVEN_UP;
            case ENDED -> Kind.ENDED;
        };
    }

    private OpenTransaction describe(HalfRecord half) {
        SourceRecord record = half.record();
        return new OpenTransaction(
                record.property(PropertyKeys.REAL_TOPIC),
                half.producerGroup(),
                half.uniqueKey(),
                record.offsetId(),
                record.queueOffset(),
                half.ageMillis(store),
                halves.checks(record.queueOffset()));
    }

    /** Handles RESUME_CHECK_HALF_MESSAGE (323). */
    public void resume(RemotingCommand request, Reply reply) {
        String id = request.fields().as(ResumeCheckHalfMessageRequestHeader.class).msgId();
        Optional<MappedSlice> found = store.message(MessageId.parse(id).physicalOffset());
        if (found.isEmpty()) {
            throw new RequestRefused(
                    ResponseCode.SYSTEM_ERROR, "there is no message with the id '" + id + "' here");
        }
        try (MappedSlice slice = found.get()) {
            SourceRecord givenUp = SourceRecord.of(slice);
            reply.rights().requireStored(givenUp.addressedTopic(), Rights.PUB);
            if (!givenUp.topic().equals(TopicName.TRANSACTION_CHECK_EXHAUSTED)) {
                throw new RequestRefused(
                        ResponseCode.SYSTEM_ERROR,
                        "the message '"
                                + id
                                + "' is in topic '"
                                + givenUp.topic()
                                + "': only those in "
                                + TopicName.TRANSACTION_CHECK_EXHAUSTED
                                + " can be resumed");
            }
            resumeLock.lock();
            try {
                resumeOnce(givenUp);
            } finally {
                resumeLock.unlock();
            }
        }
        log.info("transaction resumed msgId={} peer={}", id, reply.connection().remoteAddress());
        ackPolicy.acknowledge(store.offsets().max(), true, reply, AckPolicy.Answers.PLAIN);
    }

    /**
     * Passes on those of some given-up transactions that were resumed; no other is resumed until {@code use} returns. Does
     * nothing if it would have to wait.
     */
    public void whileNoneIsResumed(List<SourceRecord> givenUp, Consumer<Set<SourceRecord>> use) {
        if (!resumeLock.tryLock()) {
            return;
        }
        try {
            if (store.offsets().dispatched() >= resumedBelow) {
                use.accept(
                        givenUp.stream()
                                .filter(it -> reader.hasCopyIn(TopicName.TRANSACTION_HALF, it))
                                .collect(Collectors.toSet()));
            }
        } finally {
            resumeLock.unlock();
        }
    }

    private void resumeOnce(SourceRecord givenUp) {
        if (givenUp.queueOffset() < store.minOffset(givenUp.topic(), givenUp.queueId())) {
            throw RequestRefused.illegalOperation(
                    "the transaction has expired, or was copied out of an old log file: 'mqadmin queryMsgByUniqueKey -t "
                            + givenUp.topic()
                            + "' shows its present id");
        }
        if (isResumed(givenUp)) {
            throw RequestRefused.illegalOperation(
                    ResumeCheckHalfMessageRequestHeader.ALREADY_RESUMED);
        }
        Copy copy = new HalfRecord(givenUp).moved(0);
        AppendReceipt receipt = new AppendReceipt();
        copier.append(copy, receipt);
        if (!receipt.isStored()) {
            throw RequestRefused.unavailable(receipt.detail());
        }
        resumedBelow = receipt.endOffset();
        halves.add(receipt.queueOffset());
    }

    /** Without an index of keys nobody can tell. */
    private boolean isResumed(SourceRecord givenUp) {
        try {
            store.dispatched().reach(store.offsets().max(), AckPolicy.CLIENT_PATIENCE).join();
        } catch (CompletionException e) {
            throw RequestRefused.unavailable(
                    "not resumed: the log waits for the disk or a slave ('mqadmin brokerStatus' shows"
                            + " their state), try again later");
        }
        return reader.hasCopyIn(TopicName.TRANSACTION_HALF, givenUp);
    }
}
