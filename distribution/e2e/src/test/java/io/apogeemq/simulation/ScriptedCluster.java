package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.controller.ElectMasterRequestHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.protocol.topic.TopicConfigList;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * One replica set with a producer and a consumer, in which nothing happens but what a test does. The
 * seed only chooses latencies. {@code -Dcrash.seed} chooses another, and prints the logs of all servers.
 */
final class ScriptedCluster {
    /** A broker stays down, or a network stays cut, until the test ends that. */
    static final long FOR_GOOD = 10_000 * Timeline.SECOND;

    static final String POP_GROUP = "poppers";

    private static final long PATIENCE = 20 * Timeline.SECOND;

    final Timeline time;
    final List<BrokerHost> brokers = new ArrayList<>();
    final ControllerGroup controllers;
    private final Network network;
    private final Layout layout;
    private final SimulatedProcess process;
    private final Caller client;
    private final Operator operator;
    private final Set<String> received = new HashSet<>();
    private long offset; // of the consumer
    private int sent;

    private ScriptedCluster(Timeline time, Layout layout) {
        this.time = time;
        this.layout = layout;
        this.network = new Network(time);
        for (int number = 1; number <= layout.brokers(); number++) {
            brokers.add(new BrokerHost(time, network, layout, number));
        }
        this.controllers =
                new ControllerGroup(
                        time, network, layout.kind() == Layout.Kind.ELECTED_UNCLEANLY, group -> {});
        this.process = new SimulatedProcess(time, network, "127.0.4.1");
        this.client = process.client();
        this.operator =
                new Operator(process, brokers, controllers, new Promises(time, layout, brokers));
    }

    static void play(Layout.Kind kind, int brokers, Consumer<ScriptedCluster> script) {
        play(new Layout(kind, brokers, 1, MASTER_FLUSH, false, false), script);
    }

    /** The script begins when the first broker is the master, and the others are in sync. */
    static void play(Layout layout, Consumer<ScriptedCluster> script) {
        play(layout, brokers -> {}, script);
    }

    static void play(
            Layout layout, Consumer<List<BrokerHost>> prepare, Consumer<ScriptedCluster> script) {
        Timeline time = new Timeline(Long.getLong("crash.seed", 1));
        SimulationLog output = new SimulationLog(time, Long.getLong("crash.seed") != null);
        ScriptedCluster cluster = new ScriptedCluster(time, layout);
        prepare.accept(cluster.brokers);
        try {
            time.run(
                    () -> {
                        cluster.start();
                        script.accept(cluster);
                    });
        } catch (CompletionException e) {
            throw new AssertionError(
                    "seed " + time.seed() + ": " + e.getCause().getMessage(), e.getCause());
        } finally {
            output.close();
        }
    }

    private void start() {
        new NameServer().start(new SimulatedProcess(time, network, NameServer.HOST));
        controllers.restart(0);
        brokers.get(0).start();
        pass(2);
        for (BrokerHost slave : brokers.subList(1, brokers.size())) {
            slave.start();
            // Scripts rely on ids that follow the positions.
            int id = brokers.indexOf(slave) + 1;
            await(
                    "it has its id",
                    () -> controllers.group().stream().allMatch(it -> it.members().size() == id));
        }
        awaitSync();
    }

    void awaitSync() {
        await("all are in sync", () -> operator.slavesInSync(leader()) == layout.brokers() - 1);
    }

    /** The lead may go to a preferred member before the last one has joined. */
    BrokerHost leader() {
        boolean hasElected = controllers.group().filter(BrokerGroup::hasMaster).isPresent();
        return brokers.stream()
                .filter(it -> hasElected && isElected(it))
                .findFirst()
                .orElse(brokers.get(0));
    }

    Caller clientThatAnswers(SimulatedProcess application, ProcessorTable requests) {
        return new SimulatedClient(application, network, requests, ConnectionListener.NONE);
    }

    /** Starts a standby site with a master and a slave. */
    Site addStandby() {
        var pair = new Layout(Layout.Kind.SYNC_MASTER, 2, 1, MASTER_FLUSH, false, false);
        String active = NameServer.HOST + ':' + NameServer.PORT;
        return new Site(time, network, pair, 2, List.of("standbyOf=" + active));
    }

    RoutedClient newClient() {
        return new RoutedClient(time, network, new SimulatedProcess(time, network, "127.0.4.2"));
    }

    void pass(int seconds) {
        time.sleep(seconds * Timeline.SECOND);
    }

    void await(String what, BooleanSupplier holds) {
        long deadline = time.now() + PATIENCE;
        while (!holds.getAsBoolean()) {
            assertTrue(time.now() < deadline, "waited in vain until " + what);
            time.sleep(20 * Timeline.MILLISECOND);
        }
    }

    /** Cuts a broker off from these hosts in both directions; a time of 0 ends that. */
    void separate(BrokerHost broker, List<String> hosts, long nanos) {
        for (String host : hosts) {
            network.cut(broker.ip(), host, nanos);
            network.cut(host, broker.ip(), nanos);
        }
    }

    void limitLink(BrokerHost from, BrokerHost to, int bytesPerSecond) {
        network.degrade(
                from.ip(), to.ip(), new Network.Quality(0, 0, Timeline.SECOND / bytesPerSecond));
    }

    void delayLink(BrokerHost from, BrokerHost to, long nanos) {
        network.degrade(from.ip(), to.ip(), new Network.Quality(nanos, 0, 0));
    }

    // ---- the controllers

    BrokerGroup group() {
        return controllers.group().orElseThrow();
    }

    boolean isElected(BrokerHost broker) {
        return group().address(group().master()).equals(broker.address());
    }

    /** They have no leader for so long. */
    void restartControllers(long nanos) {
        controllers.restart(nanos);
    }

