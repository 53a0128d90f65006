package io.apogeemq.broker.salvage;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.broker.state.RecentCut;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.salvage.LogPositionHeader;
import io.apogeemq.remoting.protocol.salvage.MessageKeys;
import io.apogeemq.remoting.protocol.salvage.PageHeader;
import io.apogeemq.remoting.protocol.salvage.SalvageOutcome;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.loss.LostRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Appends the copies of lost messages to the master's log, each once. The tool reads the keys of this log and leaves
 * out what it has. An append searches only the rest, which has come since.
 *
 * <p>Threads: admin. One at a time appends, guarded by {@code lock}.
 */
final class SalvagedCopies {
    private static final int SCAN_BYTES = 16 << 20;
    private static final int MAX_UNSCANNED_BYTES = 256 << 20;

    private final Core core;
    private final MessageStore store;
    private final LostRecords log;
    private final TopicConfigs topics;
    private final Confirmations confirmations;
    private final MessageCopier copier;
    private final ReentrantLock lock = new ReentrantLock();
    private final AppendReceipt receipt = new AppendReceipt(); // guarded by lock
    private String refusal; // of the last message that the store has refused; guarded by lock
    private long watchedCut = -1; // guarded by lock

    SalvagedCopies(Core core, Confirmations confirmations) {
        this.core = core;
        this.store = core.host().store();
        this.log = store.losses().records();
        this.topics = core.topics().configs();
        this.confirmations = confirmations;
        this.copier =
                new MessageCopier(
                        store,
                        core.host().identity().storeHost(),
                        topics::queuesInUse,
                        topics::layout);
    }

    /** Begins at the start of the log if the position is not one of this log. */
    void scan(RemotingCommand request, Reply reply) throws IOException {
        LogPositionHeader known = request.fields().as(LogPositionHeader.class);
        long from = isOurs(known) ? known.offset() : store.replicaLog().firstOffset();
        long end = store.replicaLog().writtenOffset();
        List<UUID> keys = new ArrayList<>();
        long to = readKeys(from, end, SCAN_BYTES, keys::add);
        ByteBuffer body = ByteBuffer.allocate(keys.size() * MessageKeys.BYTES);
        keys.forEach(
                it ->
                        body.putLong(it.getMostSignificantBits())
                                .putLong(it.getLeastSignificantBits()));
        reply.succeed(new PageHeader(from, to, log.crcBefore(to), to >= end, false), body.array());
    }

    private boolean isOurs(LogPositionHeader known) {
        return known.offset() >= store.replicaLog().firstOffset()
                && known.offset() <= store.replicaLog().writtenOffset()
                && log.crcBefore(known.offset()) == known.crc();
    }

    private long readKeys(long from, long to, long enoughBytes, Consumer<UUID> keys)
            throws IOException {
        BiConsumer<RecordScanner, ByteBuffer> reader =
                (scanner, record) ->
                        MessageKeys.unpack(RecordDecoder.decode(record)).stream()
                                .filter(MessageKeys::isDeliverable)
                                .map(MessageKeys::of)
                                .forEach(keys);
        return log.read(LostRecords.LOG, from, to, enoughBytes, reader).end();
    }

    /** Answers when the whole log is confirmed, so also the messages that were left out. */
    void append(RemotingCommand request, Reply reply) throws IOException {
        LogPositionHeader known = request.fields().as(LogPositionHeader.class);
        reply.rights().noteDryRun(known.isDryRun());
        byte[] records = request.bodyBytes();
        List<MessageExt> messages = RecordDecoder.decodeAll(records);
        if (!messages.stream()
                .allMatch(it -> MessageKeys.isDeliverable(it) && it.hasIntactBody())) {
            throw RequestRefused.invalid("only intact messages of applications can be salvaged");
        }
        if (!known.isDryRun()) {
            confirmations.requireReplicas();
        }
        byte[] outcomes;
        String refused;
        lock.lock();
        try {
            long end = store.replicaLog().writtenOffset();
            if (!isOurs(known) || end - known.offset() > MAX_UNSCANNED_BYTES) {
                throw RequestRefused.busy("the master's log has changed, scan it again");
            }
            Set<UUID> missing = messages.stream().map(MessageKeys::of).collect(Collectors.toSet());
            readKeys(known.offset(), end, Long.MAX_VALUE, missing::remove);
            if (!known.isDryRun() && !missing.isEmpty()) {
                watchConsumers(known.partedAt());
            }
            refusal = "";
            // No topic is closed for a move, or deleted, between its check and the append.
            outcomes = core.state().journal().read(() -> copy(messages, records, missing, known));
            refused = refusal;
        } finally {
            store.publish();
            lock.unlock();
        }
        if (known.isDryRun()) {
            reply.succeed(CommandHeader.EMPTY, outcomes);
        } else {
            answerIfConfirmed(reply, outcomes, refused);
        }
    }

