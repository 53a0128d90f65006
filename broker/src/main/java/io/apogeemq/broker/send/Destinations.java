package io.apogeemq.broker.send;

import io.apogeemq.broker.config.TransactionKeys;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.redelivery.PopRetries;
import io.apogeemq.common.budget.Account;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.common.topic.QueueLayout;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.BatchAppendRequest;
import io.apogeemq.store.append.HostAddress;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongToIntFunction;
import java.util.function.Supplier;

/**
 * The second step of a send: decides where its messages are stored.
 *
 * <pre>
 * a batch, or a message that does not wait   the queue that it names, or a random one
 * one with a priority                         the queue of that number, or the last one
 * a half message                             the half topic
 * a message with a delay level               the schedule topic, in the queue of its level
 * a message with a delivery time             the timer topic
 * </pre>
 *
 * A message that waits names its own topic and queue in its properties.
 *
 * <p>Threads: safe for any thread. Errors: {@link RequestRefused}.
 */
final class Destinations {
    private static final int MOST_TIMERS_IN_A_SECOND = 1_000_000;

    private final FeatureHost host;
    private final Supplier<SendConfig> config;
    private final OpenTransactions transactions;
    private final LongToIntFunction timersInSecond;
    private final StartTimes startTimes;
    private final BatchedWaits batchedWaits;
    private final HostAddress storeHost;

    /** @param timersInSecond number of messages that are already due in a second */
    Destinations(
            FeatureHost host,
            Supplier<SendConfig> config,
            OpenTransactions transactions,
            LongToIntFunction timersInSecond,
            StartTimes startTimes) {
        this.startTimes = startTimes;
        this.batchedWaits = new BatchedWaits(startTimes, host.clock());
        this.host = host;
        this.config = config;
        this.transactions = transactions;
        this.timersInSecond = timersInSecond;
        this.storeHost = host.identity().storeHost();
    }

    void choose(Send send) {
        if (!send.isBatch()
                && startTimes.isAhead(send.topic.topicName(), send.properties.startTime())) {
            whyNoTimer(send)
                    .ifPresentOrElse(
                            why -> startTimes.cannotWait(send.topic.topicName(), why),
                            send.properties::waitForStartTime);
        }
        int named = send.namedQueueId;
        int usual =
                named >= 0
                        ? named
                        : ThreadLocalRandom.current().nextInt(send.topic.writeQueueNums());
        send.queueId = send.properties.queueIn(send.topic, usual, send.header.producerGroup());
        if (!send.isBatch()) {
            send.message = single(send);

        } else {
            send.batch = batch(send);
        }
    }

    /** All that would refuse this message if it had a delivery time. */
    private Optional<String> whyNoTimer(Send send) {
        PropertyRewrite properties = send.properties;
        long due = properties.startTime();
        if (due == StartTimes.MALFORMED) {
            return Optional.of("its value is no time in milliseconds since 1970");
        }
        if (properties.opensTransaction(send.header.producerGroup())) {
            return Optional.of("it is in a transaction");
        }
        if (properties.hasAddress()) {
            return Optional.of("it is for a light queue or lite topic");
        }
        if (due - host.clock().millis() > config.get().longestDelay().toMillis()) {
            return Optional.of(
                    "its time is further ahead than timerMaxDelaySec="
                            + config.get().longestDelay().toSeconds());
        }
        if (!properties.hasRoomForDelivery(send.topic.topicName())) {
            return Optional.of("its properties have no room for a timer");
        }
        return timersInSecond.applyAsInt(due / 1000) >= MOST_TIMERS_IN_A_SECOND
                ? Optional.of("too many messages are due in its second")
                : Optional.empty();
    }

