package io.apogeemq.e2e.differential;

import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.ChangeInvisibleDurationResponse;
import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.EndTransactionRequest;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueRequest;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.Language;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.NotifyClientTerminationRequest;
import apache.rocketmq.v2.QueryAssignmentRequest;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.RecallMessageRequest;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.SendResultEntry;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.SystemProperties;
import apache.rocketmq.v2.TransactionResolution;
import com.google.protobuf.ByteString;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.grpc.message.Times;
import io.apogeemq.remoting.code.RequestCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A producer and a consumer of the gRPC SDKs make every call, with good and bad arguments. */
final class GrpcPlay extends Play {
    private static final long LONGER_THAN_THE_TEST = 3_600_000;

    private final Language language = oneOf(Language.JAVA, Language.GOLANG, Language.CPP);
    private final GrpcClient producer =
            new GrpcClient(name("producer"), language, stage.grpcPort());
    private final GrpcClient consumer =
            new GrpcClient(name("consumer"), language, stage.grpcPort());
    private final boolean isOrderly = stage.seed() % 2 == 0;
    private final String group = group("group", "'consumeMessageOrderly':" + isOrderly + ",");
    private final Map<MessageType, String> topics = new LinkedHashMap<>();

    GrpcPlay(Stage stage) {
        super(stage);
    }

    @Override
    void play() {
        for (MessageType type :
                List.of(
                        MessageType.NORMAL,
                        MessageType.FIFO,
                        MessageType.DELAY,
                        MessageType.TRANSACTION,
                        MessageType.PRIORITY)) {
            topics.put(type, routedTopic(type.name(), "+message.type=" + type));
        }
        start();
        consume(isOrderly ? MessageType.FIFO : MessageType.NORMAL);
        if (!isOrderly) {
            consume(MessageType.PRIORITY);
        }
        transactions();
        delays();
        sendOddOnes();
        receiveOddly();
        seen.see(
                "termination",
                consumer.call()
                        .notifyClientTermination(
                                NotifyClientTerminationRequest.newBuilder()
                                        .setGroup(named(group))
                                        .build())
                        .getStatus()
                        .getCode());
    }