    /** A consumer of the lost history may hold an offset that a copy is about to get, and would skip that copy. */
    private void watchConsumers(long partedAt) {
        if (partedAt >= 0 && partedAt != watchedCut) {
            long end = store.offsets().max();
            new RecentCut(store).mark(end);
            core.offsets().truncation().learnOfCut(store, end);
            core.offsets().truncation().inStep().forget();
            watchedCut = partedAt;
        }
    }

    private byte[] copy(
            List<MessageExt> messages, byte[] records, Set<UUID> missing, LogPositionHeader known) {
        if (core.state().journal().isHandingOver()) {
            throw RequestRefused.busy("the other site is taking over");
        }
        byte[] outcomes = new byte[messages.size()];
        int at = 0;
        for (int i = 0; i < outcomes.length; i++) {
            MessageExt message = messages.get(i);
            SourceRecord record = SourceRecord.at(ByteBuffer.wrap(records), at);
            at += record.recordBytes();
            SalvageOutcome outcome =
                    !missing.remove(MessageKeys.of(message)) || waitsHere(message, record)
                            ? SalvageOutcome.KNOWN
                            : obstacle(message, known.partedAt()).orElse(SalvageOutcome.COPIED);
            if (outcome == SalvageOutcome.COPIED && !known.isDryRun()) {
                outcome = stage(message, record);
            }
            outcomes[i] = (byte) outcome.ordinal();
        }
        return outcomes;
    }

    /** Whether this is the delivery of a delayed message from before the logs parted. This master delivers it too. */
    private boolean waitsHere(MessageExt message, SourceRecord record) {
        if (!record.isCopy() || record.sourceOffset() >= store.offsets().max()) {
            return false;
        }
        return SourceRecord.read(
                        store, record.sourceOffset(), it -> RecordDecoder.decode(it.encoded()))
                .filter(it -> MessageKeys.isDeliverable(it) && !TopicName.isSendable(it.topic()))
                .filter(it -> MessageKeys.of(it).equals(MessageKeys.of(message)))
                .isPresent();
    }

    private Optional<SalvageOutcome> obstacle(MessageExt message, long partedAt) {
        Optional<TopicConfig> topic = topics.find(message.addressedTopic());
        if (partedAt >= 0 && store.wasDeletedAfter(message.addressedTopic(), partedAt)) {
            return Optional.of(
                    topic.isEmpty() ? SalvageOutcome.TOPIC_GONE : SalvageOutcome.TOPIC_REPLACED);
        }
        if (topic.isEmpty()) {
            return Optional.of(SalvageOutcome.NO_TOPIC);
        }
        boolean isWritable =
                topic.get().isWritable()
                        && QueuePermission.isWritable(core.host().live().brokerPermission());
        return isWritable ? Optional.empty() : Optional.of(SalvageOutcome.READ_ONLY);
    }

    private SalvageOutcome stage(MessageExt message, SourceRecord record) {
        if (SysFlag.isInnerBatch(record.sysFlag()) && message.isPacked()) {
            refusal = "it is a batch that can't be unpacked";
            return SalvageOutcome.REFUSED;
        }
        String topic = record.topic();
        int queueId =
                TopicName.isSendable(topic)
                        ? topics.queueOfCopy(topic, record.queueId(), record.queueId())
                        : record.queueId();
        Copy plain = Copy.of(record, topic, queueId).without(PropertyKeys.TIMER_CARRIED);
        Copy marked = plain.with(PropertyKeys.SALVAGED_FROM, MessageKeys.origin(message)).trimmed();
        // It names no source: that offset is another record's in this log.
        copier.stageMarked(marked.fits() ? marked : plain, 0, receipt);
        if (receipt.isStored()) {
            return SalvageOutcome.COPIED;
        }
        if (!receipt.reason().isAboutMessage()) {
            throw RequestRefused.unavailable(receipt.detail());
        }
        refusal = receipt.detail();
        return SalvageOutcome.REFUSED;
    }

    /** The remark begins with {@link Reason#TOO_FEW_REPLICAS} if the copies are stored, but slaves lack them. */
    private void answerIfConfirmed(Reply reply, byte[] outcomes, String refused) {
        Confirmations.answer(
                confirmations
                        .confirm()
                        .thenApply(
                                it ->
                                        it.map(Reason.TOO_FEW_REPLICAS.text()::concat)
                                                .or(() -> Optional.of(refused))),
                reply,
                outcomes);
    }
}
