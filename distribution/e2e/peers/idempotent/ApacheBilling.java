import io.apogeemq.client.idempotent.JdbcIdStore;
import io.apogeemq.client.idempotent.MemoryIdStore;
import java.sql.PreparedStatement;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;
import org.h2.jdbcx.JdbcConnectionPool;

/**
 * A consumer with Apache's client and both of our id stores. It fails the first delivery of the
 * payment "retried", and prints a line for each other one. Arguments: NameServers, topic, JDBC URL.
 */
public final class ApacheBilling {
    public static void main(String[] arguments) throws Exception {
        JdbcConnectionPool pool = JdbcConnectionPool.create(arguments[2], "", "");
        JdbcIdStore ids = JdbcIdStore.builder(pool, "apache-billing").build();
        MemoryIdStore recent = new MemoryIdStore(1000);
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(ids.group());
        consumer.setNamesrvAddr(arguments[0]);
        consumer.setMqClientApiTimeout(30_000); // its first request loads Netty
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(arguments[1], "*");
        MessageListenerConcurrently listener =
                (messages, context) -> {
                    try {
                        for (MessageExt message : messages) {
                            consume(message, ids, recent);
                        }
                        return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                    } catch (Exception e) {
                        return ConsumeConcurrentlyStatus.RECONSUME_LATER;
                    }
                };
        consumer.registerMessageListener(listener);
        consumer.start();
        System.in.read(); // until the test ends
        System.exit(0);
    }

    private static void consume(MessageExt message, JdbcIdStore ids, MemoryIdStore recent)
            throws Exception {
        String payment = message.getUserProperty("payment");
        ids.runOnce(
                message.getMsgId(),
                connection -> {
                    try (PreparedStatement insert =
                            connection.prepareStatement("INSERT INTO ledger VALUES (?, 1)")) {
                        insert.setString(1, payment);
                        insert.executeUpdate();
                    }
                });
        recent.runOnce(message.getMsgId(), () -> System.out.println("mailed " + payment));
        if (payment.equals("retried") && message.getReconsumeTimes() == 0) {
            throw new IllegalStateException("expected by a test");
        }
        System.out.println("consumed " + payment + " " + message.getQueueOffset());
    }
}
