package io.apogeemq.e2e.failover;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.group.ConsumerGroupHeader;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.protocol.heartbeat.HeartbeatData;
import io.apogeemq.remoting.protocol.heartbeat.ProducerData;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullMessageResponseHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.GetRouteInfoRequestHeader;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.transport.RemotingException;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Makes the requests of Apache's producer or push consumer, at their default intervals. It has its own user
 * and connections, but no threads. Confined to its io thread.
 */
final class LightClient {
    /** Counted when a send has failed in all its attempts. */
    static final String FAILED_SEND = "failed send";

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration LONG_POLL = Duration.ofSeconds(15);
    private static final Duration COMMITS = Duration.ofSeconds(5);
    private static final Duration REBALANCES = Duration.ofSeconds(20);
    private static final int SEND_ATTEMPTS = 3;
    private static final byte[] BODY = new byte[100];
    static final Set<Integer> SERVED =
            Set.of(
                    ResponseCode.SUCCESS,
                    ResponseCode.PULL_NOT_FOUND,
                    ResponseCode.PULL_RETRY_IMMEDIATELY);

    private final int team;
    private final int topic;
    private final String group;
    private final Caller caller;
    private final List<String> nameServers;
    private final EventLoop thread;
    private final Consumer<String> count;
    private final long version = System.currentTimeMillis();
    private final NavigableMap<String, BrokerData> sets = new TreeMap<>();
    private final Map<Place, Long> offsets = new HashMap<>();
    private List<String> subscribed = List.of();
    private int nameServer;
    private int turn;

    private record Place(String set, String topic, int queueId) {}

    /** @param count takes the kind of each request, and what became of it unless it was served */
    LightClient(
            int team,
            Caller connections,
            List<String> nameServers,
            EventLoop thread,
            Consumer<String> count) {
        var user = new Credentials(CompanySize.user(team), CompanySize.PASSWORD);
        this.team = team;
        this.topic = team * CompanySize.TOPICS_PER_TEAM;
        this.group = CompanySize.group(topic);
        this.caller = connections.signingWith(() -> user);
        this.nameServers = nameServers;
        this.nameServer = team / 3;
        this.thread = thread;
        this.count = count;
    }

    void produce(Duration between) {
        // Its topic is that of the previous team's consumer.
        start(
                List.of(CompanySize.topic(topic - CompanySize.TOPICS_PER_TEAM)),
                () -> every(between, () -> trySend(1)));
    }

    void consume() {
        subscribed = List.of(CompanySize.topic(topic), "%RETRY%" + group);
        start(subscribed, () -> after(TIMEOUT, this::startPulling));
    }

    private void start(List<String> topics, Runnable work) {
        lookUp(topics.get(0))
                .thenRun(
                        () -> {
                            if (sets.isEmpty()) {
                                after(TIMEOUT, () -> start(topics, work));
                                return;
                            }
                            beat();
                            every(Application.DEFAULT_INTERVAL, () -> topics.forEach(this::lookUp));
                            after(
                                    Duration.ofSeconds(1),
                                    () -> every(Application.DEFAULT_INTERVAL, this::beat));
                            work.run();
                        });
    }

    private CompletableFuture<Void> lookUp(String name) {
        return lookUp(name, nameServers.size());
    }

    private CompletableFuture<Void> lookUp(String name, int attempts) {
        int asked = nameServer;
        var request =
                RemotingCommand.request(
                        RequestCode.GET_ROUTEINFO_BY_TOPIC,
                        new GetRouteInfoRequestHeader(name, false, "", false, false));
        return call("route", nameServers.get(asked % nameServers.size()), request, TIMEOUT)
                .thenCompose(
                        answer -> {
                            if (answer.isEmpty() && attempts > 1) {
                                nameServer = asked + 1;
                                return lookUp(name, attempts - 1);
                            }
                            answer.ifPresent(
                                    it ->
                                            TopicRouteData.fromJson(it.body())
                                                    .brokerDatas()
                                                    .forEach(
                                                            set ->
                                                                    sets.put(
                                                                            set.brokerName(),
                                                                            set)));
                            return CompletableFuture.completedFuture(null);
                        });
    }

    /** Consumers also tell the slaves. */
    private void beat() {
        List<SubscriptionData> subscriptions =
                subscribed.stream()
                        .map(
                                it ->
                                        new SubscriptionData(
                                                it,
                                                "*",
                                                SubscriptionData.TAG,
                                                version,
                                                Set.of(),
                                                Set.of(),
                                                false))
                        .toList();
        List<ConsumerData> consumers =
                subscribed.isEmpty()
                        ? List.of()
                        : List.of(
                                new ConsumerData(
                                        group,
                                        ConsumeType.CONSUME_PASSIVELY,
                                        MessageModel.CLUSTERING,
                                        ConsumeFrom.CONSUME_FROM_LAST_OFFSET,
                                        subscriptions,
                                        false));
        byte[] body =
                new HeartbeatData(
                                "crowd@" + team,
                                List.of(new ProducerData("CLIENT_INNER_PRODUCER")),
                                consumers,
                                0,
                                false)
                        .toJson();
        for (BrokerData set : sets.values()) {
            for (String address :
                    subscribed.isEmpty()
                            ? List.of(leader(set.brokerName()))
                            : set.brokerAddrs().values()) {
                call(
                        "heartbeat",
                        address,
                        RemotingCommand.request(RequestCode.HEART_BEAT, CommandHeader.EMPTY, body),
                        TIMEOUT);
            }
        }
    }

