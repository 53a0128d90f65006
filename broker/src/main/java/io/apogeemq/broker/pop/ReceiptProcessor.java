package io.apogeemq.broker.pop;

import io.apogeemq.broker.broadcast.BroadcastFeature;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.history.DeliveryNotes;
import io.apogeemq.broker.history.Note;
import io.apogeemq.broker.pop.Receipts.Validity;
import io.apogeemq.broker.pull.Reads;
import io.apogeemq.broker.topic.LightTopics;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.lite.LiteReceiptHeader;
import io.apogeemq.remoting.protocol.pop.AckMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.BatchAckBody;
import io.apogeemq.remoting.protocol.pop.ChangeInvisibleTimeRequestHeader;
import io.apogeemq.remoting.protocol.pop.ChangeInvisibleTimeResponseHeader;
import io.apogeemq.remoting.protocol.pop.FurtherAcks;
import io.apogeemq.remoting.protocol.pop.Receipt;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageReads;
import io.apogeemq.store.read.EntryFilter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Executor;

/**
 * Handles ACK_MESSAGE (200051), BATCH_ACK_MESSAGE (200151) and CHANGE_MESSAGE_INVISIBLETIME (200053). A receipt
 * reaches only leases of the group and topic in the request, and only those of the pop that it came from.
 *
 * <p>Threads: the io thread. Hot: writes nothing for a group without an order. {@link ReceiptAnswers} answers the others.
 * A cold-read thread takes over if a lease must be fetched from the disk.
 */
final class ReceiptProcessor {
    /** Bits of one batch: each costs a lookup. */
    private static final int MAX_BATCH = 65_536;

    private final PopTopics popped;
    private final BroadcastFeature broadcasts;
    private final LightTopics topics;
    private final ChannelLeases channels; // null on a slave, which takes no receipts
    private final ReceiptAnswers answers; // the same
    private final MessageReads store;
    private final Clock clock;
    private final Executor coldRead;
    private final BrokerStats stats;
    private final DeliveryNotes notes;

    ReceiptProcessor(
            Core core,
            PopTopics popped,
            ChannelLeases channels,
            ReceiptAnswers answers,
            BroadcastFeature broadcasts) {
        this.answers = answers;
        this.broadcasts = broadcasts;
        this.channels = channels;
        this.popped = popped;
        this.coldRead = core.host().coldRead();
        this.topics = core.topics().light();
        this.store = core.host().store();
        this.clock = core.host().clock();
        this.stats = core.stats().counters();
        this.notes = core.notes();
    }

    void acknowledge(RemotingCommand request, Reply reply) {
        var header = AckMessageRequestHeader.read(request.fields(), groupOf(request, reply));
        acknowledge(
                header,
                LiteReceiptHeader.liteTopicIn(request.fields()),
                request.fields().longOr(FurtherAcks.ASKED, 0),
                request.fields().booleanOr(FurtherAcks.REMEMBERED, false),
                reply,
                false);
    }

