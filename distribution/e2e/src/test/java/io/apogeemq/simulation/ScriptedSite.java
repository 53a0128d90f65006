package io.apogeemq.simulation;

import static io.apogeemq.simulation.ScriptedCluster.FOR_GOOD;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.e2e.Readiness;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.controller.ElectMasterRequestHeader;
import io.apogeemq.remoting.protocol.lock.LockBatchRequestBody;
import io.apogeemq.remoting.protocol.lock.LockBatchResponseBody;
import io.apogeemq.remoting.protocol.namesrv.KvTable;
import io.apogeemq.remoting.protocol.offset.GetMaxOffsetRequestHeader;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.store.crash.SimulatedDisk;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** A NameServer, and a replica set whose members a script starts one by one. Only one site can have controllers. */
final class ScriptedSite implements AutoCloseable {
    /** The topic of {@link #fillFirstFile}. */
    static final String FILLER = "Large";

    private static final Layout ALONE =
            new Layout(Layout.Kind.ASYNC_MASTER, 1, 0, MASTER_FLUSH, false, false);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Set<Integer> STORED =
            Set.of(
                    ResponseCode.SUCCESS,
                    ResponseCode.SLAVE_NOT_AVAILABLE,
                    ResponseCode.FLUSH_SLAVE_TIMEOUT);

    final ControllerGroup controllers;
    private final Timeline time;
    private final Network network;
    private final int number;
    private final EventLoops unusedLoops;
    private final SimulatedProcess process;
    private final Caller caller;
    private final AdminClient client;
    private final Map<String, BrokerHost> members = new LinkedHashMap<>(); // by name
    private final List<Terminal> terminals = new ArrayList<>();

    ScriptedSite(Timeline time, Network network, int number, EventLoops unusedLoops) {
        this.time = time;
        this.network = network;
        this.number = number;
        this.unusedLoops = unusedLoops;
        this.controllers = new ControllerGroup(time, network, false, any -> {});
        this.process = new SimulatedProcess(time, network, "127.0.4." + number);
        this.caller = process.client();
        this.client = terminal(Credentials.NONE).admin();
        Fleet.serveRoutes(new SimulatedProcess(time, network, "127.0.3." + number));
    }

    String nameServer() {
        return "127.0.3." + number + ':' + NameServer.PORT;
    }

    // ---- members

    /** Each name has its own machine, whose disk is empty at first. */
    BrokerHost member(String name) {
        return members.computeIfAbsent(
                name, it -> new BrokerHost(time, network, ALONE, 10 * number + members.size()));
    }

    SimulatedDisk disk(String name) {
        return member(name).disk();
    }

    /** Gives a member that is down a copy of another one's disk. */
    void copy(String from, String to) {
        member(to).replaceDisk(disk(from).afterKill(time.random().nextLong()));
    }

    /** Starts an asynchronous master, unless the settings say otherwise. It does not wait. */
    BrokerHost launch(String name, String... settings) {
        BrokerHost member = member(name);
        member.configure(true);
        member.startWith(
                with(
                        settings,
                        "namesrvAddr=" + nameServer(),
                        "messageIndexEnable=true",
                        "maxHashSlotNum=1000",
                        "maxIndexNum=4000"));
        return member;
    }

    BrokerHost start(String name, String... settings) {
        BrokerHost member = launch(name, settings);
        time.retry(() -> assertTrue(member.isRunning(), member::refusal));
        return member;
    }

    BrokerHost startMaster(String name, String... settings) {
        return start(name, with(settings, "brokerRole=SYNC_MASTER"));
    }

    BrokerHost startSlave(String name, String... settings) {
        return start(name, with(settings, "brokerRole=SLAVE", "brokerId=1"));
    }

    /** Starts the controllers too, if they don't run. */
    BrokerHost startElected(String name, String... settings) {
        controller();
        return start(name, with(settings, "enableControllerMode=true"));
    }

    /** Starts the elected master "a" with id 1, and its slave "b" with id 2. */
    void startPair(String... settings) {
        awaitMaster(startElected("a", settings), 0);
        startElected("b", settings);
        awaitMaster(member("a"), 1);
    }

    private static String[] with(String[] settings, String... defaults) {
        return Stream.concat(Stream.of(defaults), Stream.of(settings)).toArray(String[]::new);
    }

    void stop(String name) {
        BrokerHost member = member(name);
        member.stop(FOR_GOOD);
        time.retry(() -> assertTrue(member.isDown(), name + " has stopped"));
    }

    /** Stops the controllers and then all members, so that none of them leaves the in-sync set. */
    void stopAll() {
        controllers.restart(FOR_GOOD);
        members.keySet().stream().filter(it -> member(it).isRunning()).forEach(this::stop);
    }

