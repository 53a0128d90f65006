package io.apogeemq.broker.transaction;

import static io.apogeemq.remoting.protocol.transaction.CheckTransactionStateRequestHeader.COMMIT_ONLY;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.group.ProducerGroups;
import io.apogeemq.broker.group.TransactionSender;
import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.file.MappedSlice;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits and rolls back transactions: END_TRANSACTION (37).
 *
 * <p>The first decision counts. The same one again succeeds without effect, another one is refused.
 * How a transaction ended before the last start is looked up with the index of keys; without one,
 * either decision succeeds then. A commit is answered when its message is as safe as one that was
 * sent, a rollback when its op record is, or when that takes too long.
 *
 * <p>Threads: the io thread; if the disk may have to be read, the cold-read executor.
 */
public final class EndTransactionProcessor implements RequestProcessor {
    static final Permission PERMISSION = Permission.ofMessage("Pub");

    private static final Logger log = LoggerFactory.getLogger(EndTransactionProcessor.class);

    private final MessageStore store;
    private final HalfMessages halves;
    private final HalfReader reader;
    private final HalfEnding ending;
    private final OpRecords opRecords;
    private final CheckPace pace;
    private final ProducerGroups producers;
    private final AckPolicy ackPolicy;
    private final BrokerStats stats;
    private final Executor coldRead;
    private final LogThrottle refusals;

    EndTransactionProcessor(
            MessageStore store,
            HalfMessages halves,
            HalfReader reader,
            HalfEnding ending,
            OpRecords opRecords,
            CheckPace pace,
            ProducerGroups producers,
            AckPolicy ackPolicy,
            BrokerStats stats,
            Executor coldRead,
            LogThrottle refusals) {
        this.store = store;
        this.halves = halves;
        this.reader = reader;
        this.ending = ending;
        this.opRecords = opRecords;
        this.pace = pace;
        this.producers = producers;
        this.ackPolicy = ackPolicy;
        this.stats = stats;
        this.coldRead = coldRead;
        this.refusals = refusals;
    }

    @Override
    public void process(RemotingCommand request, Reply reply) {
        EndTransactionRequestHeader header = EndTransactionRequestHeader.read(request.fields());
        boolean isForgotten = halves.state(header.tranStateTableOffset()) == HalfState.ENDED;
        if (!isForgotten && !store.mayWaitForDisk(header.commitLogOffset())) {
            end(header, reply, true);
            return;
        }
        boolean isQueued =
                reply.handOver(request, coldRead, (kept, same) -> end(header, same, false));
        if (!isQueued) {
            refuse(
                    header,
                    reply,
                    ResponseCode.SYSTEM_BUSY,
                    "[OVERLOAD]system busy: too many old messages are being read, try again later");
        }
    }

    void end(EndTransactionRequestHeader header, Reply reply, boolean isStaged) {
        int decision = header.commitOrRollback();
        pace.answered(header.tranStateTableOffset());
        if (decision == EndTransactionRequestHeader.UNKNOWN) {
            reply.succeed(); // asked again later
            return;
        }
        Optional<MappedSlice> found = store.message(header.commitLogOffset());
        if (found.isEmpty()) {
            refuse(
                    header,
                    reply,
                    Reason.NO_HALF_MESSAGE.refusal(
                            "there is none at offset '" + header.commitLogOffset() + "'"));
            return;
        }
        try (MappedSlice slice = found.get()) {
            HalfRecord half = new HalfRecord(SourceRecord.of(slice));
            reply.rights().requireStored(half.record().addressedTopic(), Rights.PUB);
            requireMatch(header, half);
            noteEnded(header, half, reply);
            if (decision == EndTransactionRequestHeader.COMMIT) {
                commit(header, half, reply, isStaged);
            } else if (decision == EndTransactionRequestHeader.ROLLBACK) {
                requireNoStranger(header, half, reply);
                HalfState state = ending.rollBack(header.tranStateTableOffset());
                if (state == HalfState.OPEN && !ending.isOrphan(half)) {
                    stats.rolledBack(half.record().property(PropertyKeys.REAL_TOPIC));
                }
                answer(header, half, reply, state, HalfState.ROLLED_BACK, isStaged);
            } else {
                throw RequestRefused.invalid(
                        "commitOrRollback is '" + decision + "': use 8 (commit) or 12 (rollback)");
            }
        } catch (RequestRefused e) {
            refuse(header, reply, e);
        }
    }

    /**
     * After a power cut, another message can have the same offsets. So all that the request says
     * must fit.
     */
    private static void requireMatch(EndTransactionRequestHeader header, HalfRecord half) {
        if (!half.isInHalfTopic()) {
            throw Reason.NO_HALF_MESSAGE.refusal(
                    "the message at offset '"
                            + header.commitLogOffset()
                            + "' belongs to no transaction");
        }
        if (!half.producerGroup().equals(header.producerGroup())) {
            throw Reason.WRONG_PRODUCER_GROUP.refusal(
                    "the transaction belongs to '"
                            + half.producerGroup()
                            + "', not to '"
                            + header.producerGroup()
                            + "'");
        }
        if (half.record().queueOffset() != header.tranStateTableOffset()) {
            throw Reason.WRONG_HALF_OFFSET.refusal(
                    "it is '"
                            + half.record().queueOffset()
                            + "', not '"
                            + header.tranStateTableOffset()
                            + "'");
        }
        if (!header.msgId().isEmpty() && !header.msgId().equals(half.uniqueKey())) {
            throw Reason.WRONG_MESSAGE_ID.refusal(
                    "it is '" + half.uniqueKey() + "', not '" + header.msgId() + "'");
        }
    }

