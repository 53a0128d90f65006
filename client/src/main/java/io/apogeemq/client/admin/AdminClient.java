package io.apogeemq.client.admin;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.Durations;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.group.GroupName;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Typed operations to administer a cluster over the network.
 *
 * <pre>{@code
 * try (AdminClient admin = AdminClient.connect("192.0.2.1:9876")) {
 *     for (BrokerNode master : admin.cluster().masters("DefaultCluster")) {
 *         admin.topics().update(master.address(), TopicConfig.named("orders"));
 *     }
 * }
 * }</pre>
 *
 * <p>Threads: safe for any thread but io threads; each operation waits for its response.
 *
 * <p>Errors: {@code BrokerRefusedException} if a server refuses, {@link NotFoundException}, {@link
 * ServerUnreachableException} and {@code NameServersUnreachableException}.
 */
public final class AdminClient implements AutoCloseable {
    /** Timeout of a request, as in RocketMQ's tools. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

    private final ClientConnections connections;
    private final boolean ownsConnections;
    private final AdminCalls calls;
    private final Cluster cluster;
    private final NameServerAdmin nameServers;
    private final Controllers controllers;
    private final Topics topics;
    private final Groups groups;
    private final Messages messages;
    private final Transactions transactions;
    private final Timers timers;
    private final LiteTopics liteTopics;
    private final DeadLetters deadLetters;
    private final FlowControl flowControl;
    private final Backlog backlog;
    private final CopyJobs copyJobs;
    private final Growth growth;
    private final Users users;
    private final Sites sites;

    private AdminClient(ClientConnections connections, boolean ownsConnections, AdminCalls calls) {
        this.connections = requireNonNull(connections, "connections");
        this.ownsConnections = ownsConnections;
        this.calls = calls;
        this.cluster = new Cluster(calls);
        this.nameServers = new NameServerAdmin(calls);
        this.controllers = new Controllers(calls);
        this.topics = new Topics(calls);
        this.groups = new Groups(calls, cluster, topics);
        this.backlog = new Backlog(calls, cluster, topics, groups);
        this.messages = new Messages(calls, cluster, topics, groups, backlog);
        this.transactions = new Transactions(calls, messages);
        this.timers = new Timers(calls);
        this.liteTopics = new LiteTopics(calls, topics);
        this.deadLetters = new DeadLetters(calls, topics);
        this.flowControl = new FlowControl(calls, cluster, topics, groups);
        this.copyJobs = new CopyJobs(calls);
        this.growth = new Growth(calls);
        this.users = new Users(calls);
        this.sites = new Sites(calls);
    }

    /**
     * Creates a client with its own connections.
     *
     * @param nameServers {@code host:port;host:port}
     */
    public static AdminClient connect(String nameServers) {
        return connect(nameServers, settings -> {});
    }

    /** The same for a user; without one, the credentials are those of the environment. */
    public static AdminClient connect(String nameServers, Credentials credentials) {
        return connect(nameServers, settings -> settings.credentials(credentials));
    }

    /** The same with any settings of the connections. */
    public static AdminClient connect(
            String nameServers, Consumer<ClientConnections.Builder> settings) {
        return owning(nameServers, true, settings);
    }

    /**
     * Creates a client for operations that take the address of a broker or controller. The others
     * throw {@link NoNameServerException}.
     *
     * @param server {@code host:port} of one of those servers
     */
    public static AdminClient direct(String server) {
        return direct(server, settings -> {});
    }

    /** The same with any settings of the connections. */
    public static AdminClient direct(String server, Consumer<ClientConnections.Builder> settings) {
        return owning(server, false, settings);
    }

    private static AdminClient owning(
            String servers, boolean areNameServers, Consumer<ClientConnections.Builder> settings) {
        ClientConnections.Builder builder =
                ClientConnections.builder()
                        .nameServers(servers)
                        .name("admin")
                        .requestTimeout(DEFAULT_TIMEOUT);
        settings.accept(builder);
        ClientConnections connections = builder.build();
        return new AdminClient(
                connections,
                true,
                new AdminCalls(connections, connections.requestTimeout(), areNameServers));
    }

    /** Creates a client that uses the caller's connections. */
    public static AdminClient over(ClientConnections connections, Duration timeout) {
        return new AdminClient(
                connections,
                false,
                new AdminCalls(connections, requireNonNull(timeout, "timeout")));
    }

    /**
     * A client to use and close in place of this one. It repeats a request that a server refuses while it is overloaded or changes its role.
     *
     * @param patience the longest wait of one request
     * @param notices gets a sentence when a wait begins, and when another master takes over
     */
    public AdminClient waiting(Duration patience, Consumer<String> notices) {
        var retries =
                new Retries(
                        Durations.bounded(patience),
                        notices,
                        connections.clock(),
                        cluster::brokers);
        return new AdminClient(connections, ownsConnections, calls.with(retries));
    }

    /**
     * Lets the address of each master among these brokers stand for its replica set, if this client is {@link #waiting}.
     * Requests about topics, groups and users then go to the next master when the lead moves.
     *
     * @param brokers with the slaves; they replace those of an earlier call
     */
    public void followMasters(List<BrokerNode> brokers) {
        calls.retries().ifPresent(it -> it.follow(brokers));
    }

    /** The connections, to share with producers and consumers. */
    public ClientConnections connections() {
        return connections;
    }

    /** Operations on brokers. */
    public Cluster cluster() {
        return cluster;
    }

    /** Operations on single NameServers. */
    public NameServerAdmin nameServers() {
        return nameServers;
    }

    /** Operations on controllers, which elect masters. */
    public Controllers controllers() {
        return controllers;
    }

    /** Operations on topics. */
    public Topics topics() {
        return topics;
    }

    /** Operations on consumer groups. */
    public Groups groups() {
        return groups;
    }

    /** Queries for single messages. */
    public Messages messages() {
        return messages;
    }

    /** Operations on messages that wait for their delivery time. */
    public Timers timers() {
        return timers;
    }

    /** The lite topics inside a topic. */
    public LiteTopics liteTopics() {
        return liteTopics;
    }

    /** Operations on transactions. */
    public Transactions transactions() {
        return transactions;
    }

    /** Messages that consumer groups gave up, and how to send them again. */
    public DeadLetters deadLetters() {
        return deadLetters;
    }

    /** Quotas and pauses. */
    public FlowControl flowControl() {
        return flowControl;
    }

    /** How far groups are behind, and how to move them. */
    public Backlog backlog() {
        return backlog;
    }

    /** Jobs that copy ranges of queues. */
    public CopyJobs copyJobs() {
        return copyJobs;
    }

    /** The recorded steps by which topics and brokers grow and shrink. */
    public Growth growth() {
        return growth;
    }

    /** Users and their rules. */
    public Users users() {
        return users;
    }

    /** Copies of the messages that a master lacks. */
    public Salvage salvage() {
        return new Salvage(calls);
    }

    /** The standby site of a replica set. */
    public Sites sites() {
        return sites;
    }

    /**
     * Reads the queues of a topic.
     *
     * @throws NotFoundException if no NameServer knows the topic
     */
    public TopicReader reader(String topic) {
        return reader(topic, GroupName.TOOLS_CONSUMER);
    }

    /**
     * Reads the queues of a topic with the permissions of a group, without changing its offsets.
     *
     * @throws NotFoundException if no NameServer knows the topic
     */
    public TopicReader reader(String topic, String group) {
        return new TopicReader(calls, topic, group, topics.route(topic));
    }

    /** Closes the connections unless the caller owns them. */
    @Override
    public void close() {
        if (ownsConnections) {
            connections.close();
        }
    }
}
