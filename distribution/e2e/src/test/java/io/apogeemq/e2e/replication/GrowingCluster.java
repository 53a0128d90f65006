package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendOptions;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.register.RegisterBrokerBody;
import io.apogeemq.remoting.protocol.register.RegisterBrokerRequestHeader;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Several broker names in this process, with an operator and with clients that act only when told to. */
final class GrowingCluster implements AutoCloseable {
    static final String DEAD_LETTERS = "%DLQ%Failing";

    private static final String INTERRUPTION = "the operator's terminal is gone";

    private final BrokerGroup servers;
    private final AdminClient admin;
    private final Map<String, Integer> electedMasters = new HashMap<>(); // member id by broker name
    private int sent;

    GrowingCluster(Path directory) {
        servers = new BrokerGroup(directory);
        admin = AdminClient.connect(servers.nameServers(), it -> it.requestTimeout(Deadline.LONG));
    }

    String nameServers() {
        return servers.nameServers();
    }

    AdminClient admin() {
        return admin;
    }

    String master(String broker) {
        return admin.cluster().master(broker).address();
    }

    // ---- brokers

    void start(String... brokers) {
        for (String broker : brokers) {
            startWith(broker, "messageDelayLevel=1s 1h");
        }
    }

    void startWith(String broker, String... settings) {
        var server =
                servers.start(
                        broker,
                        Stream.concat(Stream.of("brokerName=" + broker), Stream.of(settings))
                                .toArray(String[]::new));
        servers.awaitMaster(server, 0);
    }

    FillingDisk disk(String broker) {
        return servers.disk(broker);
    }

    /** Registers a member that refuses the requests of growth as unknown, as any NameServer does. */
    void registerForeign(String broker, long id) {
        register(broker, id, nameServers(), List.of());
    }

    void register(String broker, long id, String address, List<TopicConfig> topics) {
        byte[] body = RegisterBrokerBody.of(TopicConfigTable.of(DataVersion.NONE, topics)).toJson();
        var header =
                new RegisterBrokerRequestHeader(
                        broker,
                        address,
                        "Cluster",
                        "",
                        id,
                        600_000,
                        false,
                        false,
                        RegisterBrokerBody.crc32(body),
                        "",
                        true,
                        0,
                        "");
        var request = RemotingCommand.request(RequestCode.REGISTER_BROKER, header, body);
        admin.connections().call(nameServers(), request, Deadline.LONG).join().release();
    }

    void stop(String broker) {
        servers.stop(broker);
    }

    /** Starts a master and a slave under a controller. */
    void startPair(String broker) {
        servers.awaitMaster(
                servers.startElected(broker + 1, Patience.with("brokerName=" + broker)), 0);
        servers.startElected(broker + 2, Patience.with("brokerName=" + broker));
        electedMasters.put(broker, 1);
    }

    /** A failover of a pair, or a restart of a single broker. */
    void disturb(String broker) {
        if (!electedMasters.containsKey(broker)) {
            stop(broker);
            start(broker);
            return;
        }
        int next = 3 - electedMasters.get(broker);
        String election =
                "electMaster -a %s -c Cluster -bn %s -b %d"
                        .formatted(servers.controllerAddress(), broker, next);
        // Refused until the slave is in sync.
        Deadline.awaitServers(
                () -> exactly(line -> {}, election).exitCode() == 0, () -> "no election");
        electedMasters.put(broker, next);
        var elected = servers.member(broker + next);
        servers.awaitMaster(elected, 1);
        Deadline.awaitServers(() -> serves(broker, elected.address()), () -> "no new master");
    }

    /** A failover may lose the last commits. After this, it loses none of those made so far. */
    void awaitCommitsAtSlave(String broker) {
        var cluster = admin.cluster();
        String slave = servers.member(broker + (3 - electedMasters.get(broker))).address();
        var committed = cluster.contents(master(broker)).consumerOffsets();
        Deadline.await(
                () -> cluster.contents(slave).consumerOffsets().equals(committed),
                () -> "the slave lacks commits");
    }

    private boolean serves(String broker, String address) {
        try {
            return master(broker).equals(address) && admin.growth().sends(address) >= 0;
        } catch (ClientException e) {
            return false;
        }
    }

    // ---- the operator

    /** Runs a command of growth without a wait for routes. The operator sees each line. */
    CommandLineRun watched(Consumer<String> operator, String command) {
        return exactly(operator, command + " --routeWait 0");
    }

    private CommandLineRun exactly(Consumer<String> operator, String command) {
        return CommandLineRun.watched(
                Map.of("NAMESRV_ADDR", nameServers()), operator, command.split(" ", -1));
    }

    /** The output of a command that must succeed. */
    String run(String command) {
        return run(line -> {}, command);
    }

    String run(Consumer<String> operator, String command) {
        CommandLineRun run = watched(operator, command);
        run.assertSucceeded();
        return run.out();
    }

    String timeline(String messageId) {
        CommandLineRun run = exactly(line -> {}, "queryMsgTraceById -i " + messageId);
        run.assertSucceeded();
        return run.out();
    }

    void assertRefused(String command, String reason) {
        CommandLineRun run = watched(line -> {}, command);
        assertTrue(run.exitCode() != 0 && run.err().contains(reason), run::toString);
    }

    /** Runs a command until it prints a line that begins so. */
    void runUntil(String lineBegin, String command) {
        assertTrue(isInterrupted(line -> line.startsWith(lineBegin), command), "it has ended");
    }

