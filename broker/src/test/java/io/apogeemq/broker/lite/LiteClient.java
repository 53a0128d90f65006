package io.apogeemq.broker.lite;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.group.LiteAttributes;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.lite.ListLiteTopicsHeader;
import io.apogeemq.remoting.protocol.lite.LiteReceiptHeader;
import io.apogeemq.remoting.protocol.lite.LiteSubscription;
import io.apogeemq.remoting.protocol.lite.LiteTopicPage;
import io.apogeemq.remoting.protocol.lite.OffsetOption;
import io.apogeemq.remoting.protocol.lite.PopLiteRequestHeader;
import io.apogeemq.remoting.protocol.lite.PoppedLiteMessage;
import io.apogeemq.remoting.protocol.lite.UnsubscribeLiteHeader;
import io.apogeemq.remoting.protocol.pop.AckMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.ChangeInvisibleTimeRequestHeader;
import io.apogeemq.remoting.protocol.topic.CreateTopicRequestHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** A client of a lite group, with raw requests and a connection of its own. */
public final class LiteClient implements AutoCloseable {
    public static final long HOUR = 3_600_000;
    static final Duration PATIENCE = Duration.ofSeconds(30);

    final List<String> evictedFrom = new CopyOnWriteArrayList<>();
    private final Supplier<String> address;
    private final String topic;
    private final String group;
    private final String id;
    private final RemotingClient client;

    public LiteClient(
            EventLoops loops, Supplier<String> address, String topic, String group, String id) {
        this.address = address;
        this.topic = topic;
        this.group = group;
        this.id = id;
        this.client =
                new RemotingClient(
                        ClientConfig.DEFAULT,
                        loops,
                        ProcessorTable.builder()
                                .on(
                                        RequestCode.NOTIFY_UNSUBSCRIBE_LITE,
                                        (request, reply) ->
                                                evictedFrom.add(
                                                        request.fields()
                                                                .as(UnsubscribeLiteHeader.class)
                                                                .liteTopic()))
                                .build(),
                        ConnectionListener.NONE);
    }

    public static RemotingCommand createTopic(String topic, String moreAttributes) {
        return RemotingCommand.request(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                new CreateTopicRequestHeader(
                        topic,
                        "TBW102",
                        1,
                        1,
                        6,
                        "SINGLE_TAG",
                        0,
                        false,
                        "+message.type=LITE" + moreAttributes,
                        false));
    }

    /** @param attributes names and values in turns */
    public static RemotingCommand bindGroup(String group, String topic, String... attributes) {
        Map<String, String> all = new TreeMap<>(Map.of("+" + LiteAttributes.BIND_TOPIC, topic));
        for (int i = 0; i < attributes.length; i += 2) {
            all.put("+" + attributes[i], attributes[i + 1]);
        }
        return RemotingCommand.request(
                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                CommandHeader.EMPTY,
                SubscriptionGroupConfigJson.toJson(
                        SubscriptionGroupConfig.builder(group)
                                .retryMaxTimes(2)
                                .attributes(all)
                                .build()));
    }

    /** Creates the topic and binds the group. */
    public LiteClient create(String... groupAttributes) {
        succeed(createTopic(topic, ""));
        succeed(bindGroup(group, topic, groupAttributes));
        return this;
    }

    <T> CompletableFuture<T> ask(RemotingCommand request, Function<RemotingCommand, T> read) {
        return client.call(address.get(), request, PATIENCE)
                .thenApply(
                        answer -> {
                            try {
                                return read.apply(answer);
                            } finally {
                                answer.release();
                            }
                        });
    }

    int code(RemotingCommand request) {
        return BrokerFixture.get(ask(request, RemotingCommand::code));
    }

    byte[] succeed(RemotingCommand request) {
        return BrokerFixture.get(
                ask(
                        request,
                        answer -> {
                            assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
                            return answer.bodyBytes();
                        }));
    }

    RemotingCommand message(String channel, String body) {
        return RemotingCommand.request(
                RequestCode.SEND_MESSAGE_V2,
                BrokerFixture.sendHeader(topic, 0)
                        .asV2(PropertyKeys.LITE_TOPIC + '\1' + channel + '\2'),
                body.getBytes(StandardCharsets.UTF_8));
    }

    /** Sends messages to the channel that is the first letter of their body, and waits until they can be read. */
    public void send(String... bodies) {
        for (String body : bodies) {
            String channel = body.substring(0, 1);
            long before = end(channel);
            succeed(message(channel, body));
            awaitThat(() -> end(channel) > before);
        }
    }

