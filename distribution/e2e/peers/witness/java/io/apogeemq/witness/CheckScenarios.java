package io.apogeemq.witness;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/** A producer ends with open transactions, and others of its group are asked. */
final class CheckScenarios {
    private static final int MESSAGES = 10;

    private CheckScenarios() {}

    /** Leaves its transactions open, and gives one answer to all checks. */
    private static final class Instance implements TransactionListener {
        final AtomicInteger questions = new AtomicInteger();
        final TransactionMQProducer producer;
        volatile LocalTransactionState answer;

        /** Returns when the broker has its heartbeat. */
        Instance(Bench bench, String topic, LocalTransactionState answer) throws Exception {
            this.answer = answer;
            this.producer =
                    bench.transactionProducer(
                            this,
                            it -> {
                                it.setInstanceName(bench.ownInstance());
                                it.setHeartbeatBrokerInterval(200);
                            });
            // A client sends heartbeats only to the brokers that it has used.
            producer.send(SendScenarios.smallMessage(bench.part("plain").newTopic(1), 0));
            var admin = bench.admin();
            Expect.success(
                    () ->
                            admin
                                    .examineProducerConnectionInfo(
                                            producer.getProducerGroup(), topic)
                                    .getConnectionSet()
                                    .stream()
                                    .filter(
                                            it ->
                                                    it.getClientId()
                                                            .equals(producer.buildMQClientId()))
                                    .findAny()
                                    .orElseThrow());
        }

        Set<String> leaveOpen(String topic, int count) throws Exception {
            Set<String> keys = new HashSet<>();
            for (int i = 0; i < count; i++) {
                Message message = SendScenarios.smallMessage(topic, i);
                producer.sendMessageInTransaction(message, null);
                keys.add(message.getKeys());
            }
            return keys;
        }

        void awaitRounds(int rounds) {
            Expect.soon(
                    () -> questions.get() >= rounds * MESSAGES, () -> "questions: " + questions);
        }

        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object none) {
            return LocalTransactionState.UNKNOW;
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            questions.incrementAndGet();
            return answer;
        }
    }

    /** Another application rolls back all that it is asked about, for longer than a sender is awaited. */
    static String sharedGroup(Bench bench) throws Exception {
        String orders = bench.newTopic(1);
        String bills = bench.part("bills").newTopic(1);
        var other = new Instance(bench, bills, LocalTransactionState.ROLLBACK_MESSAGE);
        other.leaveOpen(bills, 1);
        Set<String> keys = endWithOpenTransactions(bench, orders);

        other.awaitRounds(17);
        new Instance(bench, orders, LocalTransactionState.COMMIT_MESSAGE);
        bench.readExactly(orders, keys);
        return "delivered=" + keys.size();
    }

    /** The new instance is asked before its rollbacks count. */
    static String rollingDeployment(Bench bench) throws Exception {
        String orders = bench.newTopic(1);
        var next = new Instance(bench, orders, LocalTransactionState.ROLLBACK_MESSAGE);
        Set<String> keys = endWithOpenTransactions(bench, orders);

        next.awaitRounds(1);
        next.answer = LocalTransactionState.COMMIT_MESSAGE;
        bench.readExactly(orders, keys);
        return "delivered=" + keys.size();
    }

    private static Set<String> endWithOpenTransactions(Bench bench, String topic) throws Exception {
        var old = new Instance(bench, topic, LocalTransactionState.UNKNOW);
        Set<String> keys = old.leaveOpen(topic, MESSAGES);
        old.producer.shutdown();
        return keys;
    }
}
