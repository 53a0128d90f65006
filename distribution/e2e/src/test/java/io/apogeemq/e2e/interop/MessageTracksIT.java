package io.apogeemq.e2e.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.MqAdmin;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.console.Traffic;
import io.apogeemq.e2e.ApacheTools;
import io.apogeemq.e2e.Deadline;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Apache's mqadmin shows offset ids and tracks with the library that its dashboard uses. */
@GateOnly
class MessageTracksIT {

    private static ConsoleCluster cluster;
    private static ApacheTools apache;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = new ConsoleCluster(folder.resolve("cluster"));
        apache = new ApacheTools(folder);
    }

    @AfterAll
    static void stop() {
        apache.close();
        cluster.close();
    }

    /** The gateway announces the consumers of SDKs as this one announces itself. */
    @Test
    void aGroupThatPopsHasConsumedTheMessage() throws InterruptedException {
        SendReceipt sent = send("popped");
        try (SimpleConsumer consumer =
                SimpleConsumer.builder()
                        .nameServers(cluster.nameServers())
                        .group("poppers")
                        .subscribe("popped")
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .build()) {
            consumer.ack(consumer.receive(1, Deadline.LONG).get(0));
            Deadline.await(
                    () -> cluster.admin().groups().members("poppers").isPresent(),
                    () -> "no member");

            assertEquals(
                    "CONSUMED", trackOf("queryMsgById -t popped -i " + sent.offsetMessageId()));
            assertEquals(
                    ConsumeType.CONSUME_POP,
                    cluster.admin().groups().members("poppers").orElseThrow().consumeType());
        }
    }

    @Test
    void aStoreReturnsAtAnotherAddress() {
        SendReceipt sent = send("moved");
        String before = cluster.admin().cluster().master("broker-a").address();
        cluster.stopBroker("broker-a");
        cluster.startBroker("broker-a", "bindAddress=127.0.0.2", "brokerIP1=127.0.0.2");
        try (var traffic = new Traffic(cluster);
                PushConsumer consumer =
                        traffic.consumer("pullers", "moved")
                                .listener(it -> ConsumeResult.SUCCESS)
                                .build()) {
            Deadline.await(
                    () ->
                            cluster.admin().groups().members(consumer.group()).isPresent()
                                    && ours(sent.offsetMessageId()).contains("trackType=CONSUMED,"),
                    () -> ours(sent.offsetMessageId()));

            String byOffset = "queryMsgByOffset -t moved -b broker-a -i 0 -o 0";
            assertEquals(
                    "CONSUMED", trackOf("queryMsgByUniqueKey -t moved -i " + sent.messageId()));
            assertEquals("CONSUMED", trackOf(byOffset));
            String shown = find("OffsetID: +(\\w+)", byOffset);
            assertNotEquals(sent.offsetMessageId(), shown);
            assertEquals("CONSUMED", trackOf("queryMsgById -t moved -i " + shown));
            assertTrue(ours(shown).contains(sent.messageId()), ours(shown));

            // Another broker gets the old address.
            cluster.startBroker("broker-b", "listenPort=" + before.split(":", -1)[1]);
            cluster.createTopic("moved", 1);
            assertTrue(
                    ours(sent.offsetMessageId()).contains(sent.messageId()),
                    ours(sent.offsetMessageId()));
            assertTrue(cluster.http().text("/api/v1/messages/" + shown).contains(sent.messageId()));
        } finally {
            cluster.admin().cluster().masters().stream()
                    .map(BrokerNode::brokerName)
                    .filter("broker-b"::equals)
                    .forEach(cluster::stopBroker);
        }
    }

    private static SendReceipt send(String topic) {
        cluster.createTopic(topic, 1);
        try (var traffic = new Traffic(cluster)) {
            return traffic.send(topic, "key");
        }
    }

    private static String ours(String id) {
        var printed = new ByteArrayOutputStream();
        var out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        MqAdmin.run(
                ("queryMsgById -t moved -i " + id).split(" "),
                out,
                out,
                Map.of("NAMESRV_ADDR", cluster.nameServers()));
        return printed.toString(StandardCharsets.UTF_8);
    }

    private static String trackOf(String command) {
        return find("trackType=(\\w+), exceptionDesc=null", command);
    }

    /** On a busy machine, a command can time out. */
    private static String find(String pattern, String command) {
        var printed = new AtomicReference<String>();
        Deadline.await(
                () ->
                        Pattern.compile(pattern)
                                .matcher(
                                        printed.updateAndGet(
                                                any ->
                                                        apache.run(
                                                                command
                                                                        + " -n "
                                                                        + cluster.nameServers())))
                                .find(),
                printed::get);
        return Pattern.compile(pattern)
                .matcher(printed.get())
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }
}
