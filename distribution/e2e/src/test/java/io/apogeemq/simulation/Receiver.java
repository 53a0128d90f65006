package io.apogeemq.simulation;

import io.apogeemq.client.connection.TopicRoute;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.offset.GetMaxOffsetRequestHeader;
import io.apogeemq.remoting.protocol.offset.QueryConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.pop.AckMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The only member of a consumer group. It pulls or pops as Apache's push consumer does. Where its group has no
 * offset it begins at the end, so it skips whatever a plan has not prepared.
 */
final class Receiver {
    private static final Logger log = LoggerFactory.getLogger(Receiver.class);
    private static final String HEARTBEAT =
"""
{"clientID":"member","producerDataSet":[],"consumerDataSet":[{"groupName":"%s","consumeType":"%s","messageModel":"CLUSTERING",
"consumeFromWhere":"CONSUME_FROM_LAST_OFFSET","subscriptionDataSet":[{"topic":"%s","subString":"*"},{"topic":"%s","subString":"*"}]}]}
""";

    private final Timeline time;
    private final Fleet fleet;
    private final RoutedClient client;
    private final String group;
    private final String topic;
    private final boolean pops;
    private final boolean greetsAllBrokers; // as a process does that also uses other topics
    private final Predicate<MessageExt> listener;
    private final SortedMap<MessageQueue, Long> offsets = new TreeMap<>();
    private final Map<String, String> masters = new HashMap<>(); // by broker name
    private final Map<String, Integer> givenUp = new HashMap<>(); // by name of a message
    private List<TopicRoute> routes =
            List.of(); // of the topic and the retries; empty while offline
    private long routesUntil;
    private long offlineUntil;
    private boolean isOver;

    /** @param listener returns whether it has processed the message */
    Receiver(
            Timeline time,
            Fleet fleet,
            String group,
            String topic,
            boolean pops,
            Predicate<MessageExt> listener) {
        this.time = time;
        this.fleet = fleet;
        this.client = fleet.client();
        this.group = group;
        this.topic = topic;
        this.pops = pops;
        this.greetsAllBrokers = time.oneIn(3);
        this.listener = listener;
        client.repeat(Timeline.SECOND * 3 / 2, this::round);
    }

    String group() {
        return group;
    }

    boolean pops() {
        return pops;
    }

    void goOffline(long nanos) {
        offlineUntil = time.now() + nanos;
    }

    void stop() {
        isOver = true;
    }

    /** How many of its requests may have made a dead letter of a pulled message. */
    int timesGivenUp(String name) {
        return givenUp.getOrDefault(name, 0);
    }

    private boolean round() {
        if (isOver || time.now() < offlineUntil) {
            if (!routes.isEmpty()) {
                follow(List.of());
                client.disconnect();
            }
            return !isOver;
        }
        if (routes.isEmpty() || time.now() >= routesUntil) {
            routesUntil = time.now() + RoutedClient.ROUTE_AGE;
            follow(List.of(client.route(topic), client.route(GroupName.retryTopic(group))));
            heartbeat();
        }
        for (TopicRoute route : routes) {
            if (pops && route.topic().equals(topic)) {
                route.subscribeQueues().stream()
                        .map(MessageQueue::brokerName)
                        .distinct()
                        .filter(masters::containsKey)
                        .forEach(this::pop);
            } else {
                route.subscribeQueues().stream()
                        .filter(it -> masters.containsKey(it.brokerName()))
                        .forEach(this::pull);
            }
        }
        return true;
    }

    /** Commits and drops the queues that are no longer in these routes. */
    private void follow(List<TopicRoute> fetched) {
        routes = fetched;
        for (TopicRoute route : routes) {
            route.brokers()
                    .keySet()
                    .forEach(
                            name ->
                                    route.masterAddress(name)
                                            .ifPresent(it -> masters.put(name, it)));
        }
        for (MessageQueue queue : List.copyOf(offsets.keySet())) {
            if (routes.stream().noneMatch(route -> route.subscribeQueues().contains(queue))) {
                commit(queue, offsets.remove(queue));
            }
        }
    }

    private void commit(MessageQueue queue, long offset) {
        var header =
                new UpdateConsumerOffsetRequestHeader(
                        group, queue.topic(), queue.queueId(), offset);
        client.call(masters.get(queue.brokerName()), RequestCode.UPDATE_CONSUMER_OFFSET, header);
    }

    private void heartbeat() {
        byte[] body =
                HEARTBEAT
                        .formatted(
                                group,
                                pops ? "CONSUME_POP" : "CONSUME_PASSIVELY",
                                topic,
                                GroupName.retryTopic(group))
                        .getBytes(StandardCharsets.US_ASCII);
        Set<String> addresses = new TreeSet<>();
        routes.forEach(route -> addresses.addAll(RoutedClient.masters(route)));
        if (greetsAllBrokers) {
            fleet.admin().cluster().masters().forEach(it -> addresses.add(it.address()));
        }
        addresses.forEach(address -> client.heartbeat(address, body));
    }