    private void acknowledge(
            AckMessageRequestHeader header,
            String channel,
            long further,
            boolean isRemembered,
            Reply reply,
            boolean mayBlock) {
        Receipt receipt = parse(header.extraInfo());
        String topic = TopicMark.poppedTopic(header.consumerGroup(), header.topic());

        PopQueue queue =
                channel.isEmpty()
                        ? queueOrNull(
                                header.consumerGroup(), topic, receipt.mark(), header.queueId())
                        : channels.findOrNull(header.consumerGroup(), topic, channel);
        Validity validity =
                queue == null
                        ? Validity.STALE
                        : acknowledge(queue, header.offset(), receipt.popTime(), mayBlock);
        if (validity == Validity.SHELVED) {
            awaitShelf(
                    reply,
                    mayBlock,
                    () -> acknowledge(header, channel, further, isRemembered, reply, true));
            return;
        }
        if (validity == Validity.VALID) {
            note(Note.Kind.ACKNOWLEDGED, queue, header.offset(), reply, 0);
        } else if (!channel.isEmpty()) {
            String stored = requireInChannel(topic, channel, header.offset());
            if (header.offset() >= channels.committed(header.consumerGroup(), topic, channel)
                            && validity != Validity.DONE
                    || receipt.visibleAt() <= clock.millis()) {
                reply.fail(
                        header.reportExpired()
                                ? ResponseCode.RECEIPT_EXPIRED
                                : ResponseCode.SUCCESS,
                        expired(header.offset(), stored));
                return;
            }
        } else {
            String stored = receipt.mark().storedTopic(header.consumerGroup(), topic);
            requireMessage(stored, header.queueId(), header.offset());
            // Without a queue, after a restart, the offset tells whether it is a repeat.
            boolean isDone =
                    queue == null
                            ? header.offset()
                                    < popped.offsets()
                                            .committed(
                                                    header.consumerGroup(),
                                                    stored,
                                                    header.queueId())
                            : validity == Validity.DONE;
            if (!isDone || receipt.visibleAt() <= clock.millis()) {
                reply.fail(
                        header.reportExpired()
                                ? ResponseCode.RECEIPT_EXPIRED
                                : ResponseCode.SUCCESS,
                        expired(header.offset(), stored));
                return;
            }
        }
        long done = queue == null ? 0 : acknowledgeFurther(queue, receipt, further, reply);
        stats.acknowledged(header.consumerGroup(), topic, 1 + Long.bitCount(done));
        CommandHeader fields =
                done == 0 ? CommandHeader.EMPTY : out -> out.put(FurtherAcks.DONE, done);
        if (!isOrdered(queue, receipt.isOrderly())) {
            reply.succeed(fields);
        } else if (validity != Validity.VALID && done == 0) {
            answers.acknowledgedAgain(reply);
        } else if (receipt.isOrderly()
                && answers.needsNoRecord(queue.owner(), isRemembered, reply.connection())
                && queue.receipts().hasOutOf(receipt.popTime())) {
            reply.succeed(fields);
        } else {
            answers.acknowledged(List.of(queue), reply, fields);
        }
    }

    /** The receipts of a group that is ordered by key are those of a plain pop. */
    private static boolean isOrdered(PopQueue queueOrNull, boolean isOrderly) {
        return isOrderly
                || (queueOrNull != null
                        && (queueOrNull.ledger().isByKey()
                                || queueOrNull.owner().lastOrder() == Order.KEY));
    }

    /** Returns the bits of the leases that it has ended. */
    private long acknowledgeFurther(PopQueue queue, Receipt receipt, long bits, Reply reply) {
        long done = 0;
        for (long rest = bits; rest != 0; rest &= rest - 1) {
            long offset = receipt.startOffset() + Long.numberOfTrailingZeros(rest);
            if (queue.receipts().acknowledge(offset, receipt.popTime()) == Validity.VALID) {
                note(Note.Kind.ACKNOWLEDGED, queue, offset, reply, 0);
                done |= Long.lowestOneBit(rest);
            }
        }
        return done;
    }

    private Validity acknowledge(PopQueue queue, long offset, long popTime, boolean mayBlock) {
        Validity validity = queue.receipts().acknowledge(offset, popTime);
        while (validity == Validity.SHELVED && popped.shelver().fetch(queue, offset, mayBlock)) {
            validity = queue.receipts().acknowledge(offset, popTime);
        }
        return validity;
    }

    private void awaitShelf(Reply reply, boolean mayBlock, Runnable again) {
        if (mayBlock) {
            throw RequestRefused.busy(
                    "the other replicas have not confirmed this broker's log yet, try again later");
        }
        Reads.continueOn(coldRead, reply, "of a lease", again);
    }

    /** Everything is checked before anything is acknowledged. */
    void acknowledgeAll(RemotingCommand request, Reply reply) {
        List<BatchAckBody.Acks> batch = BatchAckBody.fromJson(request.bodyBytes()).acks();
        List<BitSet> bits = batch.stream().map(BatchAckBody.Acks::bitSet).toList();
        long count = bits.stream().mapToLong(BitSet::cardinality).sum();
        if (count == 0) {
            throw new RequestRefused(ResponseCode.NO_MESSAGE, "the batch acknowledges no message");
        }
        if (count > MAX_BATCH) {
            throw RequestRefused.invalid(
                    "the batch acknowledges " + count + " messages; the limit is " + MAX_BATCH);
        }
        acknowledgeAll(batch, bits, 0, reply, false);
    }

