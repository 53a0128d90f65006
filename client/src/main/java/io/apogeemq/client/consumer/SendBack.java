package io.apogeemq.client.consumer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.QueueCalls;
import io.apogeemq.client.error.ClientClosedException;
import io.apogeemq.client.error.InvalidMessageException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns failed messages to the brokers, which deliver them again later or keep them as dead
 * letters.
 *
 * <p>The broker that stores a message copies it to the group's retry topic (request 36). If it does
 * not, the message itself is sent to the retry topic, possibly at another broker. Only if that fails,
 * too, does the message stay here. After a lost response there may be two copies.
 *
 * <p>Source: wire spec, "Behaviour of the official client", section 4.
 *
 * <p>Threads: safe for any thread. Futures complete on io threads.
 */
final class SendBack {
    private static final int DEAD_LETTER = ConsumeResult.DEAD_LETTER.delayLevel();
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);
    private static final Logger log = LoggerFactory.getLogger(SendBack.class);

    private static final List<String> NOT_COPIED = PropertyKeys.Trait.NOT_RETRIED.names();

    private final ClientConnections connections;
    private final QueueCalls calls;
    private final String group;
    private final RetrySettings settings;
    private final RetryPolicyLookup policy;
    private final ReceivedMessages received;
    private final LogThrottle failures;
    private final Semaphore free = new Semaphore(Integer.MAX_VALUE); // one is taken by each message

    private Producer producer; // guarded by this; null until needed
    private boolean closed; // guarded by this

    SendBack(
            ClientConnections connections,
            String group,
            RetrySettings settings,
            RetryPolicyLookup policy,
            ReceivedMessages received) {
        this.connections = requireNonNull(connections, "connections");
        this.calls = new QueueCalls(connections);
        this.group = requireNonNull(group, "group");
        this.settings = requireNonNull(settings, "settings");
        this.policy = requireNonNull(policy, "policy");
        this.received = requireNonNull(received, "received");
        this.failures = new LogThrottle(LOG_INTERVAL, connections.clock());
    }

    /**
     * Returns a message of the queue, and marks it as finished there when a broker has it.
     *
     * @return false if no broker took it, so that it must be delivered again from here
     */
    CompletableFuture<Boolean> send(HeldQueue queue, MessageExt message, ConsumeResult result) {
        if (!free.tryAcquire()) { // closed
            return CompletableFuture.completedFuture(false);
        }
        return CompletableFuture.completedFuture(message)
                .thenCompose(failed -> copyAtBroker(queue, failed, result))
                .exceptionallyCompose(refusal -> sendCopy(queue, message, result))
                .handle((done, failure) -> settle(queue, message, failure));
    }

    /** Waits for messages under way, then takes no more. */
    void close() {
        try {
            long waitMillis = 2 * connections.requestTimeout().toMillis();
            if (!free.tryAcquire(Integer.MAX_VALUE, waitMillis, TimeUnit.MILLISECONDS)) {
                log.warn(
                        "closed while failed messages were sent back, some may come twice group={}",
                        group);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Optional<Producer> used;
        synchronized (this) {
            closed = true;
            used = Optional.ofNullable(producer);
        }
        used.ifPresent(Producer::close); // io threads may need the lock meanwhile
    }

    private boolean settle(HeldQueue queue, MessageExt message, Throwable failure) {
        try {
            if (failure == null) {
                queue.messages().finish(List.of(message));
                return true;
            }
            failures.warn(
                    log,
                    "failed message can't be sent back, it is delivered again from here group={}"
                            + " queue={} queueOffset={} msgId={} reason={}",
                    group,
                    queue.queue(),
                    message.queueOffset(),
                    message.msgId(),
                    failure.getMessage());
            return false;
        } finally {
            free.release();
        }
    }

    private CompletableFuture<Void> copyAtBroker(
            HeldQueue queue, MessageExt message, ConsumeResult result) {
        if (queue.hasForeignBatches()) { // it would return the whole batch, or read between records
            return CompletableFuture.failedFuture(
                    new InvalidMessageException("it is part of a packed batch"));
        }
        RemotingCommand request =
                RemotingCommand.request(
                        RequestCode.CONSUMER_SEND_MSG_BACK,
                        new ConsumerSendMsgBackRequestHeader(
                                        message.physicalOffset(),
                                        group,
                                        settings.levelFor(result),
                                        message.msgId(),
                                        originalTopic(message),
                                        false,
                                        settings.maxRetries(),
                                        result.delay()
                                                .map(Duration::toMillis)
                                                .orElse(ConsumerSendMsgBackRequestHeader.BY_LEVEL))
                                .because(result.reason()));
        return calls.ask(
                queue.queue(),
                "return of a failed message",
                request,
                answer -> {
                    answer.orRefused();
                    return null;
                });
    }

    /** Brokers apply the group's policy only to what they copy themselves. */
    private CompletableFuture<Void> sendCopy(
            HeldQueue queue, MessageExt stored, ConsumeResult result) {
        return policy.applyTo(result, queue.queue(), stored.reconsumeTimes())
                .thenCompose(timed -> sendCopy(stored, settings.levelFor(timed), result));
    }

    private CompletableFuture<Void> sendCopy(
            MessageExt stored, int delayLevel, ConsumeResult result) {
        MessageExt message = received.plain(stored);
        if (message.isCompressed() || message.isPacked()) {
            return CompletableFuture.failedFuture(
                    new InvalidMessageException("its body can't be decompressed or unpacked"));
        }
        return producer().sendAsync(copy(message, delayLevel, result)).thenAccept(receipt -> {});
    }

    private Message copy(MessageExt message, int delayLevel, ConsumeResult result) {
        int retries = message.reconsumeTimes() + 1;
        boolean isDead = delayLevel == DEAD_LETTER;
        MessageProperties.Builder properties = message.properties().toBuilder();
        NOT_COPIED.forEach(properties::remove);
        properties
                .put(PropertyKeys.RETRY_TOPIC, message.topic())
                .put(PropertyKeys.ORIGIN_MESSAGE_ID, originalId(message))
                .put(PropertyKeys.RECONSUME_TIME, Integer.toString(retries));
        if (isDead
                || settings.maxRetries()
                        != RetrySettings.NO_LIMIT) { // beyond its limit it is a dead letter
            int limit = isDead ? retries - 1 : settings.maxRetries();
            properties.put(PropertyKeys.MAX_RECONSUME_TIMES, Integer.toString(limit));
        }
        if ((isDead || settings.isLast(result, retries - 1))
                && message.properties().textLength() < MessageProperties.MAX_BYTES / 4) {
            properties.put(PropertyKeys.DLQ_REASON, result.reason());
        }
        if (!isDead) {
            int level =
                    delayLevel == RetrySettings.GROWING
                            ? RetrySettings.FIRST_LEVEL + retries - 1
                            : delayLevel;
            properties.put(PropertyKeys.DELAY, Integer.toString(level));
        }
        return Message.builder(GroupName.retryTopic(group))
                .flag(message.flag())
                .body(message.body())
                .build()
                .withProperties(properties.build());
    }

    private static String originalTopic(MessageExt message) {
        return message.properties().getOr(PropertyKeys.RETRY_TOPIC, message.topic());
    }

    private static String originalId(MessageExt message) {
        return message.property(PropertyKeys.ORIGIN_MESSAGE_ID).orElseGet(message::offsetMsgId);
    }

    private synchronized Producer producer() {
        if (closed) {
            throw new ClientClosedException("consumer of group '" + group + "'");
        }
        if (producer == null) {
            producer =
                    Producer.builder()
                            .connections(connections)
                            .group(GroupName.CLIENT_INNER_PRODUCER)
                            .build();
        }
        return producer;
    }
}
