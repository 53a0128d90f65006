package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.group.LiteAttributes;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.lite.ListLiteTopicsHeader;
import io.apogeemq.remoting.protocol.lite.LiteReceiptHeader;
import io.apogeemq.remoting.protocol.lite.LiteTopicPage;
import io.apogeemq.remoting.protocol.lite.PopLiteRequestHeader;
import io.apogeemq.remoting.protocol.lite.PoppedLiteMessage;
import io.apogeemq.remoting.protocol.pop.AckMessageRequestHeader;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** No command loses a message of a lite group, or claims to have moved the group. Repeat a run with {@code -Dlite.seed}. */
@Live
@GateOnly
class LiteGrowthTest extends TwoBrokerFixture {
    private final long seed = Long.getLong("lite.seed", TestSeed.get());
    private final Map<String, Long> stored = new HashMap<>(); // by broker

    @BeforeEach
    void bindAGroup() {
        System.out.println("lite.seed=" + seed);
        cluster.admin()
                .topics()
                .update(
                        cluster.master("a"),
                        TopicConfig.of("Chats", 1, 1, QueuePermission.READ_WRITE),
                        "+message.type=LITE");
        cluster.admin()
                .groups()
                .update(
                        cluster.master("a"),
                        SubscriptionGroupConfig.builder("L")
                                .attributes(
                                        Map.of(
                                                "+" + LiteAttributes.BIND_TOPIC,
                                                "Chats",
                                                "+" + LiteAttributes.WILDCARD,
                                                "true"))
                                .build());
        Deadline.await(
                () -> cluster.admin().topics().findRoute("Chats").isPresent(), () -> "no route");
    }

    @Test
    void aDrainWaitsForTheChannelsAndTakesTheGroupAlong() {
        new Random(seed).ints(8, 'a', 'e').forEach(it -> send("a", Character.toString(it)));
        List<PoppedLiteMessage> held = pop("a", 8);
        AtomicBoolean hasWaited = new AtomicBoolean();

        cluster.run(
                line -> {
                    if (line.contains("messages to consume in lite topics of 'Chats'")
                            && !hasWaited.getAndSet(true)) {
                        held.forEach(this::ack);
                    }
                },
                "brokerDrain -b a --to b");

        assertTrue(hasWaited.get(), "seed " + seed);
        send("b", "later");
        assertEquals("later", pop("b", 1).get(0).liteTopic());
    }

    @Test
    void aDrainLeavesOutALiteGroupThatIsIgnored() {
        send("a", "a");

        cluster.run(
                line -> assertTrue(!line.contains("group 'L'"), line),
                "brokerDrain -b a --to b --ignoreGroup L");
    }

    @Test
    void whatWouldMissTheChannelsIsRefused() {
        send("a", "a");

        cluster.assertRefused("topicMove -t Chats --to b", "offsets can't be moved");
        assertRefused("topicDivert -g L -t Chats --toTopic Backlog --toGroup H -q 1 --force");
        assertRefused("resetOffsetByTime -g L -t Chats -s 0");
    }

    @Test
    void anOperatorSkipsAMessageOfALiteTopicForGood() {
        send("a", "x");
        send("a", "x");
        assertEquals(2, cluster.admin().groups().progress("L", "Chats").behind());
        pop("a", 2);
        String skip = "skipMessage -g L -t Chats --liteTopic x -b a -i 0 -o ";

        assertTrue(
                run(skip + 1).toString().contains("is at offset 0, not at 1"),
                () -> run(skip + 1).toString());
        assertEquals(0, run(skip + 0).exitCode());
        cluster.stop("a");
        cluster.start("a");

        assertEquals(
                List.of(1L),
                pop("a", 1).stream().map(it -> it.popped().receipt().queueOffset()).toList());
        assertEquals(List.of("L"), List.copyOf(cluster.admin().topics().groups("Chats")));
    }

    private void assertRefused(String command) {
        var run = run(command);
        assertTrue(run.exitCode() != 0 && run.toString().contains("offset option"), run::toString);
    }

    private CommandLineRun run(String command) {
        return CommandLineRun.in(Map.of("NAMESRV_ADDR", cluster.nameServers()), command.split(" "));
    }

    private void send(String broker, String channel) {
        var header =
                new SendMessageRequestHeader(
                        "P",
                        "Chats",
                        "",
                        0,
                        0,
                        0,
                        1,
                        0,
                        0,
                        false,
                        SendMessageRequestHeader.NO_LIMIT,
                        false,
                        "");
        succeed(
                        broker,
                        RemotingCommand.request(
                                RequestCode.SEND_MESSAGE_V2,
                                header.asV2(PropertyKeys.LITE_TOPIC + '\1' + channel + '\2'),
                                new byte[1]))
                .release();
        long sent = stored.merge(broker, 1L, Long::sum);
        var list = new ListLiteTopicsHeader("Chats", "", "", "", 10);
        Deadline.await(
                () -> {
                    RemotingCommand page =
                            succeed(
                                    broker,
                                    RemotingCommand.request(RequestCode.LIST_LITE_TOPICS, list));
                    long ends =
                            WireJson.read(page.bodyBytes(), LiteTopicPage.class).channels().stream()
                                    .mapToLong(LiteTopicPage.Channel::maxOffset)
                                    .sum();
                    page.release();
                    return ends == sent;
                },
                () -> "the message can't be read");
    }

    private List<PoppedLiteMessage> pop(String broker, int count) {
        List<PoppedLiteMessage> all = new ArrayList<>();
        while (all.size() < count) {
            RemotingCommand answer =
                    succeed(
                            broker,
                            RemotingCommand.request(
                                    RequestCode.POP_LITE_MESSAGE,
                                    new PopLiteRequestHeader(
                                            "c", "L", "Chats", 32, 3_600_000, 25_000, 0, "", false,
                                            false)));
            all.addAll(PoppedLiteMessage.allOf(answer, broker));
            answer.release();
        }
        return all;
    }

    private void ack(PoppedLiteMessage message) {
        var plain = AckMessageRequestHeader.of("L", "Chats", message.popped().receipt(), true);
        succeed(
                        "a",
                        RemotingCommand.request(
                                RequestCode.ACK_MESSAGE,
                                new LiteReceiptHeader(plain, message.liteTopic(), false)))
                .release();
    }

    private RemotingCommand succeed(String broker, RemotingCommand request) {
        RemotingCommand answer =
                cluster.admin()
                        .connections()
                        .call(cluster.master(broker), request, Deadline.LONG)
                        .join();
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        return answer;
    }
}
