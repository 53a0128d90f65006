package io.apogeemq.e2e.scale;

import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupList;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.protocol.heartbeat.HeartbeatData;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.protocol.topic.TopicConfigList;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.transport.EventLoops;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Fills a broker for {@code measure-metrics} with what makes a scrape expensive: each queue has a
 * committed message, one in flight and one that is ready, and each group stays connected.
 */
public final class ManyGroups {
    private static final int QUEUES = 4;
    private static final int AT_ONCE = 250;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final RemotingClient client;
    private final String broker;
    private final int topics;
    private final int groups;

    private ManyGroups(RemotingClient client, String broker, int topics, int groups) {
        this.client = client;
        this.broker = broker;
        this.topics = topics;
        this.groups = groups;
    }

    /** Arguments: the broker's address, and the numbers of topics and groups. Runs until it is ended. */
    public static void main(String[] arguments) throws InterruptedException {
        try (var loops = new EventLoops("io", 1, EventLoops.Transport.AUTO);
                var client =
                        new RemotingClient(
                                ClientConfig.DEFAULT,
                                loops,
                                ProcessorTable.NONE,
                                ConnectionListener.NONE)) {
            var load =
                    new ManyGroups(
                            client,
                            arguments[0],
                            Integer.parseInt(arguments[1]),
                            Integer.parseInt(arguments[2]));
            load.fill();
            System.out.println("filled");
            while (true) {
                Thread.sleep(30_000);
                load.call(load.groups, load::heartbeat);
            }
        }
    }

    private void fill() throws InterruptedException {
        int perRequest = 1000;
        call(
                Math.floorDiv(topics - 1, perRequest) + 1,
                i -> createTopics(i * perRequest, Math.min(topics, (i + 1) * perRequest)));
        var configs =
                IntStream.range(0, groups).mapToObj(i -> SubscriptionGroupConfig.named(group(i)));
        var allGroups = new SubscriptionGroupList(configs.toList());
        call(1, any -> request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST, allGroups));
        call(groups, this::heartbeat);
        call(3 * topics * QUEUES, i -> send(i / QUEUES % topics, i % QUEUES));
        Thread.sleep(2000); // until consumers see all of them
        call(groups, i -> commit(i, "%RETRY%" + group(i), 0, 0));
        call(topics * QUEUES, i -> commit(i / QUEUES, topic(i / QUEUES), i % QUEUES, 1));
        call(topics * QUEUES, i -> pull(i / QUEUES, i % QUEUES));
    }

    private static String topic(int number) {
        return "orders-topic-" + number;
    }

    /** The group that reads the topic with this number. */
    private String group(int number) {
        return "billing-group-" + number % groups;
    }

    private static RemotingCommand createTopics(int from, int to) {
        var configs =
                IntStream.range(from, to)
                        .mapToObj(
                                i ->
                                        TopicConfig.of(
                                                topic(i),
                                                QUEUES,
                                                QUEUES,
                                                QueuePermission.READ_WRITE));
        return request(
                RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, new TopicConfigList(configs.toList()));
    }

    private RemotingCommand heartbeat(int number) {
        Stream<String> own =
                IntStream.iterate(number, i -> i < topics, i -> i + groups)
                        .mapToObj(ManyGroups::topic);
        List<SubscriptionData> subscriptions =
                Stream.concat(own, Stream.of("%RETRY%" + group(number)))
                        .map(
                                it ->
                                        new SubscriptionData(
                                                it,
                                                "*",
                                                SubscriptionData.TAG,
                                                1,
                                                Set.of(),
                                                Set.of(),
                                                false))
                        .toList();
        var consumer =
                new ConsumerData(
                        group(number),
                        ConsumeType.CONSUME_PASSIVELY,
                        MessageModel.CLUSTERING,
                        ConsumeFrom.CONSUME_FROM_FIRST_OFFSET,
                        subscriptions,
                        false);
        return request(
                RequestCode.HEART_BEAT,
                new HeartbeatData("client", List.of(), List.of(consumer), 0, false));
    }

    private static RemotingCommand send(int topic, int queueId) {
        var header =
                new SendMessageRequestHeader(
                        "shop",
                        topic(topic),
                        "TBW102",
                        QUEUES,
                        queueId,
                        0,
                        1,
                        0,
                        0,
                        false,
                        -1,
                        false,
                        "");
        return RemotingCommand.request(RequestCode.SEND_MESSAGE_V2, header.asV2(""), new byte[128]);
    }

    private RemotingCommand commit(int number, String topic, int queueId, long offset) {
        return RemotingCommand.request(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                new UpdateConsumerOffsetRequestHeader(group(number), topic, queueId, offset));
    }

    private RemotingCommand pull(int topic, int queueId) {
        return RemotingCommand.request(
                RequestCode.PULL_MESSAGE,
                new PullMessageRequestHeader(
                        group(topic),
                        topic(topic),
                        queueId,
                        1,
                        1,
                        0,
                        0,
                        0,
                        "",
                        0,
                        "",
                        1 << 20,
                        -1,
                        ""));
    }

    private static RemotingCommand request(int code, JsonBody body) {
        return RemotingCommand.request(code, CommandHeader.EMPTY, body.toJson());
    }

    private void call(int count, IntFunction<RemotingCommand> request) {
        for (int from = 0; from < count; from += AT_ONCE) {
            List<CompletableFuture<RemotingCommand>> answers = new ArrayList<>();
            for (int i = from; i < Math.min(count, from + AT_ONCE); i++) {
                answers.add(client.call(broker, request.apply(i), TIMEOUT));
            }
            for (CompletableFuture<RemotingCommand> future : answers) {
                RemotingCommand answer = future.join(); // ends with the timeout
                answer.release();
                if (answer.code() != ResponseCode.SUCCESS) {
                    throw new IllegalStateException(answer.code() + ": " + answer.remark());
                }
            }
        }
    }
}