    // ---- roles

    /** The address of the leading controller. The controllers are started on first use. */
    String controller() {
        if (controllers.leaderAddress().isEmpty()) {
            controllers.restart(0);
            time.retry(() -> assertTrue(controllers.leaderAddress().isPresent()));
        }
        return controllers.leaderAddress().orElseThrow();
    }

    /** The size of the in-sync set that the controllers have recorded. */
    int inSync() {
        return client.controllers()
                .groups(controller(), List.of(BrokerHost.NAME))
                .replicasInfoTable()
                .get(BrokerHost.NAME)
                .recordedSet()
                .size();
    }

    /** Waits until this member is the master of a set that is {@link Readiness ready}. */
    void awaitMaster(BrokerHost broker, int slaves) {
        time.retry(() -> assertEquals(Readiness.READY, readiness(broker, slaves)));
    }

    String readiness(BrokerHost broker, int slaves) {
        return new Readiness(client).state(broker.address(), slaves);
    }

    /** Asks for an election as a broker does, and returns why there is none. */
    String askForMaster() {
        var header =
                new ElectMasterRequestHeader(
                        BrokerHost.CLUSTER,
                        BrokerHost.NAME,
                        ElectMasterRequestHeader.NO_BROKER,
                        false);
        return String.valueOf(
                call(controller(), RequestCode.CONTROLLER_ELECT_MASTER, header).remark());
    }

    /** The command with which an operator names the master. */
    String election(long id) {
        return "electMaster -c Cluster -bn group -b " + id + " -a " + controller();
    }

    HaStatus status(BrokerHost broker) {
        return HaStatus.fromJson(
                call(broker.address(), RequestCode.GET_BROKER_HA_STATUS, CommandHeader.EMPTY)
                        .bodyBytes());
    }

    /** The rows of {@code brokerStatus}. */
    Map<String, String> rows(BrokerHost broker) {
        byte[] body =
                call(broker.address(), RequestCode.GET_BROKER_RUNTIME_INFO, CommandHeader.EMPTY)
                        .bodyBytes();
        return WireJson.read(body, KvTable.class).table();
    }

    // ---- the operator

    AdminClient client() {
        return client;
    }

    /** Runs a command of mqadmin that must succeed, and returns its output. */
    String admin(String command) {
        Terminal run = run(command);
        assertTrue(run.hasSucceeded(), run::output);
        return run.output();
    }

    Terminal run(String command) {
        return run(Credentials.NONE, command);
    }

    Terminal run(Credentials user, String command) {
        return terminal(user).start(command, 0).endWithin(60 * Timeline.SECOND);
    }

    private Terminal terminal(Credentials user) {
        var terminal = new Terminal(time, network, "127.0.4.3", nameServer(), unusedLoops, user);
        terminals.add(terminal);
        return terminal;
    }

    // ---- applications; their topics have one queue

    /** Whether the route of the cluster's own topic lets producers write. */
    boolean isRouteWritable() {
        return QueuePermission.isWritable(route(BrokerHost.CLUSTER).queueDatas().get(0).perm());
    }

    private TopicRouteData route(String topic) {
        RemotingCommand answer =
                call(
                        nameServer(),
                        RequestCode.GET_ROUTEINFO_BY_TOPIC,
                        out -> out.put("topic", topic));
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        return TopicRouteData.fromJson(answer.bodyBytes());
    }

    /** The member of a route that has the lowest id, which is the master if there is one. */
    private String firstMember(String topic) {
        return Collections.min(
                        route(topic).brokerDatas().get(0).brokerAddrs().entrySet(),
                        Map.Entry.comparingByKey())
                .getValue();
    }

    /** Sends a message until the master has stored it. */
    void send(String topic, String body) {
        time.retry(
                () -> {
                    RemotingCommand answer =
                            call(firstMember(BrokerHost.CLUSTER), message(topic, Map.of(), body));
                    assertTrue(STORED.contains(answer.code()), answer.remark());
                });
    }

    RemotingCommand message(String topic, Map<String, String> properties, String body) {
        MessageProperties.Builder all = MessageProperties.builder();
        new TreeMap<>(properties).forEach(all::put);
        return Producers.request(topic, process.millis(), 0, all, body);
    }

    /** Returns how many messages it has taken. */
    int fillFirstFile(BrokerHost master) {
        int count = 0;
        for (; status(master).logEnd() <= BrokerHost.LOG_FILE_BYTES; count++) {
            send(FILLER, "x".repeat(3000));
        }
        return count;
    }