    private void acknowledgeAll(
            List<BatchAckBody.Acks> batch,
            List<BitSet> bits,
            int from,
            Reply reply,
            boolean mayBlock) {
        for (int i = from; i < batch.size(); i++) {
            BatchAckBody.Acks acks = batch.get(i);
            String topic = TopicMark.poppedTopic(acks.consumerGroup(), acks.topic());
            PopQueue queue = queueOrNull(acks);
            BitSet set = bits.get(i);
            for (int bit = set.nextSetBit(0);
                    queue != null && bit >= 0;
                    bit = set.nextSetBit(bit + 1)) {
                long offset = acks.startOffset() + bit;
                // A batch may need more pages than an io thread has time for.
                Validity validity =
                        mayBlock
                                ? acknowledge(queue, offset, acks.popTime(), true)
                                : queue.receipts().acknowledge(offset, acks.popTime());
                if (validity == Validity.SHELVED) {
                    int rest = i;
                    awaitShelf(
                            reply, mayBlock, () -> acknowledgeAll(batch, bits, rest, reply, true));
                    return;
                }
                if (validity == Validity.VALID) {
                    note(Note.Kind.ACKNOWLEDGED, queue, offset, reply, 0);
                }
            }
            stats.acknowledged(acks.consumerGroup(), topic, set.cardinality());
        }
        List<PopQueue> ordered = new ArrayList<>();
        for (BatchAckBody.Acks acks : batch) {
            PopQueue queue = queueOrNull(acks);
            if (queue != null && isOrdered(queue, acks.reviveQid() == Receipt.ORDERLY)) {
                ordered.add(queue);
            }
        }
        if (ordered.isEmpty()) {
            reply.succeed();
        } else {
            answers.acknowledged(ordered, reply, CommandHeader.EMPTY);
        }
    }

    private PopQueue queueOrNull(BatchAckBody.Acks acks) {
        String topic = TopicMark.poppedTopic(acks.consumerGroup(), acks.topic());
        return queueOrNull(acks.consumerGroup(), topic, acks.mark(), acks.queueId());
    }

    void change(RemotingCommand request, Reply reply) {
        var header =
                ChangeInvisibleTimeRequestHeader.read(request.fields(), groupOf(request, reply));
        PopGate.requireInvisibleTime(header.invisibleTime(), 0);
        String channel = LiteReceiptHeader.liteTopicIn(request.fields());
        boolean isGivenBack =
                header.giveBack()
                        || (!channel.isEmpty() && LiteReceiptHeader.suspendIn(request.fields()));
        change(
                header,
                channel,
                isGivenBack,
                request.fields().longOr(FurtherAcks.ASKED, 0),
                reply,
                false);
    }

    private void change(
            ChangeInvisibleTimeRequestHeader header,
            String channel,
            boolean isGivenBack,
            long further,
            Reply reply,
            boolean mayBlock) {
        Receipt receipt = parse(header.extraInfo());
        String topic = TopicMark.poppedTopic(header.consumerGroup(), header.topic());

        PopQueue queue =
                channel.isEmpty()
                        ? queueOrNull(
                                header.consumerGroup(), topic, receipt.mark(), header.queueId())
                        : channels.findOrNull(header.consumerGroup(), topic, channel);
        long now = clock.millis();
        long deadline = now + header.invisibleTime();
        OptionalLong popTime =
                queue == null
                        ? OptionalLong.empty()
                        : queue.receipts()
                                .change(
                                        header.offset(),
                                        receipt.popTime(),
                                        now,
                                        deadline,
                                        isGivenBack);
        if (popTime.isEmpty()
                && queue != null
                && queue.receipts().mayHold(header.offset(), receipt.popTime())) {
            if (popped.shelver().fetch(queue, header.offset(), mayBlock)) {
                change(header, channel, isGivenBack, further, reply, mayBlock);
            } else {
                awaitShelf(
                        reply,
                        mayBlock,
                        () -> change(header, channel, isGivenBack, further, reply, true));
            }
            return;
        }
        if (popTime.isEmpty() && !channel.isEmpty()) {
            throw new RequestRefused(
                    ResponseCode.RECEIPT_EXPIRED,
                    expired(header.offset(), requireInChannel(topic, channel, header.offset())));
        }
        if (popTime.isEmpty()) {
            String stored = receipt.mark().storedTopic(header.consumerGroup(), topic);
            requireMessage(stored, header.queueId(), header.offset());
            throw new RequestRefused(
                    ResponseCode.RECEIPT_EXPIRED, expired(header.offset(), stored));
        }
        note(
                isGivenBack ? Note.Kind.GIVEN_BACK : Note.Kind.PUT_OFF,
                queue,
                header.offset(),
                reply,
                deadline);
        acknowledgeFurther(queue, receipt, further, reply);
        var changed =
                new ChangeInvisibleTimeResponseHeader(
                        popTime.getAsLong(), deadline - popTime.getAsLong(), receipt.reviveQid());
        if (isOrdered(queue, receipt.isOrderly())) {
            answers.changed(queue, reply, changed);
        } else {
            reply.succeed(changed);
        }
    }

