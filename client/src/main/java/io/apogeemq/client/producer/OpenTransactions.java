package io.apogeemq.client.producer;

import io.apogeemq.client.compress.BodyCodec;
import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.QueueCalls;
import io.apogeemq.client.connection.Registration;
import io.apogeemq.client.connection.TransactionMember;
import io.apogeemq.client.trace.TraceRecord;
import io.apogeemq.common.concurrent.BoundedExecutor;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.transaction.CheckTransactionStateRequestHeader;
import io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader;
import io.apogeemq.remoting.transport.Connection;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the transactions of a producer group at the brokers: after the local transaction, or when a
 * broker asks.
 *
 * <p>An end is sent once and never repeated, because Apache's brokers deliver the message again for
 * each commit. A broker that missed it asks later.
 *
 * <p>Threads: safe for any thread. Owns the thread {@code transaction-check-<group>-0}.
 */
final class OpenTransactions implements TransactionMember {
    private static final Logger log = LoggerFactory.getLogger(OpenTransactions.class);
    private static final String WHAT = "end of a transaction";
    private static final int MAX_QUESTIONS = 2000; // beyond these limits brokers have to ask again
    private static final long MAX_QUESTION_BYTES = 64L << 20;
    private static final Duration BROKER_SEARCH = Duration.ofSeconds(10);

    private final ClientConnections connections;
    private final String group;
    private final TransactionChecker checker;
    private final Consumer<TraceRecord> trace;
    private final BoundedExecutor checks;
    private final InFlightBudget asked = new InFlightBudget(MAX_QUESTIONS, MAX_QUESTION_BYTES);

    /** Ids of the messages whose end is being decided here. */
    private final Set<String> undecided = ConcurrentHashMap.newKeySet();

    private final Registration questions;
    private final Registration brokerSearch;

    /**
     * @param trace records what was decided, if wanted
     */
    OpenTransactions(
            ClientConnections connections,
            String group,
            TransactionChecker checker,
            Consumer<TraceRecord> trace) {
        this.connections = connections;
        this.group = group;
        this.checker = checker;
        this.trace = trace;
        this.checks = new BoundedExecutor("transaction-check-" + group, 1, MAX_QUESTIONS);
        this.questions = connections.registerTransactions(group, this);
        // Only known brokers get heartbeats and can ask. Those with half messages have this topic.
        this.brokerSearch =
                connections
                        .timer()
                        .every(
                                Duration.ZERO,
                                BROKER_SEARCH,
                                () -> connections.routes().route(TopicName.TRANSACTION_HALF));
    }

    /** Runs the local transaction and tells the broker its result. */
    <E extends Exception> TransactionReceipt run(
            Message message, SendReceipt half, LocalTransaction<E> transaction) throws E {
        undecided.add(half.messageId());
        try {
            TransactionState result =
                    Objects.requireNonNull(
                            transaction.run(half.messageId()), "result of the local transaction");
            MessageId stored = MessageId.parse(half.offsetMessageId());
            trace(
                    message.topic(),
                    message.properties(),
                    half.messageId(),
                    new InetSocketAddress(stored.address(), stored.port()),
                    result,
                    false);
            return new TransactionReceipt(half.messageId(), end(half, result));
        } finally {
            undecided.remove(half.messageId());
        }
    }

    /**
     * Returns what the broker has confirmed. Never throws, because the local transaction is over and
     * must not be repeated.
     */
    TransactionState end(SendReceipt half, TransactionState result) {
        if (result == TransactionState.UNKNOWN) {
            return result; // brokers ignore it, and ask
        }
        String topic = half.queue().topic();
        try {
            String address =
                    connections
                            .routes()
                            .cachedForSending(topic)
                            .flatMap(route -> route.masterAddress(half.queue().brokerName()))
                            .orElseThrow(() -> QueueCalls.noAddress(half.queue()));
            RemotingCommand request =
                    request(
                            topic,
                            half.queueOffset(),
                            MessageId.parse(half.offsetMessageId()).physicalOffset(),
                            result,
                            false,
                            half.messageId(),
                            half.messageId());
            Duration timeout = connections.requestTimeout();
            Producer.await(
                    confirmed(address, connections.call(address, request, timeout)), WHAT, timeout);
            return result;
        } catch (RuntimeException e) {
            reportUnconfirmed(topic, half.messageId(), result, e);
            return TransactionState.UNKNOWN;
        }
    }

