package io.apogeemq.e2e.replication;

import static io.apogeemq.common.Deadlines.PATIENCE;
import static io.apogeemq.common.Deadlines.awaitServers;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionChecker;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Readiness;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.namesrv.controller.ControllerConfig;
import io.apogeemq.namesrv.controller.ControllerServer;
import io.apogeemq.namesrv.controller.raft.RaftConfig;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.lock.LockBatchRequestBody;
import io.apogeemq.remoting.protocol.lock.LockBatchResponseBody;
import io.apogeemq.remoting.protocol.namesrv.KvTable;
import io.apogeemq.remoting.protocol.offset.GetMaxOffsetRequestHeader;
import io.apogeemq.remoting.protocol.offset.QueryConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import io.apogeemq.remoting.protocol.replica.SiteSwitch;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.server.ConnectionLimit;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.ConnectionOptions;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A NameServer and the members of one broker name, all in this process. */
public final class BrokerGroup implements AutoCloseable {
    static final int LOG_FILE_BYTES = 1 << 20;
    private static final long UNCONFIRMED = -1;

    private final Path directory;
    private final EventLoops loops = new EventLoops("test-io", 2, EventLoops.Transport.AUTO);
    private final RemotingClient client =
            new RemotingClient(
                    ClientConfig.DEFAULT, loops, ProcessorTable.NONE, ConnectionListener.NONE);
    private final NamesrvServer namesrv;
    private final AdminClient admin;
    private final Map<String, BrokerServer> members = new ConcurrentHashMap<>(); // by folder
    private final Map<String, FillingDisk> disks = new ConcurrentHashMap<>(); // by folder
    private ControllerServer controller; // null: none
    private String controllers;
    private Machine machine = Machine.of(loops);

    public BrokerGroup(Path directory) {
        this(directory, 0);
    }

    /** With a NameServer that has this {@code externalListenPort}. */
    BrokerGroup(Path directory, int externalPort) {
        this.directory = directory;
        Map<String, String> settings =
                Map.of(
                        "bindAddress",
                        "127.0.0.1",
                        "listenPort",
                        "0",
                        "externalListenPort",
                        "" + externalPort);
        this.namesrv =
                new NamesrvServer(NamesrvConfig.of(directory.resolve("namesrv"), settings), loops);
        namesrv.start();
        this.admin = AdminClient.connect(nameServers());
    }

    public String nameServers() {
        return "127.0.0.1:" + namesrv.port();
    }

    /** Starts a member with its files in a folder. */
    public BrokerServer start(String folder, String... settings) {
        BrokerServer broker =
                new BrokerServer(
                        config(folder, settings), machine.awaitingDispatch(), disk(folder));
        members.put(folder, broker);
        broker.start();
        return broker;
    }

    public FillingDisk disk(String folder) {
        return disks.computeIfAbsent(folder, it -> new FillingDisk());
    }

    /** Members that start from now on find this time on their clock. */
    public void setTime(long millis) {
        machine = new ShiftedMachine(Machine.of(loops), millis - System.currentTimeMillis());
    }

    /** Lets time pass for the members that have started since {@link #setTime}. */
    public void skip(Duration time) {
        ((ShiftedMachine) machine).skip(time);
    }

    /** The io threads of all servers, with what they share. */
    public EventLoops loops() {
        return loops;
    }

    /** Members that start from now on run on a changed machine. */
    public void changeMachine(UnaryOperator<Machine> change) {
        machine = change.apply(machine);
    }

