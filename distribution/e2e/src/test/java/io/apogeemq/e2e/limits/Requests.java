package io.apogeemq.e2e.limits;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Requests as any client could write them, without its retries and checks. */
public final class Requests {
    static final String BROKER = "broker-a";

    private Requests() {}

    /** @param fields pairs like {@code topic=T}, separated by spaces */
    public static RemotingCommand request(int code, String fields, String body) {
        return request(code, fields, body.getBytes(UTF_8));
    }

    public static RemotingCommand request(int code, String fields, byte[] body) {
        return RemotingCommand.request(
                code,
                out -> {
                    for (String field : fields.split(" ", -1)) {
                        int split = field.indexOf('=');
                        if (split > 0) {
                            out.put(field.substring(0, split), field.substring(split + 1));
                        }
                    }
                },
                body);
    }

    static String list(int count, IntFunction<String> element) {
        return IntStream.range(0, count)
                .mapToObj(element)
                .collect(Collectors.joining(",", "[", "]"));
    }

    public static RemotingCommand json(int code, String body) {
        return request(code, "", body.replace('\'', '"'));
    }

    public static RemotingCommand createTopic(String topic, int queues) {
        return createTopic(topic, queues, "");
    }

    public static RemotingCommand createTopic(String topic, int queues, String attributes) {
        return request(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                "topic=%s defaultTopic=TBW102 readQueueNums=%d writeQueueNums=%d perm=6 topicFilterType=SINGLE_TAG order=false attributes=%s"
                        .formatted(topic, queues, queues, attributes),
                "");
    }

    public static RemotingCommand send(String topic, int queueId) {
        return request(RequestCode.SEND_MESSAGE, sendFields(topic, queueId) + " sysFlag=0", "m");
    }

    public static RemotingCommand sendBatch(String topic, int messages) {
        ByteBuffer body = ByteBuffer.allocate(23 * messages);
        for (int i = 0; i < messages; i++) {
            body.putInt(23)
                    .putInt(0)
                    .putInt(0)
                    .putInt(0)
                    .putInt(1)
                    .put((byte) 'm')
                    .putShort((short) 0);
        }
        return request(
                RequestCode.SEND_MESSAGE,
                sendFields(topic, 0) + " sysFlag=0 batch=true",
                body.array());
    }

    public static RemotingCommand begin(String topic, int number) {
        return request(
                RequestCode.SEND_MESSAGE,
                sendFields(topic, 0)
                        + " sysFlag=4 properties=TRAN_MSG\1true\2PGROUP\1p\2UNIQ_KEY\1"
                        + topic
                        + number,
                "m");
    }

    private static String sendFields(String topic, int queueId) {
        return "producerGroup=p defaultTopic=TBW102 defaultTopicQueueNums=4 bornTimestamp=1 flag=0 topic="
                + topic
                + " queueId="
                + queueId;
    }

    public static RemotingCommand pull(
            String group, String topic, long offset, String filter, int waitMillis) {
        return request(
                RequestCode.PULL_MESSAGE,
                "consumerGroup=%s topic=%s queueId=0 queueOffset=%d maxMsgNums=32 sysFlag=6 commitOffset=0 suspendTimeoutMillis=%d subVersion=0 expressionType=TAG subscription=%s"
                        .formatted(group, topic, offset, waitMillis, filter),
                "");
    }

    public static RemotingCommand pop(String group, String topic, int waitMillis) {
        return request(
                RequestCode.POP_MESSAGE,
                "consumerGroup=%s topic=%s queueId=-1 maxMsgNums=32 invisibleTime=3600000 pollTime=%d initMode=0 order=false bornTime=%d"
                        .formatted(group, topic, waitMillis, System.currentTimeMillis()),
                "");
    }

    public static RemotingCommand commit(String group, String topic, int queueId) {
        return request(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                "consumerGroup=%s topic=%s queueId=%d commitOffset=0"
                        .formatted(group, topic, queueId),
                "");
    }

    public static RemotingCommand producers(int count, IntFunction<String> group) {
        return json(
                RequestCode.HEART_BEAT,
                "{'clientID':'c','producerDataSet':"
                        + list(count, i -> "{'groupName':'" + group.apply(i) + "'}")
                        + "}");
    }

    public static RemotingCommand consumer(
            String group, int subscriptions, IntFunction<String> topic, int tags) {
        return consumer("c", group, subscriptions, topic, tags);
    }

    public static RemotingCommand consumer(
            String clientId, String group, int subscriptions, IntFunction<String> topic, int tags) {
        String sets =
                "'tagsSet':"
                        + list(tags, i -> "'t" + i + "'")
                        + ",'codeSet':"
                        + list(tags, i -> "" + (1000 + i));
        return json(
                RequestCode.HEART_BEAT,
                "{'clientID':'"
                        + clientId
                        + "','consumerDataSet':[{'groupName':'"
                        + group
                        + "','subscriptionDataSet':"
                        + list(
                                subscriptions,
                                i ->
                                        "{'topic':'"
                                                + topic.apply(i)
                                                + "','subString':'*',"
                                                + sets
                                                + "}")
                        + "}]}");
    }

    public static RemotingCommand lock(String group, String topic, int queues) {
        return json(
                RequestCode.LOCK_BATCH_MQ,
                "{'consumerGroup':'"
                        + group
                        + "','clientId':'c','mqSet':"
                        + list(
                                queues,
                                i ->
                                        "{'topic':'%s','brokerName':'%s','queueId':%d}"
                                                .formatted(topic, BROKER, i))
                        + "}");
    }
}