    /** Its rollback may only mean that it does not know the transaction. One that is given up can still be resumed. */
    private void requireNoStranger(
            EndTransactionRequestHeader header, HalfRecord half, Reply reply) {
        long offset = header.tranStateTableOffset();
        boolean mayOnlyCommit =
                header.transactionId().startsWith(COMMIT_ONLY)
                        || (header.fromTransactionCheck()
                                && (halves.isCommitOnly(offset)
                                        || new CheckCandidates(producers, half)
                                                .isStranger(reply.connection())));
        if (mayOnlyCommit && halves.isOpen(offset)) {
            throw RequestRefused.illegalOperation(
                    "the producer that was asked has not sent to '"
                            + half.record().addressedTopic()
                            + "', so the transaction stays open and is checked again: if applications share this producer group, give each its own");
        }
    }

    /** The sender may answer checks on a second connection, but needs room for half messages on its first. */
    private void noteEnded(EndTransactionRequestHeader header, HalfRecord half, Reply reply) {
        reply.account().noteEndedTransaction();
        if (header.fromTransactionCheck()) {
            SourceRecord record = half.record();
            producers
                    .senders()
                    .find(
                            record.bornSocket(),
                            record.queueOffset(),
                            half.producerGroup(),
                            record.addressedTopic())
                    .ifPresent(TransactionSender::noteEndedTransaction);
        }
    }

    private static RequestRefused refused(String remark) {
        return new RequestRefused(ResponseCode.SYSTEM_ERROR, remark);
    }

    private void commit(
            EndTransactionRequestHeader header, HalfRecord half, Reply reply, boolean isStaged) {
        Copy copy =
                half.committed()
                        .orElseThrow(() -> refused("the half message names no topic to go to"));
        AppendReceipt receipt = new AppendReceipt();
        HalfState state =
                ending.copy(
                        header.tranStateTableOffset(),
                        copy,
                        HalfState.COMMITTED,
                        isStaged,
                        receipt);
        if (state == HalfState.OPEN) {
            if (!receipt.isStored() && ending.isOrphan(half)) {
                ending.rollBack(header.tranStateTableOffset());
                throw new RequestRefused(ResponseCode.TOPIC_NOT_EXIST, receipt.detail());
            }
            if (!receipt.isStored()) {
                halves.forgetChecks(header.tranStateTableOffset());
                throw RequestRefused.unavailable(receipt.detail());
            }
            stats.committed(copy.topic(), receipt.recordBytes(), half.ageMillis(store));
        }
        answer(header, half, reply, state, HalfState.COMMITTED, isStaged);
    }

    /**
     * @param known the state before this request, as far as the table has it
     * @param wanted the state that it asks for
     */
    private void answer(
            EndTransactionRequestHeader header,
            HalfRecord half,
            Reply reply,
            HalfState known,
            HalfState wanted,
            boolean isStaged) {
        HalfState before = known == HalfState.ENDED ? reader.howEnded(half) : known;
        if (before == HalfState.OPEN || before == wanted || before == HalfState.ENDED) {
            if (wanted == HalfState.ROLLED_BACK && reply.isWanted()) {
                answerRollback(
                        opRecords.recordRollback(header.tranStateTableOffset(), isStaged), reply);
            } else {
                ackPolicy.acknowledge(halves.copiesTo(), true, reply, AckPolicy.Answers.PLAIN);
            }
            return;
        }
        switch (before) {
            case ENDING ->
                    refuse(
                            header,
                            reply,
                            ResponseCode.SYSTEM_BUSY,
                            "the transaction is being ended by another request, try again");
            case UNKNOWN ->
                    refuse(
                            header,
                            reply,
                            Reason.NO_HALF_MESSAGE.refusal(
                                    "offset '" + header.tranStateTableOffset() + "' is not known"));
            case MOVED ->
                    refuse(
                            header,
                            reply,
                            ResponseCode.ILLEGAL_OPERATION,
                            "the half message was moved because it was open for long: the broker asks"
                                    + " for the decision again");
            default ->
                    refuse(
                            header,
                            reply,
                            ResponseCode.ILLEGAL_OPERATION,
                            "the transaction has already ended otherwise: " + before);
        }
    }

    private void answerRollback(AppendReceipt op, Reply reply) {
        if (op.isStored()) {
            ackPolicy.acknowledge(op.endOffset(), true, reply, AckPolicy.Answers.PLAIN);
        } else {
            reply.send(
                    AckPolicy.Answers.PLAIN.inDoubt(
                            ResponseCode.SERVICE_NOT_AVAILABLE, op.detail()));
        }
    }

    private void refuse(
            EndTransactionRequestHeader header, Reply reply, int responseCode, String remark) {
        refuse(header, reply, new RequestRefused(responseCode, remark));
    }

    private void refuse(EndTransactionRequestHeader header, Reply reply, RequestRefused refusal) {
        // most clients don't read the answer
        refusals.warn(
                log,
                "end of a transaction refused group={} msgId={} peer={} why={}",
                header.producerGroup(),
                header.msgId(),
                reply.connection().remoteAddress(),
                refusal.getMessage());
        reply.fail(refusal);
    }
}