    /** Has a master without retention fill and delete its first log file. Returns how many messages that has taken. */
    int expireFirstFile(BrokerHost master) {
        int count = fillFirstFile(master);
        time.retry(
                () -> {
                    client.cluster().deleteExpiredLog(master.address());
                    assertNotEquals("0", rows(master).get("commitLogMinOffset"));
                });
        return count;
    }

    /** The names of all messages of the usual topic, when a new consumer has got at least so many. */
    List<String> consume(int count) {
        return consume(Producers.TOPIC, count).stream().map(Reader::nameOf).toList();
    }

    List<MessageExt> consume(String topic, int count) {
        List<MessageExt> messages = new ArrayList<>();
        var offset = new AtomicLong();
        time.retry(
                () -> {
                    long before;
                    do {
                        before = offset.get();
                        RemotingCommand answer =
                                call(
                                        firstMember(topic),
                                        Reader.request(Reader.GROUP, topic, before, 0));
                        messages.addAll(RecordDecoder.decodeAll(answer.bodyBytes()));
                        offset.set(answer.fields().longOr("nextBeginOffset", before));
                    } while (offset.get() > before);
                    assertTrue(messages.size() >= count, "only " + messages.size() + " have come");
                });
        return messages;
    }

    /** How many messages of the usual topic this member has ever had. */
    long messages(BrokerHost broker) {
        return messages(broker, Producers.TOPIC);
    }

    /** It waits while a new master's log is not confirmed, and until all stored messages are in their queues. */
    long messages(BrokerHost broker, String topic) {
        var end = new AtomicLong();
        time.retry(
                () -> {
                    assertEquals("0", rows(broker).get("dispatchBehindBytes"));
                    RemotingCommand answer =
                            call(
                                    broker.address(),
                                    RequestCode.GET_MAX_OFFSET,
                                    new GetMaxOffsetRequestHeader(topic, 0, true));
                    assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
                    end.set(answer.fields().requireLong("offset"));
                });
        return end.get();
    }

    /** Ids of the queues of the usual topic that a client gets; empty if the request is refused. */
    Optional<List<Integer>> lock(BrokerHost broker, String clientId, int... queueIds) {
        return Optional.of(
                        call(
                                broker.address(),
                                lockRequest(RequestCode.LOCK_BATCH_MQ, clientId, queueIds)))
                .filter(RoutedClient::isSuccess)
                .map(it -> WireJson.read(it.bodyBytes(), LockBatchResponseBody.class).lockOkMqSet())
                .map(held -> held.stream().map(MessageQueue::queueId).toList());
    }

    void unlock(BrokerHost broker, String clientId, int... queueIds) {
        call(broker.address(), lockRequest(RequestCode.UNLOCK_BATCH_MQ, clientId, queueIds));
    }

    private static RemotingCommand lockRequest(int code, String clientId, int... queueIds) {
        List<MessageQueue> queues =
                Arrays.stream(queueIds)
                        .mapToObj(id -> new MessageQueue(Producers.TOPIC, BrokerHost.NAME, id))
                        .toList();
        return RemotingCommand.request(
                code,
                CommandHeader.EMPTY,
                new LockBatchRequestBody("G", clientId, queues, false).toJson());
    }

    /** The heartbeat of a consumer of the usual topic. */
    static RemotingCommand heartbeat(String group, String clientId) {
        String body =
                """
                {"clientID":"%s","producerDataSet":[],"consumerDataSet":[{"groupName":"%s","consumeType":"CONSUME_PASSIVELY",
                "messageModel":"CLUSTERING","consumeFromWhere":"CONSUME_FROM_FIRST_OFFSET",
                "subscriptionDataSet":[{"topic":"%s","subString":"*","subVersion":1}]}]}
                """
                        .formatted(clientId, group, Producers.TOPIC);
        return RemotingCommand.request(
                RequestCode.HEART_BEAT, CommandHeader.EMPTY, body.getBytes(StandardCharsets.UTF_8));
    }

    RemotingCommand call(String address, int code, CommandHeader header) {
        return call(address, RemotingCommand.request(code, header));
    }

    RemotingCommand call(String address, RemotingCommand request) {
        return call(caller, address, request);
    }

    /** Fails if no answer comes. */
    RemotingCommand call(Caller from, String address, RemotingCommand request) {
        return process.await(from.call(address, request, TIMEOUT));
    }

    /** A client with its own connections, which answers these requests of brokers. */
    Caller newClient(ProcessorTable answers) {
        return new SimulatedClient(process, network, answers, ConnectionListener.NONE);
    }

    /** Ends the real threads of mqadmin. Call when the simulation is over. */
    @Override
    public void close() {
        terminals.forEach(Terminal::close);
    }
}
