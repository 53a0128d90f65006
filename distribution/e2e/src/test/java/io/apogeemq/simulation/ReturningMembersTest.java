package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.group.ConsumerGroupHeader;
import io.apogeemq.remoting.protocol.group.GetConsumerListByGroupResponseBody;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.protocol.heartbeat.HeartbeatData;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.heartbeat.UnregisterClientRequestHeader;
import io.apogeemq.remoting.protocol.lag.GetLagRequestHeader;
import io.apogeemq.remoting.protocol.lag.LagReport;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RequestProcessor;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** After a start or a change of the master, consumers return one by one, and pull before their heartbeat. */
class ReturningMembersTest {
    private static final Layout ALONE =
            new Layout(Layout.Kind.ASYNC_MASTER, 1, 1, MASTER_FLUSH, false, false);
    private static final Layout THREE =
            new Layout(Layout.Kind.ELECTED, 3, 2, MASTER_FLUSH, false, false);
    private static final long VERSION = 7;
    private static final SubscriptionData PAID = subscription("TAG", "paid");

    private enum Event {
        RESTART,
        KILL,
        HAND_OVER,
        FAILOVER
    }

    private ScriptedCluster cluster;
    private BrokerHost master;

    @ParameterizedTest
    @EnumSource(Event.class)
    void noListIsGivenUntilAllAreBack(Event event) {
        play(
                event,
                () -> {
                    join("a", PAID);
                    join("b", PAID);
                    happen(event);

                    Caller first = join("a", PAID);
                    assertEquals(List.of(), members(first));
                    join("b", PAID);
                    assertEquals(List.of("a", "b"), members(first));
                });
    }

    @Test
    void aMemberThatIsGoneIsAwaitedFor35SecondsAndThenTheOthersAreTold() {
        play(
                Event.RESTART,
                () -> {
                    join("a", PAID);
                    join("b", PAID);
                    happen(Event.RESTART);
                    var notices = new AtomicInteger();
                    Caller next = counting(notices);
                    join(next, "b", PAID);
                    cluster.pass(30);
                    assertEquals(List.of(), members(next));
                    notices.set(0);
                    cluster.pass(6);
                    assertEquals(1, notices.get());
                    assertEquals(List.of("b"), members(next));
                });
    }

