package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.protocol.heartbeat.HeartbeatData;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.heartbeat.UnregisterClientRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.server.ProcessorTable;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How long messages wait for the member that wants them, in virtual time. */
class SubscriptionWaitsTest {
    private static final Layout ALONE =
            new Layout(Layout.Kind.ASYNC_MASTER, 1, 1, MASTER_FLUSH, false, false);

    private ScriptedCluster cluster;
    private BrokerHost master;

    @ParameterizedTest
    @CsvSource({"600000, '', 600", "5000, '', 5", "'', 2m, 120", "600000, 30s, 30"})
    void aQueueWaitsOnce(String setting, String attribute, int seconds) {
        play(
                () -> {
                    if (!setting.isEmpty()) {
                        tell(RequestCode.UPDATE_BROKER_CONFIG, "subscriptionWaitTime=" + setting);
                    }
                    if (!attribute.isEmpty()) {
                        tell(
                                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                                "{'groupName':'%s','attributes':{'+subscription.wait':'%s'}}"
                                        .formatted(Reader.GROUP, attribute));
                    }
                    var payments = new Member(subscription(Producers.TOPIC, "paid"));
                    var canary = new Member(subscription(Producers.TOPIC, "*"));

                    send("open", "paid");
                    assertEquals(
                            seconds,
                            payments.secondsUntilMessage(canary),
                            2 + seconds * 0.03); // simulated clocks drift

                    send("open", "open", "paid");
                    assertEquals(0.0, payments.secondsUntilMessage(canary));
                });
    }

    @Test
    void withoutASettingAQueueWaitsUntilTheMembersAgree() {
        play(
                () -> {
                    var payments = new Member(subscription(Producers.TOPIC, "paid"));
                    var canary = new Member(subscription(Producers.TOPIC, "*"));
                    send("open", "paid");

                    assertEquals(900, payments.secondsUntilMessage(canary), 2);

                    payments.leave();
                    assertEquals(0.0, canary.secondsUntilMessage());
                });
    }

    @Test
    void retriesWaitTenMinutesForAMemberWithTheirTopic() {
        play(
                () -> {
                    String retries = GroupName.retryTopic(Reader.GROUP);
                    var orders =
                            new Member(
                                    subscription(retries, "*"), subscription(Producers.TOPIC, "*"));
                    var mails = new Member(subscription(retries, "*"), subscription("mails", "*"));
                    cluster.pass(1);
                    mails.leave();

                    var properties =
                            MessageProperties.builder().put(PropertyKeys.RETRY_TOPIC, "mails");
                    cluster.call(
                            master.address(), Producers.request(retries, 0, 0, properties, "mail"));

                    assertEquals(600, orders.secondsUntilMessage(), 20);
                });
    }

    private void play(Runnable script) {
        ScriptedCluster.play(
                ALONE,
                started -> {
                    cluster = started;
                    master = cluster.brokers.get(0);
                    cluster.pass(3);
                    cluster.createTopic(master);
                    script.run();
                });
    }

    private void send(String... tags) {
        for (String tag : tags) {
            var properties = MessageProperties.builder().put(PropertyKeys.TAGS, tag);
            cluster.call(master.address(), Producers.request(0, 0, properties, tag));
        }
        cluster.pass(1);
    }

    /** In the body, ' stands for ". */
    private void tell(int code, String body) {
        var request =
                RemotingCommand.request(
                        code, CommandHeader.EMPTY, body.replace('\'', '"').getBytes(UTF_8));
        RemotingCommand answer = cluster.call(master.address(), request).orElseThrow();
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
    }

    private static SubscriptionData subscription(String topic, String tags) {
        return new SubscriptionData(topic, tags, "TAG", 0, Set.of(), Set.of(), false);
    }

    /** It pulls queue 0 of its first topic. */
    private final class Member {
        private final Caller client = cluster.newClient(ProcessorTable.NONE);
        private final List<SubscriptionData> wanted;
        private long offset;

        Member(SubscriptionData... wanted) {
            this.wanted = List.of(wanted);
            sendHeartbeat();
        }

        void sendHeartbeat() {
            var data =
                    new ConsumerData(
                            Reader.GROUP,
                            ConsumeType.CONSUME_PASSIVELY,
                            MessageModel.CLUSTERING,
                            ConsumeFrom.CONSUME_FROM_FIRST_OFFSET,
                            wanted,
                            false);
            byte[] body = new HeartbeatData(id(), List.of(), List.of(data), 0, false).toJson();
            call(RemotingCommand.request(RequestCode.HEART_BEAT, CommandHeader.EMPTY, body));
        }

        void leave() {
            call(
                    RemotingCommand.request(
                            RequestCode.UNREGISTER_CLIENT,
                            new UnregisterClientRequestHeader(id(), "", Reader.GROUP)));
        }

        private String id() {
            return "id" + wanted.hashCode();
        }

        /** Gives up after 15 minutes. */
        double secondsUntilMessage(Member... others) {
            long begin = cluster.time.now();
            double seconds = 0;
            while (!pulls() && seconds < 900) {
                cluster.pass(1);
                sendHeartbeat();
                List.of(others).forEach(Member::sendHeartbeat);
                seconds = (double) (cluster.time.now() - begin) / Timeline.SECOND;
            }
            return seconds;
        }

        private boolean pulls() {
            var header =
                    new PullMessageRequestHeader(
                            Reader.GROUP,
                            wanted.get(0).topic(),
                            0,
                            offset,
                            32,
                            0,
                            0,
                            0,
                            "",
                            0,
                            "TAG",
                            1 << 20,
                            -1,
                            "");
            RemotingCommand answer =
                    call(RemotingCommand.request(RequestCode.PULL_MESSAGE, header));
            offset = answer.fields().requireLong("nextBeginOffset");
            return !RecordDecoder.decodeAll(answer.bodyBytes()).isEmpty();
        }

        private RemotingCommand call(RemotingCommand request) {
            return cluster.call(client, master.address(), request).orElseThrow();
        }
    }
}
