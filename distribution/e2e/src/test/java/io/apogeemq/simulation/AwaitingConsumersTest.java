package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.group.GroupKind;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.topic.TopicConfigList;
import io.apogeemq.remoting.transport.EventLoops;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each kind of consumer meets a damaged message, the fourth of six, while the slave with its copy is away. */
class AwaitingConsumersTest extends ScriptedSites {
    private static final String TOPIC = Producers.TOPIC;
    private static final String GROUP = "G";
    private static final int DAMAGED = 3;
    private static final List<Numbered> ALL =
            IntStream.range(1000, 1006).mapToObj(it -> new Numbered(0, it)).toList();

    private BrokerHost master;

    @ParameterizedTest
    @EnumSource(Consumption.class)
    void itWaitsUntilTheSlaveIsBack(Consumption consumption) {
        play(consumption, () -> {}, () -> east.startSlave("b"), ALL);
    }

    @ParameterizedTest
    @EnumSource(names = {"PULL", "ORDERLY_POP", "LITE_POP", "LIGHT_PULL"})
    void itAlsoWaitsIfAnEarlierStartHasFoundTheDamage(Consumption consumption) {
        Runnable restarts =
                () -> {
                    east.stop("a");
                    master.disk().remove(BrokerHost.STORE.resolve("checkpoint"));
                    east.launch("a");
                    pass(70);
                    east.stop("a");
                    east.launch("a");
                    pass(70);
                };
        play(consumption, restarts, () -> east.startSlave("b"), ALL);
    }

    private void play(
            Consumption consumption, Runnable before, Runnable remedy, List<Numbered> expected) {
        String topic = consumption.isLight() ? "%LMQ%light" : TOPIC;
        damageWhileTheSlaveIsAway(consumption, topic);
        before.run();
        var client =
                new RoutedClient(time, network, new SimulatedProcess(time, network, "127.0.4.9"));
        var route = List.of(new GroupMember.Master(BrokerHost.NAME, master.address(), 1));
        var member =
                new GroupMember(
                        client,
                        consumption,
                        GROUP,
                        topic,
                        it -> it.equals(topic) ? route : List.of());
        try (var loops = new EventLoops("gateway", 1, EventLoops.Transport.AUTO);
                var sdk = new SdkReader(client, loops, GROUP, topic)) {
            member.readThrough(sdk);
            workFor(member, 100);
            assertEquals(ALL.subList(0, DAMAGED), member.processed);
            assertContains(
                    "wait for " + east.member("b").address(),
                    east.run("doctor").output().replaceAll("\\s+", " "));

            remedy.run();
            workFor(member, 40);
            assertEquals(expected, member.processed);
        }
    }

    private void workFor(GroupMember member, int seconds) {
        for (int i = 0; i < seconds; i += 10) {
            member.work();
            pass(10);
        }
    }

    private void damageWhileTheSlaveIsAway(Consumption consumption, String topic) {
        master = east.start("a");
        BrokerHost slave = east.startSlave("b");
        boolean isLite = consumption.kind == GroupKind.LITE;
        TopicConfig config =
                TopicConfig.of(TOPIC, 1, 1, QueuePermission.READ_WRITE)
                        .withAttributes(isLite ? Map.of("+message.type", "LITE") : Map.of());
        done(
                RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
                new TopicConfigList(List.of(config)).toJson());
        done(
                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                SubscriptionGroupConfigJson.toJson(consumption.settings(GROUP, TOPIC, 16)));
        Map<String, String> properties =
                consumption.isLight()
                        ? Map.of("INNER_MULTI_DISPATCH", topic)
                        : Map.of(
                                isLite ? PropertyKeys.LITE_TOPIC : PropertyKeys.SHARDING_KEY,
                                "key");
        ALL.forEach(it -> done(east.message(TOPIC, properties, it.toString())));
        until(() -> east.messages(slave) == ALL.size());
        east.stop("b");
        DamagedByte.at(master, ALL.get(DAMAGED).toString());
    }

    private void done(int code, byte[] body) {
        done(RemotingCommand.request(code, CommandHeader.EMPTY, body));
    }

    private void done(RemotingCommand request) {
        RemotingCommand answer = east.call(master.address(), request);
        assertTrue(RoutedClient.isSuccess(answer), answer.remark());
    }
}