    // ---- pulling

    private void pull(MessageQueue queue) {
        String master = masters.get(queue.brokerName());
        if (!offsets.containsKey(queue)) {
            begin(master, queue).ifPresent(offset -> offsets.put(queue, offset));
            return;
        }
        long offset = offsets.get(queue);
        var header =
                new PullMessageRequestHeader(
                        group,
                        queue.topic(),
                        queue.queueId(),
                        offset,
                        32,
                        PullSysFlag.SUBSCRIPTION | PullSysFlag.COMMIT_OFFSET,
                        offset,
                        0,
                        "*",
                        0,
                        "TAG",
                        Integer.MAX_VALUE,
                        -1,
                        "");
        Optional<RemotingCommand> answer = client.call(master, RequestCode.PULL_MESSAGE, header);
        if (answer.isEmpty()) {
            return;
        }
        long next = answer.get().fields().longOr("nextBeginOffset", offset);
        if (answer.get().code() == ResponseCode.PULL_OFFSET_MOVED) {
            log.info("{} is sent from {} to {} in {}", group, offset, next, queue);
            commit(queue, next);
        }
        for (MessageExt message : RecordDecoder.decodeAll(answer.get().bodyBytes())) {
            if (!process(message, queue.brokerName()) && !sendBack(master, message)) {
                next = message.queueOffset();
                break;
            }
        }
        offsets.put(queue, next);
    }

    /** The end is asked for first, so that a group that gets its offset before the first message skips none. */
    private Optional<Long> begin(String master, MessageQueue queue) {
        Optional<Long> end =
                TopicName.isRetry(queue.topic())
                        ? Optional.of(0L)
                        : client.call(
                                        master,
                                        RequestCode.GET_MAX_OFFSET,
                                        new GetMaxOffsetRequestHeader(
                                                queue.topic(), queue.queueId(), true))
                                .filter(RoutedClient::isSuccess)
                                .map(answer -> answer.fields().requireLong("offset"));
        var header =
                new QueryConsumerOffsetRequestHeader(group, queue.topic(), queue.queueId(), false);
        return client.call(master, RequestCode.QUERY_CONSUMER_OFFSET, header)
                .flatMap(
                        answer ->
                                switch (answer.code()) {
                                    case ResponseCode.SUCCESS ->
                                            Optional.of(answer.fields().requireLong("offset"));
                                    case ResponseCode.QUERY_NOT_FOUND -> end;
                                    default -> Optional.empty();
                                });
    }

    private boolean process(MessageExt message, String broker) {
        boolean isDone = !isOver && listener.test(message);
        log.info(
                "{} {} {} from {} of {}",
                group,
                isDone ? "processed" : "failed",
                Reader.nameOf(message),
                message.topic(),
                broker);
        return isDone;
    }

    /** If its broker refuses, the message is sent to the retry topic on any other. */
    private boolean sendBack(String master, MessageExt message) {
        String name = Reader.nameOf(message);
        int mayDie = message.reconsumeTimes() >= Application.MAX_RETRIES ? 1 : 0;
        givenUp.merge(name, mayDie, Integer::sum);
        var header =
                new ConsumerSendMsgBackRequestHeader(
                        message.physicalOffset(), group, 0, name, topic, false, -1);
        if (isOver || client.succeeds(master, RequestCode.CONSUMER_SEND_MSG_BACK, header)) {
            return true;
        }
        TopicRoute retries = routes.get(1);
        givenUp.merge(name, mayDie, Integer::sum);
        return !retries.publishQueues().isEmpty()
                && client.send(
                                retries,
                                time.anyOf(retries.publishQueues()),
                                name,
                                message.reconsumeTimes() + 1,
                                Map.of("RETRY_TOPIC", topic, "DELAY", "1"))
                        .isPresent();
    }

    // ---- popping

    private void pop(String broker) {
        String master = masters.get(broker);
        var header =
                new PopMessageRequestHeader(
                        group,
                        topic,
                        PopMessageRequestHeader.ANY_QUEUE,
                        PopMessageRequestHeader.MAX_MESSAGES,
                        time.oneIn(4) ? 8000 : 2000,
                        0,
                        0,
                        PopMessageRequestHeader.FROM_LAST,
                        "",
                        "",
                        false,
                        "",
                        false);
        Optional<RemotingCommand> answer =
                client.call(master, RequestCode.POP_MESSAGE, header)
                        .filter(RoutedClient::isSuccess);
        for (PoppedMessage popped :
                answer.map(it -> PoppedMessage.allOf(it, broker)).orElse(List.of())) {
            if (process(popped.message(), broker)) {
                client.call(
                        master,
                        RequestCode.ACK_MESSAGE,
                        AckMessageRequestHeader.of(group, topic, popped.receipt(), true));
            }
        }
    }
}