    private void note(Note.Kind kind, PopQueue queue, long offset, Reply client, long dueMillis) {
        notes.add(
                kind,
                queue.owner().group(),
                queue.topic(),
                queue.queueId(),
                offset,
                offset + 1,
                client,
                EntryFilter.ALL,
                dueMillis);
    }

    private String groupOf(RemotingCommand request, Reply reply) {
        return broadcasts.groupOf(request.fields(), "consumerGroup", reply);
    }

    private static Receipt parse(String text) {
        try {
            return Receipt.parse(text);
        } catch (MqException e) {
            throw RequestRefused.invalid(e.getMessage());
        }
    }

    private PopQueue queueOrNull(String group, String topic, TopicMark mark, int queueId) {
        PopTopic found = popped.findOrNull(group, topic);
        return found == null ? null : found.queueOrNull(mark, queueId);
    }

    /** The codes are RocketMQ's. */
    private void requireMessage(String topic, int queueId, long offset) {
        TopicConfig config = requireTopic(topic);
        if (queueId < 0 || queueId >= config.readQueueNums()) {
            throw new RequestRefused(
                    ResponseCode.MESSAGE_ILLEGAL,
                    "queueId["
                            + queueId
                            + "] is illegal, topic:["
                            + topic
                            + "] topicConfig.readQueueNums:["
                            + config.readQueueNums()
                            + "]");
        }
        long begin = store.minOffset(topic, queueId);
        long end = store.maxOffset(topic, queueId);
        if (offset < begin || offset >= end) {
            throw new RequestRefused(
                    ResponseCode.NO_MESSAGE,
                    "offset is illegal, key:"
                            + topic
                            + "@"
                            + queueId
                            + ", commit:"
                            + offset
                            + ", store:"
                            + begin
                            + "~"
                            + end);
        }
    }

    private TopicConfig requireTopic(String topic) {
        return topics.find(topic)
                .orElseThrow(
                        () ->
                                new RequestRefused(
                                        ResponseCode.TOPIC_NOT_EXIST,
                                        "topic[" + topic + "] not exist, apply first please! "));
    }

    /** Returns the name of its light queue. */
    private String requireInChannel(String topic, String channel, long offset) {
        requireTopic(topic);
        LightQueueName.channelProblem(channel)
                .ifPresent(
                        problem -> {
                            throw RequestRefused.invalid(problem);
                        });
        String queue = LightQueueName.ofChannel(topic, channel);
        if (offset < 0 || offset >= store.maxOffset(queue, 0)) {
            throw new RequestRefused(
                    ResponseCode.NO_MESSAGE,
                    "lite topic '" + channel + "' has no message " + offset);
        }
        return queue;
    }

    private static String expired(long offset, String topic) {
        return "the receipt no longer holds message "
                + offset
                + " of '"
                + topic
                + "': it was acknowledged before, or comes again; if processing takes longer, raise the invisible time";
    }
}
