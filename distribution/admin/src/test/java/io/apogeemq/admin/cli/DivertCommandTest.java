package io.apogeemq.admin.cli;

import static io.apogeemq.admin.cli.CommandLineRun.assertDone;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.copyjob.DivertOrder;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import io.apogeemq.server.StandaloneServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code topicDivert} and {@code copyJobs}, with a topic on two brokers. */
@Live
class DivertCommandTest {
    private static final int MESSAGES = 400;
    private static final int CONSUMED = 10; // of each of the four queues

    @TempDir static Path home;
    private static StandaloneServer first;
    private static StandaloneServer second;
    private static AdminClient admin;

    @BeforeAll
    static void startServersWithABacklog() {
        first = CommandServer.start(home.resolve("a"));
        second = CommandServer.startSecond(first, home.resolve("b"), Optional.empty());
        admin = AdminClient.connect(first.nameServerAddress());
        Deadline.await(
                () -> admin.cluster().masters().size() == 2,
                () -> "the NameServer does not know the second broker");
        for (BrokerNode master : admin.cluster().masters()) { // the machine's disk may be 85 % full
            admin.cluster()
                    .updateBrokerConfig(
                            master.address(), Map.of("cleanFileForciblyEnable", "false"));
        }
        CommandServer.createTopic(first, "Orders", 2);
        awaitRoute("Orders");
        try (OurClients clients = new OurClients(first.nameServerAddress())) {
            OurClients.send(clients.producer(), "Orders", 0, MESSAGES);
        }
    }

    @AfterAll
    static void stopServers() {
        admin.close();
        second.close();
        first.close();
    }

    @Test
    void handsTheBacklogToASecondGroup() {
        addGroup(SubscriptionGroupConfig.builder("billing").retryMaxTimes(3));

        CommandLineRun plan = divert("billing", "--toGroup late -q 5 --dryRun");
        assertTrue(plan.out().contains("copy 360 messages"), plan::toString);
        assertFalse(admin.topics().findRoute("billing-copies").isPresent());
        assertEquals(360, lag("billing", "Orders"));

        CommandLineRun run = divert("billing", "--toGroup late -q 5");

        assertDone(run);
        assertTrue(run.out().contains("Done: 360 messages are copied"), run::toString);
        awaitRoute("billing-copies");
        assertEquals(0, lag("billing", "Orders"));
        assertEquals(360, lag("late", "billing-copies"));
        assertEquals(Collections.nCopies(10, 36L), sizes("billing-copies"));
        assertEquals(3, admin.groups().config(address(), "late").orElseThrow().retryMaxTimes());

        assertDone(divert("billing", "--toGroup late -q 5"));
        assertEquals(Collections.nCopies(10, 36L), sizes("billing-copies"));
        assertEquals(
                "done",
                CommandLineRun.json(divert("billing", "--status --output json"))
                        .requireString("state"));
        assertTrue(
                run("copyJobs -b " + address())
                        .out()
                        .contains("divert:billing:Orders:billing-copies: complete, 180 copied"));
    }

    @Test
    void stopsAndContinuesADivertThatHadStartedOnOneBrokerOnly() {
        addGroup(SubscriptionGroupConfig.builder("slow"));
        CommandServer.createTopic(first, "slow-copies", 2);
        awaitRoute("slow-copies");
        admin.copyJobs()
                .divert(
                        address(),
                        new DivertOrder("slow", "Orders", "slow2", "slow-copies", 1, false, false));

        CommandLineRun stopped = divert("slow", "--stop");
        CommandLineRun continued = divert("slow", "--toGroup slow2 -q 2");

        assertDone(stopped);
        assertTrue(
                stopped.out()
                        .matches(
                                "(?s).*broker-a: stopped.*not copied: queue 1, offsets \\d+ to 99.*broker-b: not started.*"),
                stopped::toString);
        assertDone(continued);
        assertEquals(Collections.nCopies(4, 90L), sizes("slow-copies"));
    }

    @Test
    void refusesAnImpossiblePlanBeforeAnythingChanges() {
        addGroup(SubscriptionGroupConfig.builder("orderly").consumeMessageOrderly(true));

        assertRefused("consumes in order", divert("orderly", "--toGroup g -q 8"));
        addGroup(SubscriptionGroupConfig.builder("keyed").attributes(Map.of("order", "key")));
        assertRefused("consumes in order", divert("keyed", "--toGroup g -q 8"));
        assertRefused("does not consume", divert("nobody", "--toGroup g -q 8"));
        assertRefused("--toGroup", divert("orderly", "-q 8"));
        assertRefused("queues", divert("orderly", "--toGroup g -q 0"));
        assertRefused(
                "into itself",
                run("topicDivert -g orderly -t Orders --toTopic Orders --toGroup g -q 8"));
        assertRefused(
                "is internal",
                run("topicDivert -g orderly -t Orders --toTopic rmq_sys_x --toGroup g -q 8"));
        assertRefused("no job named", run("copyJobs -b " + address() + " --stop nothing"));
        try (OurClients clients = new OurClients(first.nameServerAddress())) {
            clients.pushConsumer(
                    "everybody",
                    it ->
                            it.messageModel(MessageModel.BROADCASTING)
                                    .offsetDirectory(home.resolve("offsets"))
                                    .subscribe("Orders")
                                    .listener(message -> ConsumeResult.SUCCESS));
            Deadline.await(
                    () -> admin.groups().members(address(), "everybody").isPresent(),
                    () -> "the group has no member");
            assertRefused("broadcasts", divert("everybody", "--toGroup g -q 8 --force"));
        }

        assertFalse(admin.topics().findRoute("orderly-copies").isPresent());
        assertEquals(360, lag("orderly", "Orders"));
        assertDone(divert("orderly", "--toGroup g -q 8 --force --dryRun"));
    }

    private static void awaitRoute(String topic) {
        Deadline.await(
                () ->
                        admin.topics()
                                .findRoute(topic)
                                .filter(it -> it.queueDatas().size() == 2)
                                .isPresent(),
                () -> "the route is incomplete");
    }

    private static void assertRefused(String reason, CommandLineRun run) {
        assertTrue(run.exitCode() != 0 && run.err().contains(reason), run::toString);
    }

    private static void addGroup(SubscriptionGroupConfig.Builder settings) {
        SubscriptionGroupConfig group = settings.build();
        for (BrokerNode master : admin.cluster().masters()) {
            admin.groups().update(master.address(), group);
            for (int queueId = 0; queueId < 2; queueId++) {
                var commit =
                        new UpdateConsumerOffsetRequestHeader(
                                group.groupName(), "Orders", queueId, CONSUMED);
                var request = RemotingCommand.request(RequestCode.UPDATE_CONSUMER_OFFSET, commit);
                admin.connections()
                        .call(master.address(), request, Duration.ofSeconds(30))
                        .join()
                        .release();
            }
        }
    }

    private static long lag(String group, String topic) {
        return admin.groups().progress(group, topic).offsetTable().values().stream()
                .mapToLong(queue -> queue.brokerOffset() - queue.consumerOffset())
                .sum();
    }

    private static List<Long> sizes(String topic) {
        return admin.topics().stats(topic).offsetTable().values().stream()
                .map(TopicOffset::maxOffset)
                .toList();
    }

    private static String address() {
        return admin.cluster().master("broker-a").address();
    }

    private static CommandLineRun divert(String group, String options) {
        return run(
                "topicDivert -t Orders -g " + group + " --toTopic " + group + "-copies " + options);
    }

    private static CommandLineRun run(String words) {
        return CommandLineRun.at(first, words.split(" "));
    }
}
