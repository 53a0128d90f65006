package io.apogeemq.broker;

import static io.apogeemq.common.access.Action.PUB;
import static io.apogeemq.common.access.Action.SUB;
import static io.apogeemq.remoting.code.ResponseCode.SUCCESS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.remoting.access.RequestSignature;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.heartbeat.HeartbeatData;
import io.apogeemq.remoting.protocol.heartbeat.ProducerData;
import io.apogeemq.remoting.protocol.pop.AckMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.ChangeInvisibleTimeRequestHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageResponseHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import io.apogeemq.remoting.protocol.topic.CreateTopicRequestHeader;
import io.apogeemq.remoting.protocol.user.AclInfo;
import io.apogeemq.remoting.protocol.user.AclRequestHeader;
import io.apogeemq.remoting.protocol.user.UserInfo;
import io.apogeemq.remoting.protocol.user.UserRequestHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.Reply;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A user with one topic, one group and a connection of its own. It records all that the broker tells it. */
public final class Tenant implements AutoCloseable {
    static final String REPLY_TOPIC = "SampleCluster_REPLY_TOPIC";
    static final String PRODUCER_GROUP = "PG";
    private static final Credentials ROOT = new Credentials("root", "hush-root");

    final String topic;
    final String group;
    final Set<String> askedAbout = ConcurrentHashMap.newKeySet();
    final List<String> replies = new CopyOnWriteArrayList<>();
    private final StringBuffer heard = new StringBuffer();
    private final BrokerFixture broker;
    private final Credentials credentials;
    private final RemotingClient client;

    /** A broker with access control, which asks about transactions and delivers retries soon. */
    static BrokerFixture broker(Path directory, String... more) {
        Stream<String> settings =
                Stream.of(
                        "authorizationEnabled=true",
                        "initAuthenticationUser={\"username\":\"root\",\"password\":\"hush-root\"}",
                        "messageDelayLevel=1s",
                        "transactionTimeOut=100",
                        "transactionCheckInterval=100",
                        "transactionCheckMax=10000");
        return new BrokerFixture(
                directory, Stream.concat(settings, Stream.of(more)).toArray(String[]::new));
    }

    /** Creates the user and its topic. */
    public Tenant(BrokerFixture broker, String topic, String group) {
        this.broker = broker;
        this.topic = topic;
        this.group = group;
        this.credentials = new Credentials("user" + topic, "hush-" + topic);
        String name = "user" + topic;
        asRoot(
                RemotingCommand.request(
                        RequestCode.UPDATE_AND_CREATE_TOPIC,
                        new CreateTopicRequestHeader(
                                topic, "TBW102", 1, 1, 6, "SINGLE_TAG", 0, false, "", true)));
        asRoot(
                RemotingCommand.request(
                        RequestCode.AUTH_CREATE_USER,
                        new UserRequestHeader(name),
                        UserInfo.of(name, "hush-" + topic, "", "").toJson()));
        allow(
                Rule.allow(Resource.parse("Topic:" + topic), PUB, SUB),
                Rule.allow(Resource.parse("Group:" + group), SUB));
        this.client =
                new RemotingClient(
                        ClientConfig.DEFAULT,
                        broker.loops(),
                        ProcessorTable.builder()
                                .on(RequestCode.CHECK_TRANSACTION_STATE, this::asked)
                                .on(RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT, this::replied)
                                .build(),
                        ConnectionListener.NONE);
    }

    void allow(Rule... rules) {
        String name = "user" + topic;
        asRoot(
                RemotingCommand.request(
                        RequestCode.AUTH_CREATE_ACL,
                        new AclRequestHeader("User:" + name, "", ""),
                        AclInfo.of(name, List.of(rules)).toJson()));
    }

    void usePriorities() {
        asRoot(
                RemotingCommand.request(
                        RequestCode.UPDATE_AND_CREATE_TOPIC,
                        new CreateTopicRequestHeader(
                                topic,
                                "TBW102",
                                2,
                                2,
                                6,
                                "SINGLE_TAG",
                                0,
                                false,
                                "+message.type=PRIORITY",
                                false)));
    }

    void allowReplies() {
        allow(Rule.allow(Resource.parse("Topic:" + REPLY_TOPIC), PUB));
    }

    void asRoot(RemotingCommand request) {
        Answer answer = broker.call(RequestSignature.sign(request, ROOT));
        assertEquals(SUCCESS, answer.code(), answer.remark());
    }

    /** What a queue holds, whoever may read it. */
    static List<MessageExt> stored(BrokerFixture broker, String topic) {
        return broker.call(RequestSignature.sign(pull("TOOLS_CONSUMER", topic, 0), ROOT))
                .messages();
    }

    private void asked(RemotingCommand request, Reply reply) {
        String body = text(RecordDecoder.decode(ByteBuffer.wrap(request.bodyBytes())).body());
        heard.append(body);
        askedAbout.add(body);
    }

    private void replied(RemotingCommand request, Reply reply) {
        heard.append(text(request.bodyBytes()));
        replies.add(text(request.bodyBytes()));
        reply.send(RemotingCommand.response(SUCCESS, null));
    }

    public boolean hasHeard(String text) {
        return heard.indexOf(text) >= 0;
    }

    String retryTopic() {
        return "%RETRY%" + group;
    }

    public Answer call(RemotingCommand request) {
        Answer answer =
                BrokerFixture.get(
                        broker.callAsync(client, RequestSignature.sign(request, credentials)));
        heard.append(answer.remark()).append(answer.fields()).append(text(answer.body()));
        return answer;
    }

