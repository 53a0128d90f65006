package io.apogeemq.admin.cli.bench;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.remoting.protocol.route.QueueData;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The brokers under load: the masters of a cluster, or those that have the user's topic.
 *
 * <p>Errors: see {@link AdminClient}.
 */
final class BenchTarget {
    /** A broker under load answers late. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final BenchOptions options;
    private final AdminClient admin;
    private final Consumer<String> warnings;
    private final List<BrokerNode> masters;
    private List<BrokerNode> loaded; // those of the masters that take messages

    BenchTarget(BenchOptions options, AdminClient cluster, Consumer<String> warnings) {
        this.options = options;
        this.warnings = warnings;
        this.admin = AdminClient.over(cluster.connections(), TIMEOUT);
        this.masters = findMasters();
        this.loaded = masters;
    }

    /** Asks each NameServer in turn: one that has just started knows no broker yet. */
    private List<BrokerNode> findMasters() {
        for (String nameServer : admin.nameServers().addresses()) {
            try (AdminClient one =
                    AdminClient.connect(
                            nameServer,
                            it -> it.credentials(options.credentials()).tls(options.tls()))) {
                List<BrokerNode> all = one.cluster().masters();
                if (!all.isEmpty()) {
                    return choose(all, one);
                }
            }
        }
        throw new CommandFailed(
                "no broker is registered at '"
                        + options.nameServers()
                        + "'; start one with bin/mqbroker -n "
                        + ShellQuoting.word(options.nameServers()));
    }

    /** A user's topic is not spread to more brokers, since that would move its keys to other queues. */
    private List<BrokerNode> choose(List<BrokerNode> all, AdminClient nameServer) {
        boolean isUsersTopic =
                options.hasSingleTopic() && !options.topic().equals(BenchOptions.DEFAULT_TOPIC);
        List<BrokerNode> chosen =
                all.stream()
                        .filter(
                                it ->
                                        isUsersTopic
                                                && queuesOf(nameServer, options.topic(), it)
                                                        .isPresent())
                        .toList();
        if (chosen.isEmpty()) {
            String cluster = all.get(0).cluster();
            return keep(
                    all,
                    it -> it.cluster().equals(cluster),
                    "it is not in cluster '" + cluster + "'");
        }
        return keep(all, chosen::contains, "it does not have topic '" + options.topic() + "'");
    }

    /** Leaves out the masters that producers avoid, such as a drained one. If that is all of them, their refusals say why. */
    void keepWritable(String topic) {
        Predicate<BrokerNode> isWritable =
                master ->
                        queuesOf(admin, topic, master)
                                .map(it -> QueuePermission.isWritable(it.perm()))
                                .orElse(true);
        List<BrokerNode> writable = masters.stream().filter(isWritable).toList();
        if (!writable.isEmpty()) {
            loaded = keep(masters, writable::contains, "it takes no messages for '" + topic + "'");
        }
    }

    private List<BrokerNode> keep(
            List<BrokerNode> all, Predicate<BrokerNode> wanted, String whyNot) {
        all.stream()
                .filter(wanted.negate())
                .forEach(it -> warnings.accept(it.brokerName() + " gets no load: " + whyNot));
        return all.stream().filter(wanted).toList();
    }

    List<String> brokerNames() {
        return loaded.stream().map(BrokerNode::brokerName).toList();
    }

    List<InetSocketAddress> brokers() {
        return loaded.stream().map(it -> HostAndPort.socketOf(it.address())).toList();
    }

    /** The processes of the brokers, if all of them can be found. */
    ProcessCpu processes() {
        if (options.brokerPid() > 0) {
            if (loaded.size() == 1) {
                return ProcessCpu.of(options.brokerPid());
            }
            warnings.accept("--pid is ignored, because " + loaded.size() + " masters get the load");
        }
        return ProcessCpu.listeningOn(brokers());
    }

    /** The max offsets, by broker and queue. */
    long[][] maxOffsets() {
        return loaded.stream().map(this::maxOffsets).toArray(long[][]::new);
    }

    private long[] maxOffsets(BrokerNode master) {
        return IntStream.range(0, options.queues())
                .mapToLong(id -> contents(master).maxOffset(options.topic(), id))
                .toArray();
    }

    private BrokerContents contents(BrokerNode master) {
        return admin.cluster().contents(master.address());
    }

    /** The number of log fsyncs, if all brokers report it. */
    OptionalLong forces() {
        long sum = 0;
        for (BrokerNode master : loaded) {
            String forces = admin.cluster().brokerStatus(master.address()).get("apogee.forces");
            if (forces == null) {
                return OptionalLong.empty();
            }
            sum += Long.parseLong(forces);
        }
        return OptionalLong.of(sum);
    }

    /** Creates a topic, or adds the queues that it lacks. Taking some away would hide their messages. */
    void provideTopic(String topic) {
        masters.forEach(master -> provideTopic(topic, master));
    }

    private void provideTopic(String topic, BrokerNode master) {
        int wanted = options.queues();
        // The route first: a user who may only send can read it.
        if (queuesOf(admin, topic, master)
                .filter(had -> Math.min(had.readQueueNums(), had.writeQueueNums()) >= wanted)
                .isPresent()) {
            return;
        }
        TopicConfig had = contents(master).topic(topic).orElse(newTopic(topic));
        admin.topics()
                .update(
                        master.address(),
                        had.withQueueNums(
                                Math.max(wanted, had.readQueueNums()),
                                Math.max(wanted, had.writeQueueNums())),
                        "");
    }

    private static Optional<QueueData> queuesOf(
            AdminClient asked, String topic, BrokerNode master) {
        return asked.topics().findRoute(topic).stream()
                .flatMap(route -> route.queueDatas().stream())
                .filter(queues -> queues.brokerName().equals(master.brokerName()))
                .findFirst();
    }

    /** Creates a topic as {@code updateTopic} does. */
    void createTopic(String topic) {
        masters.forEach(master -> admin.topics().update(master.address(), newTopic(topic)));
    }

    /** Creates topics with one request; false if the broker refuses that, as older ones do. */
    boolean createTopics(List<String> topics) {
        try {
            List<TopicConfig> configs = topics.stream().map(this::newTopic).toList();
            masters.forEach(master -> contents(master).updateTopics(configs));
            return true;
        } catch (BrokerRefusedException e) {
            return false;
        }
    }

    private TopicConfig newTopic(String name) {
        return TopicConfig.of(name, options.queues(), options.queues(), QueuePermission.READ_WRITE);
    }

    /** Deletes a topic as {@code deleteTopic} does. */
    void deleteTopic(String topic) {
        masters.forEach(master -> admin.topics().delete(master.address(), topic));
        admin.topics().deleteRoute("", topic);
    }
}
