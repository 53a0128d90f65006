package io.apogeemq.client.producer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.Durations;
import io.apogeemq.client.error.ClientClosedException;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.error.InvalidMessageException;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends messages that are delivered if, and only if, a local transaction of the application takes
 * place.
 *
 * <pre>{@code
 * TransactionProducer producer =
 *         TransactionProducer.builder()
 *                 .sending(Producer.builder().nameServers("192.0.2.1:9876").group("payments"))
 *                 .checker(half -> payments.exists(half.msgId()) ? COMMIT : ROLLBACK)
 *                 .build();
 *
 * producer.send(
 *         Message.builder("orders").keys("4711").body("paid").build(),
 *         messageId -> {
 *             payments.insert(messageId, order); // one database transaction
 *             return COMMIT;
 *         });
 * }</pre>
 *
 * <p><b>Steps.</b> The broker stores the message but delivers it to nobody (a half message), the
 * local transaction runs, and the broker is told its result. A broker that does not learn the result
 * asks the {@link TransactionChecker} of any process of the group: by default after 6 seconds, then
 * every 30 seconds, 15 times.
 *
 * <p><b>Promise.</b> If the local transaction has returned {@link TransactionState#COMMIT}, the
 * message is delivered, even if the broker or this process crashes in between; with {@link
 * TransactionState#ROLLBACK} it never is. Consumers may get a message twice, with the same id.
 *
 * <p>Only transactional producers may use the group, all with an equivalent checker.
 *
 * <p>Threads: safe for any thread. Local transactions run on the thread that sends, the checker on a
 * thread of this producer.
 */
public final class TransactionProducer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(TransactionProducer.class);

    private final Producer producer;
    private final Optional<Duration> checkAfter;
    private final Duration closeTimeout;
    private final OpenTransactions open;
    private final InFlightBudget running = new InFlightBudget(Integer.MAX_VALUE, 1);
    private volatile boolean closed; // written by close

    private TransactionProducer(Producer producer, Builder from) {
        this.producer = producer;
        this.checkAfter = from.checkAfter;
        this.closeTimeout = from.closeTimeout;
        this.open =
                new OpenTransactions(
                        producer.connections(),
                        producer.group(),
                        from.checker.orElseThrow(),
                        producer::trace);
    }

    /** Creates a builder; settings for sending and a checker are required. */
    public static Builder builder() {
        return new Builder();
    }

    /** The producer group. */
    public String group() {
        return producer.group();
    }

    /**
     * Sends the message as part of a local transaction.
     *
     * <p>If the local transaction throws, the caller gets the exception, and the checker decides.
     *
     * @throws ClientException if the message was not stored safely; the local transaction has not run
     */
    public <E extends Exception> TransactionReceipt send(
            Message message, LocalTransaction<E> transaction) throws E {
        requireNonNull(message, "message");
        requireNonNull(transaction, "transaction");
        Message prepared = prepare(message);
        running.tryTake(0);
        try {
            if (closed) {
                throw new ClientClosedException(
                        "transactional producer of group '" + group() + "'");
            }
            return open.run(prepared, sendHalf(prepared), transaction);
        } finally {
            running.release(0);
        }
    }

    /**
     * Rejects new transactions, waits for running ones up to {@link Builder#closeTimeout}, and
     * leaves the group. Other members are asked about what is still open.
     *
     * <p>Must not be called by a local transaction, which would wait for itself until the timeout.
     */
    @Override
    public void close() {
        closed = true;
        if (!running.awaitEmpty(closeTimeout.toMillis())) {
            log.warn(
                    "transactional producer closed while local transactions were running, brokers"
                            + " will ask other members for their results group={}",
                    group());
        }
        open.close();
        producer.close();
    }

    private Message prepare(Message message) {
        if (MessageChecks.isDelayed(message.properties())) {
            throw new InvalidMessageException(
                    "message to topic '"
                            + message.topic()
                            + "' has a delay, which brokers don't support for transactions; send it"
                            + " without");
        }
        MessageProperties.Builder properties =
                message.properties().toBuilder()
                        .put(PropertyKeys.TRANSACTION_PREPARED, "true")
                        .put(PropertyKeys.PRODUCER_GROUP, group());
        checkAfter.ifPresent(
                time ->
                        properties.put(
                                PropertyKeys.CHECK_IMMUNITY_TIME_IN_SECONDS,
                                Long.toString(time.toSeconds())));
        return message.withProperties(properties.build());
    }

    private SendReceipt sendHalf(Message prepared) {
        try {
            return producer.send(prepared);
        } catch (SendNotConfirmedException e) {
            open.end(e.receipt(), TransactionState.ROLLBACK);
            throw new SendNotConfirmedException(
                    e.receipt(),
                    e.attempts(),
                    "it was rolled back and the local transaction did not run, so send it again");
        }
    }

    /** Settings of a transactional producer. Threads: confined to its creator. */
    public static final class Builder {
        private Optional<Producer.Builder> sending = Optional.empty();
        private Optional<TransactionChecker> checker = Optional.empty();
        private Optional<Duration> checkAfter = Optional.empty();
        private Duration closeTimeout = Duration.ofSeconds(30);

        private Builder() {}

        /** NameServers, group and all other settings for sending. */
        public Builder sending(Producer.Builder settings) {
            sending = Optional.of(settings);
            return this;
        }

        /** Tells brokers what became of transactions whose end they did not learn. */
        public Builder checker(TransactionChecker answers) {
            checker = Optional.of(answers);
            return this;
        }

        /**
         * How long a local transaction may take before a broker asks the checker, in whole seconds;
         * unless set, the broker's {@code transactionTimeOut}, 6 seconds by default.
         */
        public Builder checkAfter(Duration time) {
            if (time.toSeconds() < 1 || time.toSeconds() > Integer.MAX_VALUE) {
                throw new ClientConfigException(
                        "checkAfter '" + time + "' must be at least 1 second");
            }
            checkAfter = Optional.of(time);
            return this;
        }

        /** Maximum wait for running transactions on close; 30 seconds. */
        public Builder closeTimeout(Duration timeout) {
            closeTimeout = Durations.bounded(requireNonNull(timeout, "timeout"));
            return this;
        }

        /**
         * Starts the producer.
         *
         * @throws ClientConfigException if a setting is missing or invalid
         */
        public TransactionProducer build() {
            if (sending.isEmpty() || checker.isEmpty()) {
                throw new ClientConfigException(
                        "transactional producer needs settings for sending and a checker; call"
                                + " sending(Producer.builder()...) and checker(...)");
            }
            Producer producer = sending.get().build();
            try {
                return new TransactionProducer(producer, this);
            } catch (RuntimeException e) {
                producer.close();
                throw e;
            }
        }
    }
}