    Answer succeeds(RemotingCommand request) {
        Answer answer = call(request);
        assertEquals(SUCCESS, answer.code(), answer.remark());
        return answer;
    }

    void connect(String clientId) {
        var data =
                new HeartbeatData(
                        clientId, List.of(new ProducerData(PRODUCER_GROUP)), List.of(), 0, false);
        succeeds(
                RemotingCommand.request(
                        RequestCode.HEART_BEAT, CommandHeader.EMPTY, data.toJson()));
    }

    /** The id is its unique key, its key and its message group. */
    Answer send(String to, String id, String properties, String body) {
        String all =
                "UNIQ_KEY\1" + id + "\2KEYS\1" + id + "\2__SHARDINGKEY\1" + id + '\2' + properties;
        return succeeds(message(RequestCode.SEND_MESSAGE_V2, to, all, body));
    }

    Answer begin(String id, String body) {
        return send(topic, id, "TRAN_MSG\1true\2PGROUP\1" + PRODUCER_GROUP + '\2', body);
    }

    void request(String clientId, String id, String body) {
        send(topic, id, call(clientId, id), body);
    }

    int reply(String to, String clientId, String id, String body) {
        return call(message(RequestCode.SEND_REPLY_MESSAGE_V2, to, call(clientId, id), body))
                .code();
    }

    private static String call(String clientId, String id) {
        return "REPLY_TO_CLIENT\1" + clientId + "\2CORRELATION_ID\1" + id + '\2';
    }

    static RemotingCommand message(int code, String to, String properties, String body) {
        return RemotingCommand.request(
                code, BrokerFixture.sendHeader(to, 0).asV2(properties), body.getBytes(ISO_8859_1));
    }

    int sendBack(long physicalOffset) {
        var header =
                new ConsumerSendMsgBackRequestHeader(physicalOffset, group, 0, "", "", false, 16);
        return call(RemotingCommand.request(RequestCode.CONSUMER_SEND_MSG_BACK, header)).code();
    }

    /** All messages that its group gets from a topic. */
    List<MessageExt> pullAll(String from) {
        List<MessageExt> all = new CopyOnWriteArrayList<>();
        for (long offset = 0; ; ) {
            Answer answer = call(pull(group, from, offset));
            all.addAll(answer.messages());
            long next = Long.parseLong(answer.fields().getOrDefault("nextBeginOffset", "0"));
            if (next <= offset) {
                return all;
            }
            offset = next;
        }
    }

    private static RemotingCommand pull(String group, String from, long offset) {
        return RemotingCommand.request(
                RequestCode.PULL_MESSAGE,
                out -> {
                    out.put("consumerGroup", group);
                    out.put("topic", from);
                    out.put("queueId", "0");
                    out.put("queueOffset", Long.toString(offset));
                    out.put("maxMsgNums", "32");
                    out.put("sysFlag", Integer.toString(PullSysFlag.SUBSCRIPTION));
                    out.put("commitOffset", "0");
                    out.put("suspendTimeoutMillis", "0");
                    out.put("subscription", "*");
                    out.put("subVersion", "0");
                });
    }

    /** Leases messages for an hour. */
    List<PoppedMessage> pop(int most) {
        Answer answer =
                call(
                        RemotingCommand.request(
                                RequestCode.POP_MESSAGE,
                                out -> {
                                    out.put("consumerGroup", group);
                                    out.put("topic", topic);
                                    out.put("queueId", "-1");
                                    out.put("maxMsgNums", Integer.toString(most));
                                    out.put("invisibleTime", "3600000");
                                    out.put("pollTime", "0");
                                    out.put("initMode", "0");
                                }));
        if (answer.code() != SUCCESS) {
            return List.of();
        }
        var header =
                new PopMessageResponseHeader(
                        answer.number("popTime"),
                        answer.number("invisibleTime"),
                        (int) answer.number("reviveQid"),
                        answer.number("restNum"),
                        answer.fields().get("startOffsetInfo"),
                        answer.fields().get("msgOffsetInfo"),
                        "");
        return PoppedMessage.allOf(header, answer.messages(), "brk-a");
    }

    void orderByKey() {
        String json = "{\"groupName\":\"" + group + "\",\"attributes\":{\"+order\":\"key\"}}";
        asRoot(
                RemotingCommand.request(
                        RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                        CommandHeader.EMPTY,
                        json.getBytes(ISO_8859_1)));
    }

    void ack(PoppedMessage popped) {
        succeeds(
                RemotingCommand.request(
                        RequestCode.ACK_MESSAGE,
                        AckMessageRequestHeader.of(group, topic, popped.receipt(), false)));
    }

    void fail(PoppedMessage popped) {
        succeeds(
                RemotingCommand.request(
                        RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                        ChangeInvisibleTimeRequestHeader.of(group, topic, popped.receipt(), 0)));
    }

    /** Sends a message and fails on it, which leaves a copy in the group's POP retry topic. Returns the copy. */
    MessageExt retryByPop(String id, String body) {
        send(topic, id, "", body);
        fail(eventually(() -> pop(1), found -> !found.isEmpty()).get(0));
        return eventually(() -> stored(broker, retryTopic() + '_' + topic), it -> !it.isEmpty())
                .get(0);
    }

    static <T> T eventually(Callable<T> look, Predicate<T> isReached) {
        return await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .until(look, isReached);
    }

    static List<String> bodies(List<MessageExt> messages) {
        return messages.stream().map(it -> text(it.body())).sorted().toList();
    }

    static String text(byte[] bytes) {
        return new String(bytes, ISO_8859_1);
    }

    @Override
    public void close() {
        client.close();
    }
}
