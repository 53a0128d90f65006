package io.apogeemq.witness;

import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * A producer of transactions. Some it commits or rolls back at once; about others the broker has to
 * ask, some of them twice.
 */
final class TransactionScenarios {
    private static final int MESSAGES = 60;
    private static final int QUEUES = 4;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long PAUSE_AFTER_FAILURE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int NOTE_EVERY = 10;

    private TransactionScenarios() {}

    /** What a producer does about its transactions, by their id. Safe for any thread. */
    private static final class Decisions implements TransactionListener {
        private final Map<String, Integer> numbers = new ConcurrentHashMap<>();
        private final Map<String, Integer> questions = new ConcurrentHashMap<>();
        private final Set<String> committed = ConcurrentHashMap.newKeySet(); // keys of messages
        private volatile String sending = ""; // its key

        void send(TransactionMQProducer producer, String topic, int number) throws Exception {
            Message message = SendScenarios.smallMessage(topic, number);
            sending = message.getKeys();
            try {
                producer.sendMessageInTransaction(message, number);
            } finally {
                sending = "";
            }
        }

        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object number) {
            numbers.put(message.getTransactionId(), (Integer) number);
            if ((Integer) number % 5 != 1 && (Integer) number % 5 != 3) {
                committed.add(message.getKeys());
            }
            return switch ((Integer) number % 5) {
                case 0 -> LocalTransactionState.COMMIT_MESSAGE;
                case 1 -> LocalTransactionState.ROLLBACK_MESSAGE;
                default -> LocalTransactionState.UNKNOW;
            };
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            if (sending.equals(message.getKeys())) {
                return LocalTransactionState.UNKNOW; // after a stall, a check can overtake its send
            }
            Integer number = numbers.get(message.getTransactionId());
            int times = questions.merge(message.getTransactionId(), 1, Integer::sum);
            if (number == null) {
                return LocalTransactionState.ROLLBACK_MESSAGE; // its send has failed
            }
            if (number % 5 == 4 && times == 1) {
                return LocalTransactionState.UNKNOW;
            }
            return committed.contains(message.getKeys())
                    ? LocalTransactionState.COMMIT_MESSAGE
                    : LocalTransactionState.ROLLBACK_MESSAGE;
        }

        /** Whether the broker has asked as often as it has to. */
        boolean areAllAsked() {
            return numbers.entrySet().stream()
                    .allMatch(
                            each ->
                                    questions.getOrDefault(each.getKey(), 0)
                                            >= questionsNeeded(each.getValue()));
        }

        private static int questionsNeeded(int number) {
            return switch (number % 5) {
                case 0, 1 -> 0;
                case 2, 3 -> 1;
                default -> 2;
            };
        }
    }

    static String transactions(Bench bench) throws Exception {
        String topic = bench.newTopic(QUEUES);
        Decisions decisions = new Decisions();
        TransactionMQProducer producer = bench.transactionProducer(decisions);

        for (int i = 0; i < MESSAGES; i++) {
            decisions.send(producer, topic, i);
        }

        Expect.soon(decisions::areAllAsked, () -> "asked only " + decisions.questions);
        bench.readExactly(topic, new HashSet<>(decisions.committed));
        return "committed=" + decisions.committed.size() + " asked=" + decisions.questions.size();
    }

    /**
     * Goes on until the word {@code stop} comes, whatever happens to the broker. At the word {@code
     * read}, exactly the committed messages must be in the topic, each once.
     */
    static String endure(Bench bench) throws Exception {
        String topic = bench.newTopic(QUEUES);
        Decisions decisions = new Decisions();
        TransactionMQProducer producer = bench.transactionProducer(decisions);
        AtomicBoolean isStopped = new AtomicBoolean();
        Thread sender =
                new Thread(
                        () -> sendUntil(isStopped, bench, producer, topic, decisions), "sender");
        sender.start();

        await(bench, "stop");
        isStopped.set(true);
        sender.join();
        Expect.soon(decisions::areAllAsked, () -> "asked only " + decisions.questions);
        bench.note("committed=" + decisions.committed.size() + " stopped");
        await(bench, "read");
        bench.readExactly(topic, new HashSet<>(decisions.committed));
        return "committed=" + decisions.committed.size() + " asked=" + decisions.questions.size();
    }

    private static void await(Bench bench, String expected) throws IOException {
        String word = bench.nextLine();
        while (!word.equals(expected) && !word.isEmpty()) {
            word = bench.nextLine();
        }
    }

    private static void sendUntil(
            AtomicBoolean isStopped,
            Bench bench,
            TransactionMQProducer producer,
            String topic,
            Decisions decisions) {
        for (int i = 0; !isStopped.get(); i++) {
            try {
                decisions.send(producer, topic, i);
            } catch (Exception e) {
                // The broker may be away. The next message has another number.
                LockSupport.parkNanos(PAUSE_AFTER_FAILURE_NANOS);
            }
            if (i % NOTE_EVERY == 0) {
                bench.note("committed=" + decisions.committed.size());
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }
}
