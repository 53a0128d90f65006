package io.apogeemq.witness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.apache.rocketmq.tools.command.MQAdminStartup;

/** What the peer's clients and its mqadmin see of access control. */
final class AccessScenarios {
    private static final int NO_PERMISSION = 16;

    private AccessScenarios() {}

    /** The user can neither send nor pull, and is told why. NameServers must give it routes. */
    @SuppressWarnings("deprecation") // the only consumer that throws a refusal
    static String refused(Bench bench) throws Exception {
        String topic = bench.newTopic(1);
        DefaultMQProducer producer = bench.producer();
        DefaultMQPullConsumer consumer = bench.pullConsumer(bench.name("group"));
        MessageQueue queue = producer.fetchPublishMessageQueues(topic).get(0);
        Message message = new Message(topic, "x".getBytes(UTF_8));

        String ofSend = refusal(() -> producer.send(message));
        refusal(() -> consumer.pull(queue, "*", 0, 1));

        DefaultMQAdminExt admin = bench.admin();
        Expect.equal(0L, admin.maxOffset(queue), "messages in the queue");
        return ofSend;
    }

    private static String refusal(Callable<?> request) {
        Object answer;
        try {
            answer = request.call();
        } catch (Exception e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof MQBrokerException refused
                        && refused.getResponseCode() == NO_PERMISSION) {
                    return oneLine(refused.getErrorMessage());
                }
                if (cause instanceof MQClientException refused
                        && refused.getCause() == null
                        && refused.getResponseCode() == NO_PERMISSION) {
                    return oneLine(refused.getErrorMessage());
                }
            }
            throw new AssertionError("no refusal, but " + e, e);
        }
        throw new AssertionError("no refusal, but " + answer);
    }

    /** An orderly consumer gives up on two messages. Its user has only ns%topic and ns%group. */
    @SuppressWarnings("deprecation") // the namespaces of 4.9
    static String giveUpInNamespace(Bench bench) throws Exception {
        String topic = bench.withFixedNames("ns%").newTopic(1);
        Set<String> keys = PushScenarios.send(bench.producer(), topic, 0, 2);
        DefaultMQPushConsumer consumer = bench.member("group");
        consumer.setNamespace("ns");
        consumer.setMaxReconsumeTimes(1);
        consumer.setSuspendCurrentQueueTimeMillis(100);
        consumer.subscribe("topic", "*");
        Inbox attempts = new Inbox();
        consumer.registerMessageListener(
                (MessageListenerOrderly)
                        (messages, context) -> {
                            attempts.addAll(messages);
                            return ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
                        });
        consumer.start();

        attempts.awaitAll(keys);
        return "";
    }

    /** A consumer and a producer work on the connection of a consumer that is refused. */
    static String besideRefused(Bench bench) throws Exception {
        String topic = bench.withFixedNames("shared-").newTopic(1);
        Inbox ofRefused = consume(bench, "foreign-group", topic);
        Inbox ofAllowed = consume(bench, bench.name("group"), topic);
        // The broker asks only a producer that has joined its group.
        TransactionListener commitsWhenAsked =
                new TransactionListener() {
                    @Override
                    public LocalTransactionState executeLocalTransaction(Message sent, Object any) {
                        return LocalTransactionState.UNKNOW;
                    }

                    @Override
                    public LocalTransactionState checkLocalTransaction(MessageExt half) {
                        return LocalTransactionState.COMMIT_MESSAGE;
                    }
                };
        Message message = SendScenarios.smallMessage(topic, 0);

        bench.transactionProducer(commitsWhenAsked).sendMessageInTransaction(message, null);

        ofAllowed.awaitExactly(Set.of(message.getKeys()));
        Expect.equal(0, ofRefused.size(), "messages of the refused consumer");
        return "";
    }

    static Inbox consume(Bench bench, String group, String topic) throws MQClientException {
        Inbox inbox = new Inbox();
        DefaultMQPushConsumer consumer = bench.pushConsumer(group);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener(
                (MessageListenerConcurrently)
                        (messages, context) -> {
                            inbox.addAll(messages);
                            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                        });
        consumer.start();
        return inbox;
    }

    /** Runs the command line of mqadmin that is said, as the user, and tells what it prints. */
    static String tool(Bench bench) throws Exception {
        String[] words = (bench.nextLine() + " -n " + bench.nameServers()).split(" ", -1);
        writeToolsFile(bench.user());
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(printed, true, UTF_8);
        PrintStream out = System.out;
        PrintStream err = System.err;
        System.setOut(both);
        System.setErr(both);
        try {
            MQAdminStartup.main(words);
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
        return oneLine(printed.toString(UTF_8).replaceAll("(?m)^\\s+(at|\\.\\.\\.) .*", ""));
    }

    private static void writeToolsFile(User user) throws IOException {
        Path conf = Files.createDirectories(Path.of(System.getenv("ROCKETMQ_HOME"), "conf"));
        // Without this file the tool of 4.9 runs no command.
        Files.writeString(conf.resolve("logback_tools.xml"), "<configuration/>");
        Path file = conf.resolve("tools.yml");
        if (user.equals(User.NOBODY)) {
            Files.deleteIfExists(file);
        } else {
            Files.writeString(file, "accessKey: " + user.name() + "\nsecretKey: " + user.secret());
        }
    }

    private static String oneLine(String text) {
        return text.strip().replaceAll("\\s*\\n\\s*", " | ");
    }
}