    /**
     * Ignores repeated questions while the answer is on its way: a second commit can be a second
     * delivery.
     */
    @Override
    public void onCheck(
            CheckTransactionStateRequestHeader question, MessageExt half, Connection broker) {
        if (!undecided.add(half.msgId())) {
            return;
        }
        int bytes = half.storedBytes();
        if (!asked.tryTake(bytes)) {
            undecided.remove(half.msgId());
            return;
        }
        Runnable done =
                () -> {
                    asked.release(bytes);
                    undecided.remove(half.msgId());
                };
        if (!checks.tryExecute(() -> answer(question, half, broker, done))) { // closed
            done.run();
        }
    }

    /** Leaves brokers' questions to other members of the group. */
    void close() {
        brokerSearch.close();
        questions.close();
        checks.close();
    }

    private void answer(
            CheckTransactionStateRequestHeader question,
            MessageExt half,
            Connection broker,
            Runnable done) {
        TransactionState result = check(half);
        trace(half.topic(), half.properties(), half.msgId(), half.storeHost(), result, true);
        if (result == TransactionState.UNKNOWN) {
            done.run();
            return;
        }
        RemotingCommand request =
                request(
                        half.topic(),
                        question.tranStateTableOffset(),
                        question.commitLogOffset(),
                        result,
                        true,
                        half.msgId(),
                        question.transactionId());
        confirmed(broker.remoteAddress().toString(), connections.call(broker, request))
                .whenComplete(
                        (nothing, failure) -> {
                            done.run();
                            if (failure != null) {
                                reportUnconfirmed(half.topic(), half.msgId(), result, failure);
                            }
                        });
    }

    private void trace(
            String topic,
            MessageProperties properties,
            String messageId,
            InetSocketAddress broker,
            TransactionState result,
            boolean isAsked) {
        trace.accept(
                new TraceRecord.TransactionEnded(
                        connections.clock().millis(),
                        "",
                        group,
                        topic,
                        messageId,
                        properties.getOr(PropertyKeys.TAGS, ""),
                        properties.getOr(PropertyKeys.KEYS, ""),
                        broker.getAddress().getHostAddress() + ':' + broker.getPort(),
                        TraceRecord.Kind.COMMIT,
                        messageId,
                        result.traceName(),
                        isAsked));
    }

    private TransactionState check(MessageExt half) {
        try {
            return Objects.requireNonNull(checker.check(plain(half)), "result of the checker");
        } catch (Throwable failure) { // the boundary to the application's code
            log.warn(
                    "checker failed, the broker will ask again group={} topic={} messageId={}",
                    group,
                    half.topic(),
                    half.msgId(),
                    failure);
            return TransactionState.UNKNOWN;
        }
    }

    private static MessageExt plain(MessageExt half) {
        return half.isCompressed()
                ? half.withPlainBody(
                        BodyCodec.plainBody(
                                half.sysFlag(), half.body(), BodyCodec.DEFAULT_MAX_BYTES))
                : half;
    }

    private RemotingCommand request(
            String topic,
            long halfQueueOffset,
            long halfPhysicalOffset,
            TransactionState result,
            boolean isAsked,
            String messageId,
            String transactionId) {
        return RemotingCommand.request(
                RequestCode.END_TRANSACTION,
                new EndTransactionRequestHeader(
                        topic,
                        group,
                        halfQueueOffset,
                        halfPhysicalOffset,
                        result == TransactionState.COMMIT
                                ? EndTransactionRequestHeader.COMMIT
                                : EndTransactionRequestHeader.ROLLBACK,
                        isAsked,
                        messageId,
                        transactionId));
    }

    private static CompletableFuture<Void> confirmed(
            String address, CompletableFuture<RemotingCommand> answer) {
        return answer.thenAccept(response -> QueueCalls.requireSuccess(WHAT, address, response));
    }

    private void reportUnconfirmed(
            String topic, String messageId, TransactionState result, Throwable reason) {
        log.warn(
                "end of a transaction is not confirmed, the broker will ask for it group={} topic={}"
                        + " messageId={} result={} reason={}",
                group,
                topic,
                messageId,
                result,
                reason.getMessage());
    }
}
