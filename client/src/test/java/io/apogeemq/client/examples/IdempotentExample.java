package io.apogeemq.client.examples;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.MessageListener;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.idempotent.IdempotentListener;
import io.apogeemq.client.idempotent.JdbcIdStore;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.MessageExt;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;

/** Idempotent consumers, as the guide shows them. */
public final class IdempotentExample {
    /** The application's table. It has no key, so a payment that is booked twice shows. */
    public static final String LEDGER = "CREATE TABLE ledger (payment VARCHAR(32), cents BIGINT)";

    private IdempotentExample() {}

    // tag::transaction[]
    public static JdbcIdStore openIds(DataSource pool) throws SQLException {
        return JdbcIdStore.builder(pool, "billing").retention(Duration.ofDays(30)).build();
    }

    /** Close the consumer first, then the store. */
    public static PushConsumer startBilling(String nameServers, JdbcIdStore ids) {
        return PushConsumer.builder()
                .nameServers(nameServers)
                .group(ids.group())
                .subscribe("payments")
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                .listener(
                        IdempotentListener.inTransaction(
                                ids,
                                (payment, connection) -> {
                                    book(payment, connection); // your SQL, on this connection
                                    return ConsumeResult.SUCCESS;
                                }))
                .build();
    }

    // end::transaction[]

    // tag::claim[]
    /** The framework has begun a transaction on this connection, and will commit it. */
    public static void onPayment(MessageExt payment, Connection connection, JdbcIdStore ids)
            throws SQLException {
        if (ids.claim(connection, IdempotentListener.uniqueId(payment))) {
            book(payment, connection);
        }
    }

    // end::claim[]

    // tag::memory[]
    public static MessageListener oncePerOrder(MessageListener sendMail) {
        return IdempotentListener.inMemory(100_000, sendMail)
                .by(message -> message.property("orderId").orElseThrow());
    }

    // end::memory[]

    /** Adds a row to the ledger. */
    public static void book(MessageExt payment, Connection connection) throws SQLException {
        try (PreparedStatement insert =
                connection.prepareStatement("INSERT INTO ledger VALUES (?, ?)")) {
            insert.setString(1, payment.property("payment").orElseThrow());
            insert.setLong(2, Long.parseLong(payment.property("cents").orElseThrow()));
            insert.executeUpdate();
        }
    }
}
