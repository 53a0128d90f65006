package io.apogeemq.broker.transaction;

import io.apogeemq.broker.group.ProducerGroups;
import io.apogeemq.broker.group.ProducerMember;
import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.transaction.CheckTransactionStateRequestHeader;
import io.apogeemq.remoting.transport.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Asks a producer how a transaction ended: CHECK_TRANSACTION_STATE (39), which it answers with
 * END_TRANSACTION.
 *
 * <p>Threads: safe for any thread.
 */
final class CheckRequests {
    private final ProducerGroups producers;
    private final String brokerName;

    CheckRequests(ProducerGroups producers, String brokerName) {
        this.producers = producers;
        this.brokerName = brokerName;
    }

    /** Whether a producer of the group is connected and reads fast enough to be asked. */
    boolean hasProducer(HalfRecord half) {
        return !connected(half).isEmpty();
    }

    /** Any user can join a producer group, but only one who may send to the topic sees the message. */
    private List<Connection> connected(HalfRecord half) {
        String topic = half.record().addressedTopic();
        List<Connection> connected = new ArrayList<>();
        for (ProducerMember member : producers.members(half.producerGroup())) {
            if (member.connection().isOpen()
                    && member.connection().isWritable()
                    && member.rights().mayUse(topic, Rights.PUB)) {
                connected.add(member.connection());
            }
        }
        return connected;
    }

    /**
     * Asks one producer of the group, another one with each question about a transaction: a producer may
     * be gone without closing its connection. Returns false if there is none.
     *
     * @param number of this question about this transaction, from 1 on
     */
    boolean send(HalfRecord half, int number) {
        List<Connection> connected = connected(half);
        Optional<Copy> target = Copy.toRealTopic(half.record());
        if (connected.isEmpty() || target.isEmpty()) {
            return false;
        }
        SourceRecord record = half.record();
        byte[] properties =
                target.get()
                        .with(PropertyKeys.TRANSACTION_CHECK_TIMES, Integer.toString(number))
                        .trimmed()
                        .properties();
        var header =
                new CheckTransactionStateRequestHeader(
                        TopicName.TRANSACTION_HALF,
                        record.queueOffset(),
                        record.physicalOffset(),
                        half.uniqueKey(),
                        half.uniqueKey(),
                        record.offsetId(),
                        brokerName);
        connected
                .get((int) ((record.queueOffset() + number) % connected.size()))
                .oneway(
                        RemotingCommand.request(
                                RequestCode.CHECK_TRANSACTION_STATE,
                                header,
                                record.encodedAsIn(
                                        target.get().topic(), target.get().queueId(), properties)));
        return true;
    }
}