    /** False if the command succeeds before it prints such a line. */
    boolean isInterrupted(Predicate<String> at, String command) {
        CommandLineRun run =
                watched(
                        line -> {
                            if (at.test(line)) {
                                throw new IllegalStateException(INTERRUPTION);
                            }
                        },
                        command);
        assertTrue(run.exitCode() == 0 || run.err().contains(INTERRUPTION), run::toString);
        return run.exitCode() != 0;
    }

    void awaitStatus(String command, String words) {
        Deadline.await(
                () -> run(command + " --status").contains(words), () -> run(command + " --status"));
    }

    void createTopic(String broker, String topic, int queues) {
        admin.topics()
                .update(
                        master(broker),
                        TopicConfig.of(topic, queues, queues, QueuePermission.READ_WRITE));
    }

    /** For example {@code a:RW-:4/4 b:R--:4/4}, with the numbers of read and write queues. */
    String route(String topic) {
        return admin.topics().route(topic).queueDatas().stream()
                .map(
                        it ->
                                "%s:%s:%d/%d"
                                        .formatted(
                                                it.brokerName(),
                                                QueuePermission.text(it.perm()),
                                                it.readQueueNums(),
                                                it.writeQueueNums()))
                .sorted()
                .collect(Collectors.joining(" "));
    }

    List<GrowthPlan> plans(String broker) {
        return admin.growth().plans(master(broker));
    }

    // ---- clients

    /** It keeps the routes that it has for 30 s. */
    Producer producer() {
        return Producer.builder()
                .nameServers(nameServers())
                .group("P")
                .sendTimeout(Deadline.LONG)
                .retries(0)
                .build();
    }

    private static SendOptions to(MessageQueue queue) {
        return SendOptions.DEFAULT.withSelector((queues, message) -> queue);
    }

    /** Sends so many messages to each queue that is writable now, and returns their bodies. */
    List<String> send(String topic, int each) {
        List<String> bodies = new ArrayList<>();
        if (!route(topic).contains("W")) {
            return bodies;
        }
        try (Producer producer = producer()) {
            for (MessageQueue queue : producer.publishQueues(topic)) {
                for (int i = 0; i < each; i++) {
                    String body = "m%05d".formatted(sent++);
                    producer.send(Message.builder(topic).body(body).build(), to(queue));
                    bodies.add(body);
                }
            }
        }
        return bodies;
    }

    /** Consumers see a message a little after it is stored. */
    private TopicReader readerOfAll(String topic) {
        Deadline.await(() -> isAllVisible(topic), () -> "not visible");
        return admin.reader(topic);
    }

    private boolean isAllVisible(String topic) {
        return admin.topics().stats(topic).offsetTable().entrySet().stream()
                .allMatch(
                        it ->
                                admin.cluster()
                                                .contents(master(it.getKey().brokerName()))
                                                .nextOffset(topic, it.getKey().queueId())
                                        == it.getValue().maxOffset());
    }

    /** Consumes and commits all that is readable. Where it has no offset, the group starts at the end. */
    List<String> consume(String group, String topic) {
        List<String> bodies = new ArrayList<>();
        TopicReader reader = readerOfAll(topic);
        for (MessageQueue queue : reader.queues()) {
            var contents = admin.cluster().contents(master(queue.brokerName()));
            long end = reader.maxOffset(queue);
            long from =
                    offsets(queue.brokerName(), group, topic).getOrDefault(queue.queueId(), end);
            reader.read(queue, from, end, message -> bodies.add(text(message.body())));
            contents.commit(
                    group, topic, queue.queueId(), from); // follows a reset, as a pull would
            contents.commit(group, topic, queue.queueId(), end);
        }
        return bodies;
    }

    /** Leaves so many dead letters of the group "Failing" on each of these brokers. */
    List<String> makeDeadLetters(int each, String... brokers) {
        for (String broker : brokers) {
            createTopic(broker, "Poison", 1);
        }
        List<String> dead = send("Poison", each);
        PushConsumer failing =
                PushConsumer.builder()
                        .nameServers(nameServers())
                        .group("Failing")
                        .subscribe("Poison")
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .listener(message -> ConsumeResult.DEAD_LETTER)
                        .build();
        try (failing) {
            Deadline.await(
                    () ->
                            admin.topics().findRoute(DEAD_LETTERS).isPresent()
                                    && history(DEAD_LETTERS).size() == dead.size(),
                    () -> "too few dead letters");
        }
        consume("Failing", "Poison");
        return dead;
    }

    SortedMap<Integer, Long> offsets(String broker, String group, String topic) {
        return admin.cluster()
                .contents(master(broker))
                .consumerOffsets()
                .getOrDefault(topic + "@" + group, new TreeMap<>());
    }

    /** All readable messages, queue after queue. */
    List<String> history(String topic) {
        List<String> bodies = new ArrayList<>();
        TopicReader reader = readerOfAll(topic);
        for (MessageQueue queue : reader.queues()) {
            reader.read(
                    queue,
                    reader.minOffset(queue),
                    reader.maxOffset(queue),
                    message -> bodies.add(text(message.body())));
        }
        return bodies;
    }

    private static String text(byte[] body) {
        return new String(body, StandardCharsets.UTF_8);
    }

    static List<String> sorted(List<String> bodies) {
        return bodies.stream().sorted().toList();
    }

    @Override
    public void close() {
        admin.close();
        servers.close();
    }
}
