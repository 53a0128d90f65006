package io.apogeemq.admin.cli.setup;

import static io.apogeemq.common.Deadlines.PATIENCE;
import static org.awaitility.Awaitility.await;

import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.ClusterPlan.ReplicaSet;
import io.apogeemq.node.Plan;
import io.apogeemq.node.Replacements;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.controller.ControllerMetadataResponseHeader;
import io.apogeemq.remoting.protocol.controller.Electability;
import io.apogeemq.remoting.protocol.controller.ElectionReason;
import io.apogeemq.remoting.protocol.controller.PlanChange;
import io.apogeemq.remoting.protocol.controller.StoredPlan;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Group;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Replica;
import io.apogeemq.remoting.protocol.inspect.GoneBrokers;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import io.apogeemq.remoting.protocol.inspect.PlanProgress;
import io.apogeemq.remoting.protocol.namesrv.ClusterInfo;
import io.apogeemq.remoting.protocol.namesrv.KvTable;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.PortUnavailable;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.transport.ConnectionOptions;
import io.apogeemq.remoting.transport.EventLoops;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The NameServers and controllers of nodes at their real ports. They tell what a test has set, and keep a plan. */
final class ScriptedNodes implements AutoCloseable {

    static final long LOG_BYTES = 100L << 20;
    private static final String RELAY = "127.0.12.9";
    private static final int RELAY_PORT = 9877;

    /** The text of a node's own plan, where it is not the cluster's. */
    final Map<String, String> ownPlans = new ConcurrentHashMap<>();

    final Map<String, String> zones = new ConcurrentHashMap<>();
    final Set<String> hangUpOnce = ConcurrentHashMap.newKeySet();
    final Set<String> withoutMaster = ConcurrentHashMap.newKeySet();

    /** The nodes whose NameServer has got a change. */
    final Set<String> told = ConcurrentHashMap.newKeySet();

    volatile Plan plan;
    volatile long secondBrokerId;

    /** Whether the leading controller steps down when it has told the replica sets. */
    volatile boolean stepsDown;

    /** Only then do status and doctor ask for the nodes. */
    volatile boolean tellsGone;

    volatile long roomBytes = Long.MAX_VALUE;
    volatile Optional<PlanProgress> progress = Optional.empty();

    /** Runs when a plan arrives, before it is compared. */
    volatile Runnable beforeRecord = () -> {};

    /** Ends a request whose plan was recorded. */
    volatile Consumer<Reply> afterRecord = Reply::succeed;

    private final EventLoops loops = new EventLoops("scripted", 1, EventLoops.Transport.NIO);
    private final Map<String, RemotingServer> servers = new ConcurrentHashMap<>();
    private final Caller client = Machine.of(loops).client();
    private final List<String> masters;
    private volatile boolean isLed = true;
    private volatile int failingCode; // 0: none

    /** @param masters the addresses of the real brokers that stand for the masters */
    ScriptedNodes(List<String> nodes, List<String> masters) {
        this.plan = Plan.unrecorded(new ClusterPlan(nodes), Replacements.NONE);
        this.masters = masters;
        nodes.forEach(this::start);
    }

    void start(String node) {
        RequestProcessor change =
                (any, reply) -> {
                    told.add(node);
                    reply.succeed();
                };
        ProcessorTable table =
                ProcessorTable.builder()
                        .on(
                                RequestCode.GET_NODE_STATE,
                                (any, reply) -> {
                                    if (hangUpOnce.remove(node)) {
                                        reply.connection().close();
                                    } else {
                                        reply.succeedWith(stateOf(node));
                                    }
                                })
                        .on(
                                RequestCode.GET_PLAN,
                                (any, reply) ->
                                        reply.succeedWith(
                                                plan.isRecorded()
                                                        ? plan.stored()
                                                        : StoredPlan.NONE))
                        .on(RequestCode.PUT_PLAN, this::record)
                        .on(RequestCode.GET_GONE_BROKERS, this::tellGone)
                        .on(
                                RequestCode.GET_KVLIST_BY_NAMESPACE,
                                (any, reply) -> reply.succeedWith(new KvTable(Map.of())))
                        .on(RequestCode.PUT_KV_CONFIG, change)
                        .on(RequestCode.DELETE_KV_CONFIG, change)
                        .on(RequestCode.DELETE_TOPIC_IN_NAMESRV, change)
                        .on(
                                RequestCode.CONTROLLER_GET_METADATA_INFO,
                                (any, reply) -> reply.succeed(groupOf(node)))
                        .on(
                                RequestCode.CONTROLLER_GET_SYNC_STATE_DATA,
                                (any, reply) -> reply.succeedWith(sets()))
                        .on(
                                RequestCode.GET_BROKER_CLUSTER_INFO,
                                (any, reply) -> reply.succeedWith(brokers()))
                        .build();
        var ports = List.of(ClusterPlan.NAME_SERVER_PORT, ClusterPlan.CONTROLLER_PORT);
        listen(node, ports, table);
    }

