package io.apogeemq.compare.servers;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.UserType;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.compare.client.Endpoints;
import io.apogeemq.compare.client.Topic;
import io.apogeemq.compare.load.Contents;
import io.apogeemq.remoting.tls.ClientTls;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;

/** Prepares a cluster of ApogeeMQ or Apache for a load, with the same requests for both. */
record Administrator(
        Site site, String nameServers, Optional<ClusterFolder> secrets, int sets, int replicas) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Waits for all replicas, and creates the topics and groups. */
    void provide(Contents contents) throws Exception {
        ask(
                admin -> {
                    site.await("all replicas are in sync", () -> isWhole(admin));
                    // A new cluster may still move a lead, so each step is repeated until it holds.
                    for (String group : contents.groups()) {
                        site.await(group + " exists", () -> createGroup(admin, group));
                    }
                    List<TopicConfig> topics =
                            contents.topics().stream()
                                    .map(it -> config(it, contents.queues() / sets))
                                    .toList();
                    site.await("the topics exist", () -> createTopics(admin, topics));
                    for (Topic topic : contents.topics()) {
                        site.await(topic.name() + " has a route", () -> hasRoute(admin, topic));
                    }
                    return null;
                });
    }

    private boolean createGroup(AdminClient admin, String group) {
        return onMasters(
                admin,
                master -> admin.groups().update(master, SubscriptionGroupConfig.named(group)));
    }

    private boolean createTopics(AdminClient admin, List<TopicConfig> topics) {
        return topics.isEmpty()
                || onMasters(
                        admin, master -> admin.cluster().contents(master).updateTopics(topics));
    }

    /** Returns whether each set had a master. */
    private boolean onMasters(AdminClient admin, Consumer<String> request) {
        List<BrokerNode> masters = admin.cluster().masters();
        masters.forEach(master -> request.accept(master.address()));
        return masters.size() == sets;
    }

    private boolean hasRoute(AdminClient admin, Topic topic) {
        return admin.topics().route(topic.name()).queueDatas().size() == sets;
    }

    private TopicConfig config(Topic topic, int queues) {
        Map<String, String> attributes =
                switch (topic.kind()) {
                    case PACKED, ZSTD ->
                            Map.of(TopicConfig.ATTRIBUTE_QUEUE_TYPE, TopicConfig.QUEUE_TYPE_PACKED);
                    default -> Map.of(TopicConfig.ATTRIBUTE_MESSAGE_TYPE, topic.kind().name());
                };
        Map<String, String> all = new HashMap<>();
        attributes.forEach((name, value) -> all.put("+" + name, value));
        site.build().topicAttributes().forEach((name, value) -> all.put("+" + name, value));
        return TopicConfig.of(topic.name(), queues, queues, QueuePermission.READ_WRITE)
                .withAttributes(all);
    }

    /** Creates an ordinary user, whose requests are checked against rules, and returns how it connects. */
    Endpoints admitApplication(Function<AdminClient, List<BrokerNode>> brokers, String grpc)
            throws Exception {
        String password = UUID.randomUUID().toString();
        List<Rule> rules =
                List.of(
                        Rule.allow(Resource.parse("Topic:topic*"), Action.PUB, Action.SUB),
                        Rule.allow(Resource.parse("Group:group*"), Action.SUB));
        return ask(
                admin -> {
                    for (BrokerNode broker : brokers.apply(admin)) {
                        admin.users()
                                .create(
                                        broker.address(),
                                        Endpoints.USER,
                                        Secret.of(password),
                                        UserType.NORMAL);
                        admin.users().putRules(broker.address(), Endpoints.USER, rules);
                    }
                    return new Endpoints(
                            nameServers, grpc, secrets.orElseThrow().ca().toString(), password);
                });
    }

    /** Asked after the last round, so it also prints how much of the logs the history of messages has taken. */
    boolean isWhole() throws Exception {
        return ask(
                admin -> {
                    long notes = sum(admin, "apogee.historyBytes");
                    if (notes > 0) {
                        System.err.printf(
                                "notes of the history have made the logs %.1f %% longer%n",
                                100.0 * notes / (sum(admin, "commitLogMaxOffset") - notes));
                    }
                    return isWhole(admin);
                });
    }

    private static long sum(AdminClient admin, String row) {
        return admin.cluster().masters().stream()
                .mapToLong(
                        it ->
                                Long.parseLong(
                                        admin.cluster()
                                                .brokerStatus(it.address())
                                                .getOrDefault(row, "0")))
                .sum();
    }

    private boolean isWhole(AdminClient admin) {
        List<BrokerNode> masters = admin.cluster().masters();
        // Each set is led from another host, as in a cluster that has run for a while.
        long hosts =
                masters.stream().map(master -> master.address().split(":")[0]).distinct().count();
        return hosts == sets
                && (replicas == 1
                        || masters.stream()
                                .allMatch(master -> slavesInSync(admin, master) == replicas - 1));
    }

    private static long slavesInSync(AdminClient admin, BrokerNode master) {
        return admin.cluster().haStatus(master.address()).replicas().stream()
                .filter(slave -> slave.isInSync())
                .count();
    }

    /** No connection stays open during the rounds. */
    <T> T ask(Requests<T> requests) throws Exception {
        try (AdminClient owner =
                AdminClient.connect(
                        nameServers,
                        settings ->
                                settings.credentials(
                                                secrets.map(ClusterFolder::administrator)
                                                        .orElse(Credentials.NONE))
                                        .tls(
                                                secrets.map(
                                                                folder ->
                                                                        ClientTls.trusting(
                                                                                folder.ca()))
                                                        .orElse(ClientTls.OFF)))) {
            return requests.make(AdminClient.over(owner.connections(), TIMEOUT));
        }
    }

    interface Requests<T> {
        T make(AdminClient admin) throws Exception;
    }
}