    private String routedTopic(String part, String attributes) {
        String topic = topic(part, 1, 6, attributes);
        try (Wire nameServer = new Wire(stage.nameServer())) {
            Deadline.await(
                    () ->
                            nameServer
                                            .call(
                                                    dialect,
                                                    RequestCode.GET_ROUTEINFO_BY_TOPIC,
                                                    map("topic", topic),
                                                    new byte[0])
                                            .code()
                                    == 0,
                    () -> "no route of " + topic);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return topic;
    }

    private void start() {
        var publishing = Settings.newBuilder();
        var subscribing = Settings.newBuilder();
        subscribing.getSubscriptionBuilder().setGroup(named(group));
        for (String topic : topics.values()) {
            publishing.getPublishingBuilder().addTopics(named(topic));
            subscribing
                    .getSubscriptionBuilder()
                    .addSubscriptionsBuilder()
                    .setTopic(named(topic))
                    .setExpression(everything());
        }
        see("settings of a producer", producer.start(ClientType.PRODUCER, publishing));
        ClientType type = oneOf(ClientType.SIMPLE_CONSUMER, ClientType.PUSH_CONSUMER);
        Settings.Builder settings = consumer.start(type, subscribing).toBuilder();
        seen.see(
                "whether the first retry delay comes twice in " + language,
                dropRepeatedDelay(settings));
        see("settings of a " + type, settings.build());
        see(
                "heartbeat",
                consumer.call()
                        .heartbeat(
                                HeartbeatRequest.newBuilder()
                                        .setGroup(named(group))
                                        .setClientType(type)
                                        .build())
                        .getStatus());
        see(
                "heartbeat",
                producer.call()
                        .heartbeat(
                                HeartbeatRequest.newBuilder()
                                        .setClientType(ClientType.PRODUCER)
                                        .build())
                        .getStatus());
        for (String topic :
                List.of(
                        topics.get(MessageType.FIFO),
                        topics.get(MessageType.PRIORITY),
                        routedTopic("untyped", ""),
                        name("none"),
                        "a b",
                        "TBW102")) {
            see(
                    "route of " + topic,
                    producer.call()
                            .queryRoute(
                                    QueryRouteRequest.newBuilder()
                                            .setTopic(named(topic))
                                            .setEndpoints(producer.endpoints)
                                            .build()));
            see(
                    "assignment of " + topic,
                    consumer.call()
                            .queryAssignment(
                                    QueryAssignmentRequest.newBuilder()
                                            .setTopic(named(topic))
                                            .setGroup(named(group))
                                            .setEndpoints(consumer.endpoints)
                                            .build()));
        }
    }

    private void consume(MessageType type) {
        String topic = topics.get(type);
        for (int round = 1; round <= 6; round++) {
            Message.Builder message = message(type);
            if (random.nextBoolean()) {
                message.getSystemPropertiesBuilder().setTag("t").addKeys("k").addKeys("键");
                message.putUserProperties("a", "ü€😀");
            }
            if (random.nextBoolean()) {
                message.getSystemPropertiesBuilder().setTraceContext("trace");
            }
            see("send", send(message));
            see("as a remoting client gets it", read(topic, 0, round - 1));
            Message received = receive(topic);
            if (round == 1) {
                see("change", change(received, 1000));
                received = receive(topic);
            }
            switch (random.nextInt(3)) {
                case 0 -> see("ack", ack(received));
                case 1 -> {
                    Message.Builder renewed = received.toBuilder();
                    renewed.getSystemPropertiesBuilder()
                            .setReceiptHandle(
                                    change(received, LONGER_THAN_THE_TEST).getReceiptHandle());
                    see("ack after a change", ack(renewed.build()));
                }
                default ->
                        see(
                                "dead letter",
                                consumer.call()
                                        .forwardMessageToDeadLetterQueue(
                                                ForwardMessageToDeadLetterQueueRequest.newBuilder()
                                                        .setGroup(named(group))
                                                        .setTopic(named(topic))
                                                        .setMessageId(
                                                                received.getSystemProperties()
                                                                        .getMessageId())
                                                        .setReceiptHandle(
                                                                received.getSystemProperties()
                                                                        .getReceiptHandle())
                                                        .build()));
            }
        }
    }

    private void transactions() {
        String topic = topics.get(MessageType.TRANSACTION);
        for (var decision : List.of(TransactionResolution.ROLLBACK, TransactionResolution.COMMIT)) {
            SendResultEntry half = send(message(MessageType.TRANSACTION)).getEntries(0);
            see(
                    decision.name(),
                    producer.call()
                            .endTransaction(
                                    EndTransactionRequest.newBuilder()
                                            .setTopic(named(topic))
                                            .setMessageId(half.getMessageId())
                                            .setTransactionId(half.getTransactionId())
                                            .setResolution(decision)
                                            .build()));
        }
        receive(topic);
    }

    private void delays() {
        String topic = topics.get(MessageType.DELAY);
        Message.Builder late = message(MessageType.DELAY);
        late.getSystemPropertiesBuilder()
                .setDeliveryTimestamp(
                        Times.timestamp(System.currentTimeMillis() + LONGER_THAN_THE_TEST));
        String handle = send(late).getEntries(0).getRecallHandle();
        see(
                "recall",
                producer.call()
                        .recallMessage(
                                RecallMessageRequest.newBuilder()
                                        .setTopic(named(topic))
                                        .setRecallHandle(handle)
                                        .build()));
        see("send that is due", send(message(MessageType.DELAY)));
        receive(topic);
    }

    private void sendOddOnes() {
        Map<String, Consumer<Message.Builder>> changes = new LinkedHashMap<>();
        changes.put("no body", it -> it.clearBody());
        changes.put("no id", it -> it.getSystemPropertiesBuilder().clearMessageId());
        changes.put("a blank in the id", it -> it.getSystemPropertiesBuilder().setMessageId("a b"));
        changes.put("no type", it -> it.getSystemPropertiesBuilder().clearMessageType());
        changes.put("no born time", it -> it.getSystemPropertiesBuilder().clearBornTimestamp());
        changes.put("an empty tag", it -> it.getSystemPropertiesBuilder().setTag(""));
        changes.put("a tag with a bar", it -> it.getSystemPropertiesBuilder().setTag("a|b"));
        changes.put("an empty key", it -> it.getSystemPropertiesBuilder().addKeys(""));
        changes.put("a key with a blank", it -> it.getSystemPropertiesBuilder().addKeys("a b"));
        changes.put(
                "an empty message group",
                it -> it.getSystemPropertiesBuilder().setMessageGroup(""));
        changes.put("a message group", it -> it.getSystemPropertiesBuilder().setMessageGroup("g"));
        changes.put("an empty property", it -> it.putUserProperties("a", ""));
        changes.put("a property without a name", it -> it.putUserProperties("", "a"));
        changes.put("a property with a line feed", it -> it.putUserProperties("a", "b\nc"));
        changes.put("a long property", it -> it.putUserProperties("a", "x".repeat(17_000)));
        for (String name :
                List.of(
                        "TAGS",
                        "DELAY",
                        "BUYER_ID",
                        "TTL",
                        "CLUSTER",
                        "TRACE_CONTEXT",
                        "MSG_TYPE",
                        "__SHARDINGKEY",
                        "INNER_NUM",
                        "REDIRECT",
                        "DUP_INFO",
                        "CORRELATION_ID",
                        "INSTANCE_ID")) {
            changes.put("the property " + name, it -> it.putUserProperties(name, "0"));
        }
        changes.put("no topic", it -> it.setTopic(named(name("none"))));
        changes.put("a namespace", it -> it.getTopicBuilder().setResourceNamespace("space"));
        changes.put(
                "a message group, to a topic without a type",
                it ->
                        it.setTopic(named(name("untyped")))
                                .getSystemPropertiesBuilder()
                                .setMessageGroup("g"));
        String topic = routedTopic("odd", "+message.type=NORMAL");
        changes.forEach(
                (what, change) -> {
                    Message.Builder message = message(MessageType.NORMAL).setTopic(named(topic));
                    change.accept(message);
                    seen.see("send with " + what, send(message).getStatus().getCode());
                });
        SendMessageResponse batch =
                send(
                        message(MessageType.NORMAL).setTopic(named(topic)),
                        message(MessageType.NORMAL).setTopic(named(topic)));
        seen.see("batch", batch.getStatus().getCode() + " " + batch.getEntriesCount());
    }

    private void receiveOddly() {
        String topic = name("odd");
        Map<String, Consumer<ReceiveMessageRequest.Builder>> changes = new LinkedHashMap<>();
        changes.put(
                "an invisible time of 1 s", it -> it.setInvisibleDuration(Times.duration(1000)));
        changes.put(
                "an invisible time of a day",
                it -> it.setInvisibleDuration(Times.duration(86_400_000)));
        changes.put("a batch of 100", it -> it.setBatchSize(100));
        changes.put(
                "a bad filter",
                it -> it.getFilterExpressionBuilder().setType(FilterType.SQL).setExpression("a >"));
        changes.put("an empty filter", it -> it.clearFilterExpression());
        changes.put("no topic", it -> it.getMessageQueueBuilder().setTopic(named(name("none"))));
        changes.put("a bad group", it -> it.setGroup(named("a b")));
        changes.forEach(
                (what, change) -> {
                    ReceiveMessageRequest.Builder request =
                            receiving(topic).setGroup(named(group("odd" + seen.size(), "")));
                    change.accept(request);
                    seen.see("receive with " + what, answers(request).get(0).getStatus().getCode());
                });
        Message.Builder forged = message(MessageType.NORMAL);
        forged.getSystemPropertiesBuilder().setReceiptHandle("x");
        seen.see("ack with no receipt", ack(forged.build()).getStatus().getCode());
        seen.see("change with no receipt", change(forged.build(), 1000).getStatus().getCode());
    }

    private Message.Builder message(MessageType type) {
        Message.Builder message =
                Message.newBuilder()
                        .setTopic(named(topics.get(type)))
                        .setBody(ByteString.copyFromUtf8("m" + random.nextInt(1000)));
        SystemProperties.Builder system = message.getSystemPropertiesBuilder();
        system.setMessageId(nextId())
                .setMessageType(type)
                .setBornHost("host")
                .setBornTimestamp(Times.timestamp(BORN))
                .setBodyEncoding(Encoding.IDENTITY);
        if (type == MessageType.FIFO) {
            system.setMessageGroup("g");
        } else if (type == MessageType.PRIORITY) {
            system.setPriority(random.nextInt(3));
        } else if (type == MessageType.DELAY) {
            system.setDeliveryTimestamp(Times.timestamp(BORN));
        }
        return message;
    }

    private SendMessageResponse send(Message.Builder... messages) {
        var request = SendMessageRequest.newBuilder();
        List.of(messages).forEach(request::addMessages);
        return producer.call().sendMessage(request.build());
    }

    private ReceiveMessageRequest.Builder receiving(String topic) {
        var request = ReceiveMessageRequest.newBuilder().setGroup(named(group)).setBatchSize(32);
        request.getMessageQueueBuilder()
                .setTopic(named(topic))
                .setId(isOrderly ? 0 : -1)
                .getBrokerBuilder()
                .setName(BROKER);
        return request.setFilterExpression(everything())
                .setInvisibleDuration(Times.duration(LONGER_THAN_THE_TEST))
                .setLongPollingTimeout(Times.duration(5000));
    }

    private List<ReceiveMessageResponse> answers(ReceiveMessageRequest.Builder request) {
        List<ReceiveMessageResponse> answers = new ArrayList<>();
        consumer.call().receiveMessage(request.build()).forEachRemaining(answers::add);
        return answers;
    }

    /** Waits for the one message that the topic has for the group. */
    private Message receive(String topic) {
        List<ReceiveMessageResponse> answers = new ArrayList<>();
        Deadline.await(
                () -> {
                    answers.clear();
                    answers.addAll(answers(receiving(topic)));
                    return answers.get(0).getStatus().getCode() != Code.MESSAGE_NOT_FOUND;
                },
                () -> "nothing in " + topic);
        seen.see("receive", answers.stream().map(ReceiveMessageResponse::getContentCase).toList());
        see("received", answers.get(1).getMessage());
        return answers.get(1).getMessage();
    }

    private AckMessageResponse ack(Message message) {
        var request =
                AckMessageRequest.newBuilder().setGroup(named(group)).setTopic(message.getTopic());
        request.addEntriesBuilder()
                .setMessageId(message.getSystemProperties().getMessageId())
                .setReceiptHandle(message.getSystemProperties().getReceiptHandle());
        return consumer.call().ackMessage(request.build());
    }

    private ChangeInvisibleDurationResponse change(Message message, long millis) {
        return consumer.call()
                .changeInvisibleDuration(
                        ChangeInvisibleDurationRequest.newBuilder()
                                .setGroup(named(group))
                                .setTopic(message.getTopic())
                                .setMessageId(message.getSystemProperties().getMessageId())
                                .setReceiptHandle(message.getSystemProperties().getReceiptHandle())
                                .setInvisibleDuration(Times.duration(millis))
                                .build());
    }

    private static Resource named(String name) {
        return Resource.newBuilder().setName(name).build();
    }

    private static FilterExpression everything() {
        return FilterExpression.newBuilder().setType(FilterType.TAG).setExpression("*").build();
    }

    private static boolean dropRepeatedDelay(Settings.Builder settings) {
        var delays = settings.getBackoffPolicy().getCustomizedBackoff().getNextList();
        boolean isRepeated = delays.size() > 1 && delays.get(0).equals(delays.get(1));
        if (isRepeated) {
            settings.getBackoffPolicyBuilder().getCustomizedBackoffBuilder().removeNext(0);
        }
        return isRepeated;
    }

    /** Notes each field of an answer by its path. */
    private void see(String step, com.google.protobuf.Message answer) {
        seen.seeEach(step, ProtobufFields.of(answer));
    }

    @Override
    public void close() throws IOException {
        producer.close();
        consumer.close();
        super.close();
    }
}
