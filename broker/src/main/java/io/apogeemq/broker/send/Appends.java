package io.apogeemq.broker.send;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.counters.MessageType;
import io.apogeemq.broker.flow.DiskRefusals;
import io.apogeemq.broker.group.ProducerGroups;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.send.SendHints;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.BatchAppendRequest;
import io.apogeemq.store.append.BatchOutcome;
import io.apogeemq.store.append.RefusalReason;
import java.net.InetSocketAddress;

/**
 * The fourth step of a send: appends its new messages to the log, and counts them.
 *
 * <p>An io thread only stages them. It publishes once per read of a connection, before their answers
 * are sent (see {@code FeatureHost}): one write and wake-up per message would cost more than storing it.
 *
 * <p>Threads: safe for any thread. Errors: {@link RequestRefused} if the store takes nothing.
 */
final class Appends {
    private final MessageStore store;
    private final TopicConfigs topics;
    private final BrokerStats stats;
    private final ProducerGroups producers;
    private final OpenTransactions transactions;
    private final DiskRefusals disk;

    Appends(Core core, OpenTransactions transactions, DiskRefusals disk) {
        this.disk = disk;
        this.store = core.host().store();
        this.topics = core.topics().configs();
        this.stats = core.stats().counters();
        this.producers = core.groups().producers();
        this.transactions = transactions;
    }

    void append(Send send) {
        if (send.batch == null) {
            if (send.firstCopy == null) {
                appendOne(send);
            }
        } else if (send.sorted == null) {
            appendBatch(send, send.batch);
        } else if (send.sorted.newMessages().hasRemaining()) {
            appendBatch(send, send.batch.withEncoded(send.sorted.newMessages()));
        }
    }

    /** A repeat needs none, since it is stored already. */
    private void requireRoom(Send send) {
        disk.requireRoom(send.topic.topicName(), send.request, send.reply);
    }

    private void appendOne(Send send) {
        requireRoom(send);
        AppendReceipt receipt = send.receipt;
        if (send.staging != null) {
            send.staging.run();
            if (send.thread != Send.On.IO) {
                store.publish();
            }
        } else if (send.thread == Send.On.IO) {
            store.stage(send.message, receipt);
        } else {
            store.append(send.message, receipt);
        }
        requireStored(receipt);
        boolean isHalf = send.waits == Send.Waits.FOR_COMMIT;
        if (isHalf) {
            noteSender(send);
            transactions.add(receipt.queueOffset(), send.reply.account());
        }
        send.claim.stored(receipt);
        if (isHalf) {
            stats.sent(TopicName.TRANSACTION_HALF, MessageType.TRANSACTION, receipt.recordBytes());
        } else {
            count(
                    send.topic.topicName(),
                    send.waits == Send.Waits.FOR_TIME,
                    send.properties,
                    receipt.recordBytes());
        }
    }

    private void noteSender(Send send) {
        Connection connection = send.reply.connection();
        HeaderFields fields = send.request.fields();
        InetSocketAddress bornHost = Forwarded.sender(fields, connection.remoteAddress());
        String group = send.properties.transactionGroup();
        String topic = send.topic.topicName();
        if (!producers.senders().knows(bornHost, connection, group, topic)) {
            String clientId =
                    producers
                            .clientIdOf(connection)
                            .orElse(fields.stringOr(SendHints.SENDER_ID, ""));
            producers
                    .senders()
                    .note(
                            bornHost,
                            send.receipt.queueOffset(),
                            connection,
                            send.reply.rights(),
                            clientId,
                            group,
                            topic);
        }
    }

    private void count(String topic, boolean isDelayed, PropertyRewrite properties, int bytes) {

        stats.sent(topic, isDelayed ? MessageType.DELAY : properties.type(), bytes);
        if (TopicName.isDeadLetter(topic)) { // from a consumer, which may name any origin
            String origin = properties.originTopic();
            String group = topic.substring(TopicName.DEAD_LETTER_PREFIX.length());
            String consumed = topics.find(origin).isPresent() ? origin : topic;
            stats.gaveUp(group, consumed);
            stats.passedOn(group, consumed);
        }
    }

    private void appendBatch(Send send, BatchAppendRequest batch) {
        requireRoom(send);
        BatchOutcome outcome =
                send.thread == Send.On.IO ? store.stageBatch(batch) : store.appendBatch(batch);
        if (outcome instanceof BatchOutcome.Refused refusal) {
            throw refused(refusal.reason(), refusal.detail());
        }
        send.appended = (BatchOutcome.Appended) outcome;
        send.claim.stored(send.appended);
        stats.sent(batch.topic(), send.appended.physicalOffsets(), send.appended.endOffset());
    }

    AppendReceipt appendPacked(Send send, int messages) {
        requireRoom(send);
        BatchAppendRequest batch = send.batch;
        int sysFlag = batch.sysFlag() & ~SysFlag.IN_PACKED_TOPIC;
        AppendRequest record =
                send.asRecord(
                        batch.topic(), send.queueId, sysFlag, batch.storeHost(), batch.encoded());
        store.stagePacked(record, messages, send.receipt);
        requireStored(send.receipt);
        if (send.thread != Send.On.IO) {
            store.publish();
        }
        stats.sentPacked(batch.topic(), messages, send.receipt.recordBytes());
        return send.receipt;
    }

    private static void requireStored(AppendReceipt receipt) {
        if (!receipt.isStored()) {
            throw refused(receipt.reason(), receipt.detail());
        }
    }

    private static RequestRefused refused(RefusalReason reason, String detail) {
        int code =
                switch (reason) {
                    case MESSAGE_TOO_LARGE, PROPERTIES_TOO_LARGE, MALFORMED_BATCH, BAD_ADDRESS ->
                            ResponseCode.MESSAGE_ILLEGAL;
                    case TOO_MANY_LIGHT_QUEUES -> ResponseCode.LMQ_QUOTA_EXCEEDED;
                    case DISK_FULL, DISK_SPACE_LOW, NOT_MASTER, FAIL_STOP, CLOSED ->
                            ResponseCode.SERVICE_NOT_AVAILABLE;
                };
        return new RequestRefused(code, detail);
    }
}
