package io.apogeemq.client.examples;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.remoting.code.ResponseCode;
import java.time.Duration;
import java.util.function.Predicate;

/** Transactions, delays and retries, as the guide shows them. */
public final class WaitingExample {
    private WaitingExample() {}

    /** A database of the application. */
    public interface Payments {
        /** Stores the payment and the id of its message in one transaction. */
        void insert(String orderId, String messageId);

        boolean hasMessage(String messageId);
    }

    // tag::transaction[]
    public static TransactionProducer startPayments(String nameServers, Payments database) {
        return TransactionProducer.builder()
                .sending(Producer.builder().nameServers(nameServers).group("payments"))
                .checker(message -> check(message, database))
                .build();
    }

    static TransactionState check(MessageExt message, Payments database) {
        // The database must abort its transactions well before these two minutes are over.
        boolean mayStillRun = System.currentTimeMillis() - message.bornTimestamp() < 120_000;
        if (database.hasMessage(message.msgId())) {
            return TransactionState.COMMIT;
        }
        return mayStillRun ? TransactionState.UNKNOWN : TransactionState.ROLLBACK;
    }

    public static void pay(TransactionProducer producer, Payments database, String orderId) {
        producer.send(
                Message.builder("orders").keys(orderId).tags("paid").body(orderId).build(),
                messageId -> {
                    database.insert(orderId, messageId);
                    return TransactionState.COMMIT;
                });
    }

    // end::transaction[]

    // tag::delay[]
    /** Returns what cancels the reminder. */
    public static String remindLater(Producer producer, String orderId, Duration delay) {
        Message reminder =
                Message.builder("reminders")
                        .keys(orderId)
                        .body(orderId)
                        .deliverAfter(delay)
                        .build();
        return producer.send(reminder).recallHandle().orElseThrow();
    }

    /** Returns false if the reminder is delivered already. */
    public static boolean cancelReminder(Producer producer, String recallHandle) {
        try {
            producer.recall("reminders", recallHandle);
            return true;
        } catch (BrokerRefusedException e) {
            if (e.code() == ResponseCode.ILLEGAL_OPERATION) {
                return false;
            }
            throw e;
        }
    }

    // end::delay[]

    // tag::retry[]
    public static PushConsumer startShipping(String nameServers, Predicate<MessageExt> shipping) {
        return PushConsumer.builder()
                .nameServers(nameServers)
                .group("shipping")
                .subscribe("orders")
                .maxRetries(5)
                .listener(
                        message -> {
                            if (message.keys().isEmpty()) {
                                return ConsumeResult.DEAD_LETTER; // will never work
                            }
                            return shipping.test(message)
                                    ? ConsumeResult.SUCCESS
                                    : ConsumeResult.RETRY_LATER;
                        })
                .build();
    }
    // end::retry[]
}