    private AppendRequest single(Send send) {
        PropertyRewrite properties = send.properties;
        String topic = send.topic.topicName();
        boolean mayBeDelayed = !TopicName.isDeadLetter(topic);
        int level =
                mayBeDelayed && properties.delayLevel() > 0
                        ? properties.limitDelayLevel(config.get().delayLevels())
                        : 0;
        send.dueMillis = mayBeDelayed && level == 0 ? dueMillis(properties) : Send.NOW;
        if (properties.isRecall()) {
            if (send.dueMillis == Send.NOW) {
                throw IllegalMessage.recallTooLate();
            }
            properties.addRecall(topic);
        }
        if (properties.opensTransaction(send.header.producerGroup()) && !TopicName.isRetry(topic)) {
            requireRoomForTransaction(
                    level > 0 || send.dueMillis != Send.NOW, send.reply.account());
            properties.addTransaction(topic, send.queueId);
            return message(send, TopicName.TRANSACTION_HALF, 0, Send.Waits.FOR_COMMIT);
        }
        if (level > 0) {
            properties.addRealQueue(topic, send.queueId);
            return message(send, TopicName.SCHEDULE, level - 1, Send.Waits.FOR_TIME);
        }
        if (send.dueMillis != Send.NOW) {
            properties.addDelivery(send.dueMillis, topic, send.queueId);
            return message(send, TopicName.TIMER_WHEEL, 0, Send.Waits.FOR_TIME);
        }
        Rights rights = send.reply.rights();
        if (PopRetries.mayBeShared(topic, rights)
                && PopRetries.wouldPassForAnothers(topic, properties.originTopic(), rights)) {
            properties.addRealQueue(topic, send.queueId); // like a retry that has waited
        }
        return message(send, topic, send.queueId, Send.Waits.NOT);
    }

    private AppendRequest message(Send send, String storedIn, int queueId, Send.Waits waits) {
        send.waits = waits;
        int sysFlag =
                MessageChecks.sysFlag(
                        send.topic, send.header.sysFlag(), send.properties.isTransactional());
        if (waits != Send.Waits.NOT) {
            sysFlag = SysFlag.ofSingleMessage(sysFlag, QueueLayout.PLAIN);
        }
        return send.asRecord(
                storedIn, queueId, sysFlag, storeHost, send.request.body().nioBuffer());
    }

    private BatchAppendRequest batch(Send send) {
        SendMessageRequestHeader header = send.header;
        if (send.properties.mayWait()) { // of the batch as a whole
            batchedWaits.check(
                    send.topic.topicName(), send.properties.bytes(), 0, send.properties.length());
        }
        return new BatchAppendRequest(
                send.topic.topicName(),
                send.queueId,
                MessageChecks.sysFlag(send.topic, header.sysFlag(), false),
                header.bornTimestamp(),
                send.bornHost(),
                storeHost,
                header.reconsumeTimes(),
                send.request.body().nioBuffer(),
                send.batchRewrite.begin(send.topic.topicName(), batchedWaits));
    }

    /** When a message is to be delivered, or {@link Send#NOW}. */
    private long dueMillis(PropertyRewrite properties) {
        long due = properties.dueMillis();
        if (due == Send.NOW) {
            return Send.NOW;
        }
        long delay = due - host.clock().millis();
        if (delay > config.get().longestDelay().toMillis()) {
            throw IllegalMessage.dueTooLate(delay, config.get().longestDelay());
        }
        if (timersInSecond.applyAsInt(due / 1000) >= MOST_TIMERS_IN_A_SECOND) {
            throw new RequestRefused(
                    ResponseCode.SYSTEM_ERROR,
                    "timer flow control: "
                            + MOST_TIMERS_IN_A_SECOND
                            + " messages are already due in that second, choose another");
        }
        return due;
    }

    private void requireRoomForTransaction(boolean isDelayed, Account payer) {
        if (isDelayed) {
            throw IllegalMessage.delayedTransaction();
        }
        if (host.live().values().bool(TransactionKeys.REJECT_TRANSACTION_MESSAGE)) {
            throw new RequestRefused(
                    ResponseCode.NO_PERMISSION,
                    "the broker["
                            + host.identity().address()
                            + "] sending transaction message is forbidden:"
                            + " rejectTransactionMessage=true");
        }
        if (!transactions.hasRoom(payer)) {
            throw RequestRefused.busy(
                    "[OVERLOAD]system busy: too many transactions are open ('mqadmin"
                            + " transactionList' shows them), try again later");
        }
    }
}