    String controller() {
        return controllers.leaderAddress().orElseThrow();
    }

    void tellController(int code, CommandHeader header) {
        RemotingCommand response =
                call(controller(), RemotingCommand.request(code, header)).orElseThrow();
        assertEquals(ResponseCode.SUCCESS, response.code(), response.remark());
    }

    /** As {@code electMaster} does. */
    void elect(BrokerHost next) {
        tellController(
                RequestCode.CONTROLLER_ELECT_MASTER,
                new ElectMasterRequestHeader(
                        BrokerHost.CLUSTER, BrokerHost.NAME, brokers.indexOf(next) + 1, true));
    }

    // ---- clients

    /** A process for clients with connections of their own. */
    SimulatedProcess process(String host) {
        return new SimulatedProcess(time, network, host);
    }

    /** Otherwise the first message creates it. */
    void createTopic(BrokerHost broker) {
        byte[] body =
                new TopicConfigList(List.of(TopicConfig.of(Producers.TOPIC, 1, 1, 6))).toJson();
        var request =
                RemotingCommand.request(
                        RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, CommandHeader.EMPTY, body);
        assertEquals(ResponseCode.SUCCESS, call(broker.address(), request).orElseThrow().code());
    }

    /** Sends until so many messages are acknowledged, and returns their physical offsets. */
    List<Long> send(BrokerHost broker, int count) {
        List<Long> offsets = new ArrayList<>();
        while (offsets.size() < count) {
            await(broker + " takes a message", () -> trySend(broker).map(offsets::add).isPresent());
        }
        return offsets;
    }

    /** Returns the physical offset of the message, if it is acknowledged within a second. */
    Optional<Long> trySend(BrokerHost broker) {
        String name = "P" + (100_000 + sent++);
        return call(broker.address(), message(name))
                .filter(it -> it.code() == ResponseCode.SUCCESS)
                .map(it -> Long.parseLong(it.fields().requireString("msgId").substring(16), 16));
    }

    /** Returns the name of the message. */
    String sendOneWay(BrokerHost broker) {
        String name = "P" + (100_000 + sent++);
        client.oneway(broker.address(), message(name));
        return name;
    }

    private RemotingCommand message(String name) {
        return Producers.request(
                process.millis(), 0, MessageProperties.builder().put("UNIQ_KEY", name), name);
    }

    /** Leases at most one message, for a minute. */
    List<PoppedMessage> pop(BrokerHost broker, boolean isOrderly) {
        var header =
                new PopMessageRequestHeader(
                        POP_GROUP,
                        Producers.TOPIC,
                        PopMessageRequestHeader.ANY_QUEUE,
                        1,
                        60_000,
                        0,
                        0,
                        PopMessageRequestHeader.FROM_FIRST,
                        "",
                        "",
                        isOrderly,
                        "",
                        false);
        return call(broker.address(), RemotingCommand.request(RequestCode.POP_MESSAGE, header))
                .filter(it -> it.code() == ResponseCode.SUCCESS)
                .map(it -> PoppedMessage.allOf(it, BrokerHost.NAME))
                .orElse(List.of());
    }

    /** Whether an orderly pop gets messages, which are then its own for ten seconds. */
    boolean popOrderly(BrokerHost broker) {
        var header =
                new PopMessageRequestHeader(
                        "orderly",
                        Producers.TOPIC,
                        PopMessageRequestHeader.ANY_QUEUE,
                        1,
                        10_000,
                        0,
                        0,
                        PopMessageRequestHeader.FROM_FIRST,
                        "",
                        "",
                        true,
                        "",
                        false);
        return call(broker.address(), RemotingCommand.request(RequestCode.POP_MESSAGE, header))
                .filter(it -> it.bodyBytes().length > 0)
                .isPresent();
    }

    /** The consumer pulls a few times, enough to follow a redirect and commit all. */
    void consume(BrokerHost broker) {
        consume(broker, PullSysFlag.COMMIT_OFFSET);
    }

    void consume(BrokerHost broker, int flags) {
        for (int i = 0; i < 5; i++) {
            call(
                            broker.address(),
                            Reader.request(Reader.GROUP, offset, PullSysFlag.SUSPEND | flags))
                    .ifPresent(this::take);
        }
    }

    private void take(RemotingCommand response) {
        RecordDecoder.decodeAll(response.bodyBytes())
                .forEach(it -> received.add(Reader.nameOf(it)));
        offset = response.fields().longOr("nextBeginOffset", offset);
    }

    /** The broker has so many messages, and the consumer has got each of them. */
    void assertConsumed(BrokerHost broker, int count) {
        awaitMessages(broker, count);
        assertEquals(
                List.of(),
                queue(broker).stream().filter(it -> !received.contains(it)).toList(),
                "skipped");
    }

    long committedOffset(BrokerHost broker) {
        return operator.committedOffset(broker);
    }

    /** The names of all messages that a broker shows. */
    List<String> queue(BrokerHost broker) {
        return operator.queue(broker, 0);
    }

    void awaitMessages(BrokerHost broker, int count) {
        await(broker + " shows " + count + " messages", () -> queue(broker).size() == count);
    }

    /** A client with its own connections, which answers these requests of brokers. */
    Caller newClient(ProcessorTable answers) {
        return new SimulatedClient(process, network, answers, ConnectionListener.NONE);
    }

    Optional<RemotingCommand> call(String address, RemotingCommand request) {
        return call(client, address, request);
    }

    Optional<RemotingCommand> call(Caller from, String address, RemotingCommand request) {
        return Optional.ofNullable(
                process.await(
                        from.call(address, request, Duration.ofSeconds(1))
                                .exceptionally(failure -> null)));
    }
}