    /** From now on the NameServers list a relay in place of that broker. */
    void failAtSecondBroker(int code) {
        failingCode = code;
        if (!servers.containsKey(RELAY)) {
            ProcessorTable.Builder all = ProcessorTable.builder();
            IntStream.rangeClosed(1, Short.MAX_VALUE).forEach(it -> all.on(it, this::relay));
            listen(RELAY, List.of(RELAY_PORT), all.build());
        }
    }

    /** With an answer, tools look for all sets of the plan, of which only two have a broker. */
    private void tellGone(RemotingCommand request, Reply reply) {
        if (failingCode == 0 && !tellsGone) {
            reply.fail(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "not scripted");
        } else {
            reply.succeedWith(new GoneBrokers(List.of(), List.of(), List.of(), true));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    private void relay(RemotingCommand request, Reply reply) {
        if (request.code() == failingCode) {
            reply.fail(ResponseCode.SYSTEM_BUSY, "try later");
            return;
        }
        var copy =
                RemotingCommand.request(
                        request.code(), request.fields().copy(), request.bodyBytes());
        client.call(masters.get(1), copy, PATIENCE)
                .thenApply(Response::take)
                .thenAccept(
                        it ->
                                reply.send(
                                        RemotingCommand.response(
                                                it.code(), it.remark(), it.fields(), it.body())));
    }

    /** NIO frees a closed port only at its next select. */
    private void listen(String node, List<Integer> ports, ProcessorTable table) {
        await().pollDelay(Duration.ZERO)
                .ignoreException(PortUnavailable.class)
                .untilAsserted(() -> bind(node, ports, table));
    }

    private void bind(String node, List<Integer> ports, ProcessorTable table) {
        var server =
                new RemotingServer(
                        new ServerConfig(node, ports, 1000, ConnectionOptions.DEFAULT),
                        loops,
                        table,
                        ConnectionListener.NONE);
        servers.put(node, server);
        server.start();
    }

    void silenceNameServer(String node) {
        stop(node);
        listen(node, List.of(ClusterPlan.CONTROLLER_PORT), ProcessorTable.builder().build());
    }

    void stop(String node) {
        servers.remove(node).close();
    }

    /** Takes all steps of the plan at once. */
    void finish() {
        plan =
                new Plan(
                        plan.version() + 1,
                        plan.goal(),
                        plan.goal(),
                        List.of(),
                        plan.generations(),
                        plan.nextController());
    }

    private NodeState stateOf(String node) {
        ClusterPlan now = plan.now();
        return new NodeState(
                        node,
                        now.nodes(),
                        now.controllers(),
                        true,
                        true,
                        "",
                        Map.of(),
                        false,
                        List.of())
                .inZone(zones.getOrDefault(node, ""))
                .withPlan(
                        ownPlans.getOrDefault(node, plan.text()),
                        roomBytes,
                        now.setsOn(node).stream()
                                .collect(
                                        Collectors.toMap(ReplicaSet::brokerName, any -> LOG_BYTES)),
                        progress);
    }

    private void record(RemotingCommand request, Reply reply) {
        beforeRecord.run();
        PlanChange change = WireJson.read(request.bodyBytes(), PlanChange.class);
        if (change.expectedVersion() != plan.version()) {
            throw RequestRefused.invalid("the plan has another version");
        }
        plan = Plan.parse(change.plan().text());
        afterRecord.accept(reply);
    }

    private ControllerMetadataResponseHeader groupOf(String node) {
        String peers =
                plan.now().controllerAddresses().entrySet().stream()
                        .map(it -> it.getKey() + ':' + it.getValue() + ';')
                        .collect(Collectors.joining());
        return new ControllerMetadataResponseHeader(
                "group", "n0", isLed ? ClusterPlan.controllerOf(node) : "", isLed, peers, 1, false);
    }

    private ClusterInfo brokers() {
        Map<String, BrokerData> all = new HashMap<>();
        for (String address : masters) {
            String name = "broker-" + (char) ('a' + all.size());
            boolean isSecond = all.size() == 1;
            var member =
                    Map.of(
                            isSecond ? secondBrokerId : 0L,
                            isSecond && failingCode != 0 ? RELAY + ':' + RELAY_PORT : address);
            all.put(name, new BrokerData("DefaultCluster", name, new TreeMap<>(member), false, ""));
        }
        return new ClusterInfo(all, Map.of("DefaultCluster", List.copyOf(all.keySet())));
    }

    private SyncStateData sets() {
        isLed = !stepsDown;
        Map<String, Group> sets = new HashMap<>();
        String master = masters.get(0);
        for (String set : plan.now().brokerNames()) {
            var leader =
                    new Replica(set, 1, master, !withoutMaster.contains(set), Electability.UNKNOWN);
            sets.put(
                    set,
                    new Group(
                            1,
                            master,
                            1,
                            ElectionReason.UNKNOWN,
                            1,
                            List.of(leader),
                            List.of(),
                            ""));
        }
        return new SyncStateData(sets);
    }

    @Override
    public void close() {
        servers.values().forEach(RemotingServer::close);
        client.close();
        loops.close();
    }
}
