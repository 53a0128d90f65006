package io.apogeemq.witness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.DefaultParser;
import org.apache.commons.cli.Options;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.tools.command.message.QueryMsgTraceByIdSubCommand;

/** Traces of messages: written by the peer's clients, read by its administration tool. */
final class TraceScenarios {
    private static final String NAME_SERVERS = "rocketmq.namesrv.addr";

    private TraceScenarios() {}

    /** Traces one message, and tells its id. */
    static String write(Bench bench) throws Exception {
        String topic = bench.newTopic(1);
        DefaultMQProducer producer = bench.tracedProducer();
        DefaultMQPushConsumer consumer = bench.tracedPushConsumer(bench.name("group"));
        Inbox inbox = new Inbox();
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener(
                (MessageListenerConcurrently)
                        (messages, context) -> {
                            inbox.addAll(messages);
                            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                        });
        SendResult sent = producer.send(new Message(topic, "TagA", "k1", "x".getBytes(UTF_8)));
        consumer.start();
        inbox.awaitExactly(Set.of("k1"));
        awaitTrace(bench, sent.getMsgId());
        return "id=" + sent.getMsgId();
    }

    /** Reads the trace of the message whose id is said. */
    static String read(Bench bench) throws Exception {
        awaitTrace(bench, bench.nextLine());
        return "";
    }

    /** Consumes the topic that is said, and expects a trace of each of the ids said next. */
    static String burst(Bench bench) throws Exception {
        String topic = bench.nextLine();
        Set<String> untraced = new HashSet<>(List.of(bench.nextLine().split(",")));
        DefaultMQPushConsumer consumer = bench.tracedPushConsumer(bench.name("group"));
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener(
                (MessageListenerConcurrently)
                        (messages, context) -> ConsumeConcurrentlyStatus.CONSUME_SUCCESS);
        consumer.start();
        DefaultLitePullConsumer traces = bench.litePullConsumer(bench.name("reader"));
        traces.start();
        traces.assign(traces.fetchMessageQueues("RMQ_SYS_TRACE_TOPIC"));
        Expect.soon(
                () -> {
                    for (Message trace : traces.poll(200)) {
                        untraced.removeIf(new String(trace.getBody(), UTF_8)::contains);
                    }
                    return untraced.isEmpty();
                },
                () -> untraced.size() + " messages without a trace");
        return "";
    }

    private static void awaitTrace(Bench bench, String id) {
        String[] last = {""};
        Expect.soon(
                () -> {
                    last[0] = trace(bench, id);
                    return last[0].matches("(?s).*Pub .* success.*Sub .* success.*");
                },
                () -> "trace of " + id + ": " + last[0]);
    }

    /** What {@code mqadmin queryMsgTraceById} prints. */
    private static String trace(Bench bench, String id) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = System.out;
        System.setProperty(NAME_SERVERS, bench.nameServers());
        System.setOut(new PrintStream(printed, true, UTF_8));
        try {
            QueryMsgTraceByIdSubCommand command = new QueryMsgTraceByIdSubCommand();
            Options options = command.buildCommandlineOptions(new Options());
            CommandLine line = new DefaultParser().parse(options, new String[] {"-i", id});
            command.execute(line, options, bench.administrator().hook());
        } catch (Exception e) {
            return String.valueOf(e.getCause()); // not yet in the index
        } finally {
            System.setOut(out);
            System.clearProperty(NAME_SERVERS);
        }
        return printed.toString(UTF_8);
    }
}