    long end(String channel) {
        return list(channel, "", 1).channels().stream()
                .mapToLong(LiteTopicPage.Channel::maxOffset)
                .sum();
    }

    LiteTopicPage list(String prefix, String after, int limit) {
        return WireJson.read(
                succeed(
                        RemotingCommand.request(
                                RequestCode.LIST_LITE_TOPICS,
                                new ListLiteTopicsHeader(topic, "", prefix, after, limit))),
                LiteTopicPage.class);
    }

    RemotingCommand subscription(
            LiteSubscription.Action action, Optional<OffsetOption> option, String... channels) {
        return RemotingCommand.request(
                RequestCode.LITE_SUBSCRIPTION_CTL,
                CommandHeader.EMPTY,
                new LiteSubscription(
                                action,
                                id,
                                group,
                                topic,
                                new LinkedHashSet<>(List.of(channels)),
                                option,
                                0)
                        .toRequestBody());
    }

    int change(LiteSubscription.Action action, String... channels) {
        return code(subscription(action, Optional.empty(), channels));
    }

    public void subscribe(String... channels) {
        succeed(subscription(LiteSubscription.Action.PARTIAL_ADD, Optional.empty(), channels));
    }

    RemotingCommand popRequest(
            int most,
            long invisibleMillis,
            long waitMillis,
            String attemptId,
            boolean reportUnsubscribed) {
        return RemotingCommand.request(
                RequestCode.POP_LITE_MESSAGE,
                new PopLiteRequestHeader(
                        id,
                        group,
                        topic,
                        most,
                        invisibleMillis,
                        waitMillis,
                        0,
                        attemptId,
                        false,
                        reportUnsubscribed));
    }

    CompletableFuture<List<PoppedLiteMessage>> popAsync(
            int most, long waitMillis, String attemptId) {
        return ask(
                popRequest(most, HOUR, waitMillis, attemptId, false),
                answer -> {
                    if (answer.code() == ResponseCode.POLLING_TIMEOUT) {
                        return List.of();
                    }
                    assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
                    return PoppedLiteMessage.allOf(answer, "brk-a");
                });
    }

    /** Does not wait. */
    public List<PoppedLiteMessage> pop() {
        return BrokerFixture.get(popAsync(32, 0, ""));
    }

    /** Waits for so many messages. */
    public List<PoppedLiteMessage> next(int count) {
        List<PoppedLiteMessage> all = new ArrayList<>();
        while (all.size() < count) {
            List<PoppedLiteMessage> more =
                    BrokerFixture.get(popAsync(Math.min(32, count - all.size()), 25_000, ""));
            assertFalse(more.isEmpty(), () -> "only " + text(all));
            all.addAll(more);
        }
        return all;
    }

    RemotingCommand ackRequest(PoppedLiteMessage message) {
        return RemotingCommand.request(
                RequestCode.ACK_MESSAGE,
                new LiteReceiptHeader(
                        AckMessageRequestHeader.of(group, topic, message.popped().receipt(), true),
                        message.liteTopic(),
                        false));
    }

    public void ack(List<PoppedLiteMessage> messages) {
        messages.forEach(it -> succeed(ackRequest(it)));
    }

    /** Ends the invisible time. */
    void putOff(List<PoppedLiteMessage> messages, boolean suspend) {
        putOff(messages, 0, suspend);
    }

    void putOff(List<PoppedLiteMessage> messages, long millis, boolean suspend) {
        messages.forEach(
                it ->
                        succeed(
                                RemotingCommand.request(
                                        RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                                        new LiteReceiptHeader(
                                                ChangeInvisibleTimeRequestHeader.of(
                                                        group,
                                                        topic,
                                                        it.popped().receipt(),
                                                        millis),
                                                it.liteTopic(),
                                                suspend))));
    }

    /** Each body with its count of earlier deliveries; the channels by name, each in the order of its delivery. */
    public static String text(List<PoppedLiteMessage> messages) {
        return messages.stream()
                .sorted(Comparator.comparing(PoppedLiteMessage::liteTopic))
                .map(
                        it ->
                                new String(it.popped().message().body(), StandardCharsets.UTF_8)
                                        + ':'
                                        + it.popped().message().reconsumeTimes())
                .collect(Collectors.joining(" "));
    }

    static void awaitThat(BooleanSupplier condition) {
        await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .until(condition::getAsBoolean);
    }

    @Override
    public void close() {
        client.close();
    }
}
