package io.apogeemq.e2e.idempotent;

import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.examples.IdempotentExample;
import io.apogeemq.client.idempotent.Database;
import io.apogeemq.client.idempotent.JdbcIdStore;
import io.apogeemq.e2e.Deadline;

/**
 * The consumer of the guide as a process. When its input ends, it waits until it has passed all
 * messages and stops. Arguments: NameServers, JDBC URL, number of messages.
 */
final class BillingProcess {
    private BillingProcess() {}

    public static void main(String[] arguments) throws Exception {
        long messages = Long.parseLong(arguments[2]);
        try (Database database = new Database(arguments[1]);
                JdbcIdStore ids = IdempotentExample.openIds(database.pool());
                PushConsumer consumer = IdempotentExample.startBilling(arguments[0], ids)) {
            System.in.readAllBytes();
            Deadline.await(() -> passed(consumer) >= messages, () -> "" + consumer.progress());
        }
    }

    private static long passed(PushConsumer consumer) {
        return consumer.progress().entrySet().stream()
                .filter(queue -> queue.getKey().topic().equals("payments"))
                .mapToLong(queue -> queue.getValue())
                .sum();
    }
}