    BrokerConfig config(String folder, String... settings) {
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "listenPort=" + TestPorts.next(), // it is bound again for each role
                                "brokerIP1=127.0.0.1",
                                "bindAddress=127.0.0.1",
                                "brokerName=group",
                                "brokerClusterName=Cluster",
                                "namesrvAddr=" + nameServers(),
                                "maxMessageSize=100000",
                                "mappedFileSizeCommitLog=" + LOG_FILE_BYTES,
                                "mappedFileSizeConsumeQueue=20000",
                                "maxHashSlotNum=1000",
                                "maxIndexNum=4000",
                                "diskSpaceReserve=64k"));
        words.addAll(Arrays.asList(settings));
        return BrokerConfig.of(
                BrokerConfigKeys.SCHEMA.resolver().words(words).resolve(),
                Optional.of(configFile(folder)),
                directory.resolve(folder));
    }

    /** Where a member saves changed settings. */
    Path configFile(String folder) {
        return directory.resolve(folder + ".conf");
    }

    /** Runs {@code mqadmin migrate}; the operator sees each line of its output. */
    CommandLineRun migrate(String from, String to, Consumer<String> operator, String... options) {
        return CommandLineRun.watched(
                Map.of("NAMESRV_ADDR", nameServers()),
                operator,
                with(options, "migrate", "-f", from, "-t", to));
    }

    public BrokerServer startMaster(String folder, String... settings) {
        return start(folder, with(settings, "brokerRole=SYNC_MASTER"));
    }

    public BrokerServer startSlave(String folder, int id, String... settings) {
        return start(folder, with(settings, "brokerRole=SLAVE", "brokerId=" + id));
    }

    /** Starts a member whose role the controller decides. */
    public BrokerServer startElected(String folder, String... settings) {
        return start(
                folder,
                with(
                        settings,
                        "enableControllerMode=true",
                        "controllerAddr=" + controllerAddress()));
    }

    /** Address of the only controller, which is started on first use. */
    public String controllerAddress() {
        if (controller == null) {
            String address = controllers == null ? "127.0.0.1:" + TestPorts.next() : controllers;
            int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
            controller =
                    new ControllerServer(
                            new ControllerConfig(
                                    new ServerConfig(
                                            "127.0.0.1",
                                            List.of(port),
                                            ConnectionLimit.ofThisProcess(),
                                            ConnectionOptions.DEFAULT),
                                    new RaftConfig(
                                            "controllers",
                                            "n0",
                                            new TreeMap<>(Map.of("n0", address)),
                                            directory.resolve("controller")),
                                    () -> false,
                                    AccessConfig.OFF,
                                    () -> false),
                            loops,
                            (request, reply) -> {},
                            (request, reply) -> {});
            controller.start();
            this.controllers = address;
        }
        return controllers;
    }

    public void stopController() {
        controller.close();
        controller = null;
    }

    /** Stops the controller and then all members, so that none of them leaves the in-sync set. */
    public void stopAll() {
        stopController();
        List.copyOf(members.keySet()).forEach(this::stopAtOnce);
    }

    private static String[] with(String[] settings, String... more) {
        return Stream.concat(Stream.of(more), Stream.of(settings)).toArray(String[]::new);
    }

    BrokerServer member(String folder) {
        return members.get(folder);
    }

    /** Stops a member. An elected master that has running slaves first waits until one could succeed it. */
    public void stop(String folder) {
        BrokerServer member = members.get(folder);
        if (controller != null && hasElectedPartner(member)) {
            awaitServers()
                    .alias("a successor of " + folder + ", or else use stopAtOnce")
                    .ignoreExceptions()
                    .until(
                            () -> atController(nameOf(member)),
                            set ->
                                    !set.masterAddress().equals(member.address())
                                            || !Readiness.successors(set).isEmpty());
        }
        stopAtOnce(folder);
    }

    /** Stops a member even if nobody could be elected in its place. */
    public void stopAtOnce(String folder) {
        members.remove(folder).close();
    }

    private boolean hasElectedPartner(BrokerServer member) {
        return isElected(member)
                && members.values().stream()
                        .anyMatch(
                                it ->
                                        it != member
                                                && isElected(it)
                                                && nameOf(it).equals(nameOf(member)));
    }

    private static boolean isElected(BrokerServer member) {
        return member.settings().bool(ReplicationKeys.ENABLE_CONTROLLER_MODE);
    }

    private static String nameOf(BrokerServer member) {
        return member.settings().text(BrokerConfigKeys.BROKER_NAME);
    }

    private SyncStateData.Group atController(String name) {
        return admin.controllers().groups(controllers, List.of(name)).replicasInfoTable().get(name);
    }

    /** Runs a command of mqadmin that must succeed, and returns its output. */
    public String admin(String... words) {
        CommandLineRun run = CommandLineRun.in(Map.of("NAMESRV_ADDR", nameServers()), words);
        run.assertSucceeded();
        return run.out();
    }

    /** A producer of the group "T". */
    public TransactionProducer transactions(TransactionChecker checker) {
        return TransactionProducer.builder()
                .sending(
                        Producer.builder()
                                .nameServers(nameServers())
                                .group("T")
                                .sendTimeout(Deadline.LONG))
                .checker(checker)
                .build();
    }

    /** The code with which a local port answers a client's heartbeat. */
    int answerAt(int port) {
        var request = RemotingCommand.request(RequestCode.HEART_BEAT, CommandHeader.EMPTY);
        return call("127.0.0.1:" + port, request, RemotingCommand::code);
    }

    /** The rows of {@code brokerStatus}. */
    Map<String, String> rows(BrokerServer broker) {
        return call(
                broker,
                RequestCode.GET_BROKER_RUNTIME_INFO,
                CommandHeader.EMPTY,
                answer -> WireJson.read(answer.bodyBytes(), KvTable.class).table());
    }

    /** Waits until this member is the master of a set that is {@link Readiness ready}. */
    public void awaitMaster(BrokerServer broker, int slaves) {
        new Readiness(admin).await(broker.address(), slaves);
    }

    /** Waits until the controller could elect a slave, even if the site is fenced and so not ready. */
    void awaitSuccessor() {
        awaitServers()
                .ignoreExceptions()
                .until(() -> atController("group"), set -> !Readiness.successors(set).isEmpty());
    }

    HaStatus status(BrokerServer broker) {
        return call(
                broker,
                RequestCode.GET_BROKER_HA_STATUS,
                CommandHeader.EMPTY,
                answer -> HaStatus.fromJson(answer.bodyBytes()));
    }

    /** Sum of a group's offsets in the queues of a topic, as this member knows them. */
    long committed(BrokerServer broker, String group, String topic, int queues) {
        long sum = 0;
        for (int queueId = 0; queueId < queues; queueId++) {
            sum +=
                    call(
                            broker,
                            RequestCode.QUERY_CONSUMER_OFFSET,
                            new QueryConsumerOffsetRequestHeader(group, topic, queueId, false),
                            answer -> answer.fields().longOr("offset", 0));
        }
        return sum;
    }

    /** Number of messages of a topic that this member has ever had. */
    long messages(BrokerServer broker, String topic, int queues) {
        long sum = 0;
        for (int queueId = 0; queueId < queues; queueId++) {
            var queue = new GetMaxOffsetRequestHeader(topic, queueId, true);
            long end = maxOffset(broker, queue);
            sum +=
                    end != UNCONFIRMED
                            ? end
                            : await().atMost(PATIENCE)
                                    .until(() -> maxOffset(broker, queue), it -> it != UNCONFIRMED);
        }
        return sum;
    }

    /** A new master does not tell it until its log is confirmed. */
    private long maxOffset(BrokerServer broker, GetMaxOffsetRequestHeader queue) {
        return call(
                broker,
                RequestCode.GET_MAX_OFFSET,
                queue,
                answer ->
                        String.valueOf(answer.remark()).contains("have not confirmed")
                                ? UNCONFIRMED
                                : answer.fields().longOr("offset", 0));
    }

    void commit(BrokerServer broker, String group, String topic, int queueId, long offset) {
        CommandHeader header =
                out -> {
                    out.put("consumerGroup", group);
                    out.put("topic", topic);
                    out.put("queueId", queueId);
                    out.put("commitOffset", offset);
                };
        int code = call(broker, RequestCode.UPDATE_CONSUMER_OFFSET, header, RemotingCommand::code);
        if (code != ResponseCode.SUCCESS) {
            throw new MqException(ErrorCategory.BUSY, "the commit was refused with code " + code);
        }
    }

    /** Asks for a hand-over as a standby does. */
    void handOver(BrokerServer master, SiteSwitch step) {
        var request =
                RemotingCommand.request(
                        RequestCode.HAND_OVER_SITE, CommandHeader.EMPTY, step.toJson());
        assertEquals(ResponseCode.SUCCESS, (int) call(master, request, RemotingCommand::code));
    }

    void stopNameServer() {
        namesrv.close();
    }

    /** Whether the route of the cluster's own topic lets producers write. */
    boolean isRouteWritable() {
        byte[] route =
                askNameServer(
                        RequestCode.GET_ROUTEINFO_BY_TOPIC, out -> out.put("topic", "Cluster"));
        return QueuePermission.isWritable(
                TopicRouteData.fromJson(route).queueDatas().get(0).perm());
    }

    /** Has the name server forget a master until its next registration. */
    public void unlist(BrokerServer master, String name) {
        askNameServer(
                RequestCode.UNREGISTER_BROKER,
                out -> {
                    out.put("clusterName", "DefaultCluster");
                    out.put("brokerName", name);
                    out.put("brokerAddr", master.address());
                    out.put("brokerId", 0);
                });
    }

    private byte[] askNameServer(int requestCode, CommandHeader header) {
        RemotingCommand request = RemotingCommand.request(requestCode, header);
        RemotingCommand answer = client.call(nameServers(), request, PATIENCE).join();
        try {
            return answer.bodyBytes();
        } finally {
            answer.release();
        }
    }

    /** Ids of the queues of "Orders" that a client gets; empty if the request is refused. */
    public Optional<List<Integer>> lock(BrokerServer broker, String clientId, int... queueIds) {
        return call(
                broker,
                lockRequest(clientId, queueIds),
                answer ->
                        Optional.of(answer)
                                .filter(it -> it.code() == ResponseCode.SUCCESS)
                                .map(
                                        it ->
                                                WireJson.read(
                                                                it.bodyBytes(),
                                                                LockBatchResponseBody.class)
                                                        .lockOkMqSet())
                                .map(held -> held.stream().map(MessageQueue::queueId).toList()));
    }

    private static RemotingCommand lockRequest(String clientId, int... queueIds) {
        List<MessageQueue> queues =
                Arrays.stream(queueIds)
                        .mapToObj(id -> new MessageQueue("Orders", "group", id))
                        .toList();
        return RemotingCommand.request(
                RequestCode.LOCK_BATCH_MQ,
                CommandHeader.EMPTY,
                new LockBatchRequestBody("G", clientId, queues, false).toJson());
    }

    private <T> T call(
            BrokerServer broker,
            int requestCode,
            CommandHeader header,
            Function<RemotingCommand, T> read) {
        return call(broker, RemotingCommand.request(requestCode, header), read);
    }

    private <T> T call(
            BrokerServer broker, RemotingCommand request, Function<RemotingCommand, T> read) {
        return call(broker.address(), request, read);
    }

    private <T> T call(String address, RemotingCommand request, Function<RemotingCommand, T> read) {
        RemotingCommand answer = client.call(address, request, PATIENCE).join();
        try {
            return read.apply(answer);
        } finally {
            answer.release();
        }
    }

    /** The bytes of all log files of a member. */
    byte[] log(String folder) {
        Path logDir = directory.resolve(folder).resolve("data/store/commitlog");
        try (Stream<Path> files = Files.list(logDir)) {
            List<Path> sorted = files.sorted().toList();
            byte[] all = new byte[sorted.size() * LOG_FILE_BYTES];
            for (int i = 0; i < sorted.size(); i++) {
                byte[] one = Files.readAllBytes(sorted.get(i));
                System.arraycopy(one, 0, all, i * LOG_FILE_BYTES, one.length);
            }
            return all;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        admin.close();
        client.close();
        members.values().forEach(BrokerServer::close);
        if (controller != null) {
            controller.close();
        }
        namesrv.close();
        loops.close();
    }
}