    private void trySend(int attempt) {
        RemotingCommand request =
                send(topic - CompanySize.TOPICS_PER_TEAM, turn % CompanySize.QUEUES, "");
        call("send", nextLeader(), request, TIMEOUT)
                .thenAccept(
                        answer -> {
                            if (answer.isEmpty() && attempt < SEND_ATTEMPTS) {
                                trySend(attempt + 1);
                            } else if (answer.isEmpty()) {
                                count.accept(FAILED_SEND);
                            }
                        });
    }

    private void startPulling() {
        for (String set : sets.keySet()) {
            for (int queueId = 0; queueId < CompanySize.QUEUES; queueId++) {
                offsets.put(new Place(set, subscribed.get(0), queueId), 0L);
            }
            offsets.put(new Place(set, subscribed.get(1), 0), 0L);
        }
        offsets.keySet().forEach(this::pull);
        every(
                COMMITS,
                () ->
                        offsets.forEach(
                                (place, offset) ->
                                        caller.oneway(
                                                leader(place.set),
                                                commit(
                                                        group,
                                                        place.topic,
                                                        place.queueId,
                                                        offset))));
        every(REBALANCES, () -> subscribed.forEach(it -> askForMembers()));
    }

    private void askForMembers() {
        call(
                "members",
                nextLeader(),
                RemotingCommand.request(
                        RequestCode.GET_CONSUMER_LIST_BY_GROUP, new ConsumerGroupHeader(group)),
                TIMEOUT);
    }

    private void pull(Place place) {
        long offset = offsets.get(place);
        int flags = PullSysFlag.SUSPEND | (offset > 0 ? PullSysFlag.COMMIT_OFFSET : 0);
        var header =
                new PullMessageRequestHeader(
                        group,
                        place.topic,
                        place.queueId,
                        offset,
                        32,
                        flags,
                        offset,
                        LONG_POLL.toMillis(),
                        "",
                        version,
                        SubscriptionData.TAG,
                        256 << 10,
                        -1,
                        "");
        call(
                        "pull",
                        leader(place.set),
                        RemotingCommand.request(RequestCode.PULL_MESSAGE, header),
                        LONG_POLL.multipliedBy(2))
                .thenAccept(
                        answer -> {
                            answer.ifPresent(
                                    it ->
                                            offsets.put(
                                                    place,
                                                    PullMessageResponseHeader.read(it.fields())
                                                            .nextBeginOffset()));
                            after(answer.isPresent() ? Duration.ZERO : TIMEOUT, () -> pull(place));
                        });
    }

    static RemotingCommand send(int topic, int queueId, String properties) {
        return send(topic, queueId, properties, BODY);
    }

    static RemotingCommand send(int topic, int queueId, String properties, byte[] body) {
        var header =
                new SendMessageRequestHeader(
                        "senders",
                        CompanySize.topic(topic),
                        "TBW102",
                        CompanySize.QUEUES,
                        queueId,
                        0,
                        System.currentTimeMillis(),
                        0,
                        0,
                        false,
                        SendMessageRequestHeader.NO_LIMIT,
                        false,
                        "");
        String id =
                HexFormat.of()
                        .withUpperCase()
                        .toHexDigits(ThreadLocalRandom.current().nextLong())
                        .repeat(2);
        return RemotingCommand.request(
                RequestCode.SEND_MESSAGE_V2,
                header.asV2("UNIQ_KEY\u0001" + id + "\u0002" + properties),
                body);
    }

    static RemotingCommand commit(String group, String topic, int queueId, long offset) {
        return RemotingCommand.request(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                new UpdateConsumerOffsetRequestHeader(group, topic, queueId, offset));
    }

    /** The master, or a slave if the route had none. */
    private String leader(String set) {
        return sets.get(set).brokerAddrs().values().iterator().next();
    }

    private String nextLeader() {
        return leader(List.copyOf(sets.keySet()).get((team + turn++) % sets.size()));
    }

    /** The answer is empty unless the request was served. */
    private CompletableFuture<Optional<Response>> call(
            String kind, String address, RemotingCommand request, Duration timeout) {
        return caller.call(address, request, timeout)
                .thenApply(Response::take)
                .handleAsync(
                        (response, failure) -> {
                            if (failure == null && SERVED.contains(response.code())) {
                                count.accept(kind);
                                return Optional.of(response);
                            }
                            count.accept(
                                    failure == null
                                            ? "%s refused with %d: %.70s"
                                                    .formatted(
                                                            kind,
                                                            response.code(),
                                                            response.remark()
                                                                    .replaceAll("\\d+", "N"))
                                            : kind
                                                    + " "
                                                    + RemotingException.causeOf(failure)
                                                            .getClass()
                                                            .getSimpleName());
                            return Optional.empty();
                        },
                        thread);
    }

    private void every(Duration interval, Runnable work) {
        thread.scheduleAtFixedRate(
                work, interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void after(Duration delay, Runnable work) {
        thread.schedule(work, delay.toMillis(), TimeUnit.MILLISECONDS);
    }
}