    @ParameterizedTest
    @EnumSource(Event.class)
    void anApplicationThatHasRestartedTooIsToldWithinSeconds(Event event) {
        play(
                event,
                () -> {
                    join("a", PAID);
                    join("b", PAID);
                    happen(event);
                    var notices = new AtomicInteger();

                    Caller next = join(counting(notices), "c", PAID);
                    assertEquals(List.of(), members(next));
                    notices.set(0);
                    cluster.pass(6);

                    assertEquals(1, notices.get());
                    assertEquals(List.of("c"), members(next));
                });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8})
    void anotherRestartDoesNotBringBackTheLongWait(int secondsBetween) {
        play(
                Event.RESTART,
                () -> {
                    join("a", PAID);
                    happen(Event.RESTART);
                    join("b", PAID);
                    cluster.pass(secondsBetween);
                    happen(Event.RESTART);

                    Caller next = join("b", PAID);
                    cluster.pass(5);

                    assertEquals(List.of("b"), members(next));
                });
    }

    @Test
    void aNewMemberTakesThePlaceOfASilentOneBesideOneThatRuns() {
        play(
                Event.RESTART,
                () -> {
                    join("a", PAID);
                    join("b", PAID);
                    happen(Event.RESTART);

                    Caller running = join("a", PAID);
                    join("c", PAID);
                    cluster.pass(5);

                    assertEquals(List.of("a", "c"), members(running));
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberThatPullsOrCommitsIsAwaitedUntilItsConnectionCloses(boolean pulls) {
        play(
                Event.RESTART,
                () -> {
                    join("a", PAID);
                    happen(Event.RESTART);
                    Caller next = join("b", PAID);
                    Caller running = cluster.newClient(ProcessorTable.NONE);

                    if (pulls) {
                        pull(running, "TAG", VERSION);
                    } else {
                        commit(running);
                    }
                    cluster.pass(20);
                    assertEquals(List.of(), members(next));

                    running.close();
                    cluster.pass(1);
                    assertEquals(List.of("b"), members(next));
                });
    }

    /** While a broker is down, members go on with other brokers, and their versions or ids change. */
    @ParameterizedTest
    @CsvSource({"a,true", "a,false", "c,true", "c,false"})
    void onlyAMemberWithoutQueuesEndsTheWait(String id, boolean hasQueue) {
        play(
                Event.RESTART,
                () -> {
                    join("a", PAID);
                    join("b", PAID);
                    happen(Event.RESTART);
                    String queue =
                            "{\"brokerName\":\"other\",\"queueId\":0,\"topic\":\"%s\"}:{}"
                                    .formatted(Producers.TOPIC);
                    byte[] info =
                            ("{\"mqTable\":{" + (hasQueue ? queue : "") + "}}")
                                    .getBytes(StandardCharsets.UTF_8);
                    Caller next =
                            clientWith(
                                    RequestCode.GET_CONSUMER_RUNNING_INFO,
                                    (request, reply) -> reply.succeed(CommandHeader.EMPTY, info));

                    join(next, id, subscription("TAG", "paid", VERSION + 1));
                    cluster.pass(6);

                    assertEquals(hasQueue ? List.of() : List.of(id), members(next));
                });
    }

    @Test
    void nobodyWaitsForMembersThatHaveLeft() {
        play(
                Event.RESTART,
                () -> {
                    Caller closing = join("a", PAID);
                    join("b", PAID);
                    cluster.pass(6);
                    closing.close();
                    cluster.time.sleep(100 * Timeline.MILLISECOND);
                    happen(Event.RESTART);

                    Caller next = join("c", PAID);
                    call(
                            cluster.newClient(ProcessorTable.NONE),
                            RemotingCommand.request(
                                    RequestCode.UNREGISTER_CLIENT,
                                    new UnregisterClientRequestHeader("b", "", Reader.GROUP)));
                    assertEquals(List.of("c"), members(next));
                });
    }

    @ParameterizedTest
    @EnumSource(Event.class)
    void aGroupThatBroadcastLastHasNoLagUntilASharingMemberReturns(Event event) {
        play(
                event,
                () -> {
                    SubscriptionData all = subscription("TAG", "*");
                    Caller sharing = join("a", all);
                    commit(sharing);
                    Caller broadcasting =
                            join(
                                    cluster.newClient(ProcessorTable.NONE),
                                    "b",
                                    all,
                                    MessageModel.BROADCASTING);
                    cluster.pass(1);
                    assertEquals(1, lag());
                    sharing.close();
                    cluster.pass(1);
                    broadcasting.close();

                    happen(event);

                    assertEquals(0, lag());
                    join("c", all);
                    assertEquals(1, lag());
                });
    }

    /** These clients compare the tags themselves, so an unwanted message does no harm. */
    @ParameterizedTest
    @EnumSource(Event.class)
    void pullsByTagAreServedWithoutAHeartbeat(Event event) {
        play(
                event,
                () -> {
                    join("a", PAID);
                    happen(event);

                    Caller silent = cluster.newClient(ProcessorTable.NONE);
                    assertEquals(List.of("paid"), tags(pull(silent, "TAG", VERSION)));
                    for (long other : List.of(0L, VERSION + 1)) { // it may be another filter
                        assertEquals(List.of("open", "paid"), tags(pull(silent, "TAG", other)));
                    }
                    assertEquals(
                            ResponseCode.SUBSCRIPTION_NOT_EXIST, pull(silent, "SQL92", 0).code());
                });
    }

    /** Go's client names no version in a pull, and answers only a question with its own id. */
    @Test
    void aClientIsAskedByItsId() {
        play(
                Event.RESTART,
                () -> {
                    SubscriptionData old = subscription("SQL92", "TAGS = 'paid'");
                    join("a", old);
                    join("b", old);
                    happen(Event.RESTART);

                    byte[] info =
                            WireJson.text(
                                            out ->
                                                    out.beginObject()
                                                            .objects(
                                                                    "subscriptionSet",
                                                                    List.of(
                                                                            subscription(
                                                                                    "SQL92",
                                                                                    "TAGS = 'open'")))
                                                            .endObject())
                                    .getBytes(StandardCharsets.UTF_8);
                    RequestProcessor asB =
                            (request, reply) ->
                                    reply.send(
                                            request.fields().requireString("clientId").equals("b")
                                                    ? RemotingCommand.response(0, null, null, info)
                                                    : RemotingCommand.response(
                                                            1, "no such client"));
                    Caller go = clientWith(RequestCode.GET_CONSUMER_RUNNING_INFO, asB);
                    assertEquals(List.of(), tags(pull(go, "SQL92", 0)));
                    cluster.pass(1);
                    assertEquals(List.of("open"), tags(pull(go, "SQL92", 0)));
                });
    }

    private void play(Event event, Runnable script) {
        boolean isElected = event == Event.HAND_OVER || event == Event.FAILOVER;
        ScriptedCluster.play(
                isElected ? THREE : ALONE,
                isElected ? BrokerHost::preferLast : brokers -> {},
                started -> {
                    cluster = started;
                    master = cluster.brokers.get(cluster.brokers.size() - 1);
                    cluster.await("it leads", () -> !isElected || cluster.isElected(master));
                    cluster.pass(3);
                    cluster.createTopic(master);
                    for (String tag : List.of("open", "paid")) {
                        var properties = MessageProperties.builder().put(PropertyKeys.TAGS, tag);
                        cluster.call(master.address(), Producers.request(0, 0, properties, tag));
                    }
                    script.run();
                });
    }

    private void happen(Event event) {
        boolean returns = event == Event.RESTART || event == Event.KILL;
        long down = returns ? Timeline.SECOND : ScriptedCluster.FOR_GOOD;
        if (event == Event.KILL || event == Event.FAILOVER) {
            cluster.pass(7); // until the members are saved
            master.kill(down);
        } else {
            master.stop(down);
        }
        if (returns) {
            cluster.await("it is back", master::isRunning);
        } else {
            cluster.await("another broker leads", () -> !cluster.isElected(master));
            master = cluster.brokers.stream().filter(cluster::isElected).findFirst().orElseThrow();
        }
        cluster.pass(2);
    }

    private static SubscriptionData subscription(String type, String expression) {
        return subscription(type, expression, VERSION);
    }

    private static SubscriptionData subscription(String type, String expression, long version) {
        return new SubscriptionData(
                Producers.TOPIC, expression, type, version, Set.of(), Set.of(), false);
    }

    private Caller clientWith(int code, RequestProcessor processor) {
        return cluster.newClient(ProcessorTable.builder().on(code, processor).build());
    }

    private Caller counting(AtomicInteger notices) {
        return clientWith(
                RequestCode.NOTIFY_CONSUMER_IDS_CHANGED,
                (request, reply) -> notices.incrementAndGet());
    }

    private void commit(Caller client) {
        var header = new UpdateConsumerOffsetRequestHeader(Reader.GROUP, Producers.TOPIC, 0, 1);
        call(client, RemotingCommand.request(RequestCode.UPDATE_CONSUMER_OFFSET, header));
    }

    private Caller join(String clientId, SubscriptionData wanted) {
        return join(cluster.newClient(ProcessorTable.NONE), clientId, wanted);
    }

    private Caller join(Caller client, String clientId, SubscriptionData wanted) {
        return join(client, clientId, wanted, MessageModel.CLUSTERING);
    }

    private Caller join(
            Caller client, String clientId, SubscriptionData wanted, MessageModel model) {
        var consumer =
                new ConsumerData(
                        Reader.GROUP,
                        ConsumeType.CONSUME_PASSIVELY,
                        model,
                        ConsumeFrom.CONSUME_FROM_FIRST_OFFSET,
                        List.of(wanted),
                        false);
        byte[] body = new HeartbeatData(clientId, List.of(), List.of(consumer), 0, false).toJson();
        call(client, RemotingCommand.request(RequestCode.HEART_BEAT, CommandHeader.EMPTY, body));
        return client;
    }

    private long lag() {
        var request =
                RemotingCommand.request(
                        RequestCode.GET_LAG, GetLagRequestHeader.of(Reader.GROUP, Producers.TOPIC));
        return WireJson.read(
                        cluster.call(master.address(), request).orElseThrow().bodyBytes(),
                        LagReport.class)
                .total()
                .behind();
    }

    private List<String> members(Caller client) {
        var header = new ConsumerGroupHeader(Reader.GROUP);
        RemotingCommand answer =
                call(
                        client,
                        RemotingCommand.request(RequestCode.GET_CONSUMER_LIST_BY_GROUP, header));
        return answer.code() == ResponseCode.SUCCESS
                ? WireJson.read(answer.bodyBytes(), GetConsumerListByGroupResponseBody.class)
                        .consumerIdList()
                : List.of();
    }

    private RemotingCommand pull(Caller client, String type, long version) {
        var header =
                new PullMessageRequestHeader(
                        Reader.GROUP,
                        Producers.TOPIC,
                        0,
                        0,
                        32,
                        0,
                        0,
                        0,
                        "",
                        version,
                        type,
                        1 << 20,
                        -1,
                        "");
        return call(client, RemotingCommand.request(RequestCode.PULL_MESSAGE, header));
    }

    private static List<String> tags(RemotingCommand answer) {
        return RecordDecoder.decodeAll(answer.bodyBytes()).stream()
                .map(it -> new String(it.body(), StandardCharsets.UTF_8))
                .toList();
    }

    private RemotingCommand call(Caller client, RemotingCommand request) {
        return cluster.call(client, master.address(), request).orElseThrow();
    }
}
