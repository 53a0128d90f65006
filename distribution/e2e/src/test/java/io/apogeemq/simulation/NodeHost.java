package io.apogeemq.simulation;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.namesrv.route.PeerWatch;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.Founding;
import io.apogeemq.node.JoinMarker;
import io.apogeemq.node.Mover;
import io.apogeemq.node.NodeBrokers;
import io.apogeemq.node.NodeFiles;
import io.apogeemq.node.NodeRequests;
import io.apogeemq.node.NodeSettings;
import io.apogeemq.node.Plan;
import io.apogeemq.node.PlanWatch;
import io.apogeemq.store.crash.SimulatedDisk;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A simulated machine with a node: a NameServer, a controller and brokers, which get their settings as under {@code
 * mqnode}. The node's folder is on the root disk. Its data is on a volume, or on the root disk while that is not mounted.
 */
final class NodeHost implements Founding.Servers {
    static final String CLUSTER = "Cluster";
    static final Path DATA = Path.of("/volume/data");

    private static final Logger log = LoggerFactory.getLogger(NodeHost.class);
    private static final String SETTINGS =
            """
            nodeName=%s
            nodeZone=%s
            nodes=%s
            replicaSets=%d
            nodeGeneration=%d
            stateDir=/volume
            brokerClusterName=%s
            authorizationEnabled=false
            passwordKeyFile=%s
            tlsServerMode=disabled
            mappedFileSizeCommitLog=%d
            mappedFileSizeConsumeQueue=4000
            mappedFileSizeTimerLog=4096
            maxMessageSize=3500
            clientRouteInterval=3s
            messageIndexEnable=false
            traceTopicEnable=false
            diskSpaceReserve=0
            cleanFileForciblyEnable=false
            %s
            """;

    /** Learns what a node does by itself. */
    interface Watch {

        /** The store of a member that has left is gone. It had these messages. */
        void deleted(NodeHost host, String set, Set<String> messages);
    }

    private final NodeCluster cluster;
    private final Timeline time;
    private final Path folder;
    private final int generation;
    private final DiskPace pace;
    private final Map<String, Set<String>> leaving = new TreeMap<>(); // messages, by set
    private NodeSettings written;
    private Plan copied; // in the administrator's copy of the folder
    private Plan plan; // the last that it has followed
    private SimulatedDisk root;
    private SimulatedDisk volume;
    private SimulatedProcess process; // null while it is down
    private PlanWatch watch; // null while it is down
    private NodeBrokers brokers; // null until they are started
    private PeerWatch peers; // of its last run
    private boolean isMounted = true;
    private boolean hasServed;
    private boolean hasEnded;
    private boolean runsController;
    private boolean mayFound;

    /** A new machine with the folder that is written for this plan. */
    NodeHost(NodeCluster cluster, String name, Plan plan) {
        this.cluster = cluster;
        this.time = cluster.time;
        this.pace = new DiskPace(time);
        this.generation = plan.generation(name);
        this.folder = cluster.folder.resolve(name + '-' + plan.version() + '-' + generation);
        List<String> nodes = (plan.leaving().contains(name) ? plan.now() : plan.goal()).nodes();
        String settings =
                SETTINGS.formatted(
                        name,
                        cluster.zoneOf(name),
                        String.join(",", nodes),
                        Math.min(nodes.size(), plan.goal().replicaSets()),
                        generation,
                        CLUSTER,
                        cluster.shape.hasUsers() ? NodeFiles.PASSWORD_KEY : "",
                        BrokerHost.LOG_FILE_BYTES,
                        Layout.setting(cluster.shape.flush()));
        io(
                () -> {
                    Files.createDirectories(folder.resolve(NodeFiles.DATA));
                    Files.writeString(folder.resolve(NodeFiles.SECRETS), "");
                    Files.writeString(folder.resolve(NodeFiles.PASSWORD_KEY), "k".repeat(44));
                    Files.writeString(folder.resolve(NodeFiles.SETTINGS), settings);
                });
        this.written = NodeSettings.read(folder, Map.of(), List.of());
        this.copied = plan;
        replace();
    }

    /** Adds a line to {@code node.conf}, for the next start. */
    void configure(String line) {
        io(
                () ->
                        Files.writeString(
                                folder.resolve(NodeFiles.SETTINGS),
                                line + "\n",
                                StandardOpenOption.APPEND));
        written = NodeSettings.read(folder, Map.of(), List.of());
    }

    // ---- the brokers' own settings: real files while the node runs, and on its disk while it is
    // down

    private Path realFile(String set) {
        return folder.resolve(NodeFiles.DATA).resolve(set + ".conf");
    }

    String ownFile(String set) {
        return Files.exists(realFile(set)) ? ConfigFile.read(realFile(set)).text() : "";
    }

    void writeOwnFile(String set, String text) {
        writeOwnFile(disk(), set, text);
    }

    private static void writeOwnFile(SimulatedDisk disk, String set, String text) {
        io(
                () -> {
                    disk.createDirectories(DATA);
                    new AtomicFile(disk, DATA.resolve(set + ".conf"))
                            .replace(text.getBytes(StandardCharsets.UTF_8));
                });
    }

    private SimulatedDisk withOwnFiles(SimulatedDisk disk) {
        for (String set : cluster.possibleSets()) {
            if (Files.exists(realFile(set))) {
                writeOwnFile(disk, set, ownFile(set));
            } else {
                disk.remove(DATA.resolve(set + ".conf"));
            }
        }
        return disk;
    }

    private void unpackOwnFiles() {
        for (String set : cluster.possibleSets()) {
            Optional<byte[]> own = disk().read(DATA.resolve(set + ".conf"));
            io(() -> Files.deleteIfExists(realFile(set)));
            own.ifPresent(bytes -> io(() -> Files.write(realFile(set), bytes)));
        }
    }

    private NodeBrokers.Configs configs() {
        NodeSettings real = NodeSettings.read(folder, Map.of(), List.of("stateDir=" + folder));
        return (node, set, count) -> onVolume(real.with(node.recorded()).broker(set, count));
    }

    private static BrokerConfig onVolume(BrokerConfig read) {
        Path store = DATA.resolve(read.identity().brokerName());
        Map<String, String> paths =
                Map.of(
                        "storePathRootDir", store.toString(),
                        "storePathCommitLog", store.resolve("commitlog").toString());
        return BrokerHost.withSmallWheel(
                BrokerConfig.of(
                        BrokerConfigKeys.SCHEMA.update(read.values(), paths), read.file(), DATA));
    }

    private interface FileWork {
        void run() throws IOException;
    }

    private static void io(FileWork work) {
        try {
            work.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private SimulatedDisk newDisk() {
        return new SimulatedDisk(time.random().nextLong());
    }

    String name() {
        return written.name();
    }

    int generation() {
        return generation;
    }

    /** The one that it follows, or has followed last. */
    Plan plan() {
        return watch == null ? plan : watch.settings().recorded();
    }

    /** Of which that plan makes it a member. */
    List<String> sets() {
        return plan().now().setsOn(name()).stream()
                .map(ClusterPlan.ReplicaSet::brokerName)
                .toList();
    }

    /** Where the node keeps its data now. */
    SimulatedDisk disk() {
        return isMounted ? volume : root;
    }

    /** The disks whose data an operator can get at. A mounted volume hides what lies beneath it. */
    List<SimulatedDisk> disks() {
        return isMounted ? List.of(volume) : List.of(volume, root);
    }

    DiskPace pace() {
        return pace;
    }

    /** Stops all its threads for a while. */
    void freeze(long nanos) {
        if (isRunning()) {
            process.freeze(nanos);
            cluster.controllers.freeze(this, nanos);
        }
    }

    PeerWatch peers() {
        return peers;
    }

    boolean isMounted() {
        return isMounted;
    }

    boolean isRunning() {
        return process != null;
    }

    /** Whether its last run has ended because it was removed or replaced. */
    boolean hasEnded() {
        return hasEnded;
    }

    /** Whether all its brokers have served from this folder. */
    boolean hasServed() {
        hasServed |= brokers != null && brokers.health().filter(it -> it.isReady()).isPresent();
        return hasServed;
    }

    // ---- life

    void start() {
        if (isRunning()) {
            return;
        }
        log.info("starting {} mounted={}", name(), isMounted);
        cluster.network.setPower(name(), true);
        var started = new SimulatedProcess(time, cluster.network, name());
        process = started;
        hasEnded = false;
        disk().stopWritingBack();
        root.stopWritingBack();
        pace.govern(disk(), started);
        unpackOwnFiles();
        cluster.possibleSets()
                .forEach(set -> started.stall(set + "/member", time.upTo(2 * Timeline.SECOND)));
        watch = new PlanWatch(written, root, disk(), started);
        started.run(
                () -> {
                    try {
                        watch.catchUp(it -> NodeBrokers.hasStores(disk(), it));
                    } catch (ConfigException refusal) {
                        exit(started, refusal);
                        return;
                    }
                    startServers(started);
                });
    }

    /** In the order of {@code NodeMain}. */
    @SuppressWarnings("FutureReturnValueIgnored")
    private void startServers(SimulatedProcess in) {
        var marker = new JoinMarker(root, watch::settings);
        brokers = new NodeBrokers(configs(), marker, in, disk(), RuntimeException::toString);
        var founding = new Founding(watch::settings, marker, this, in);
        var mover = new Mover(watch, founding::giveUpControllerData, in);
        var requests =
                new NodeRequests(founding, watch, mover, brokers::roomBytes, brokers::logBytes);
        if (!watch.isRemoved()) {
            var routes = Fleet.serveRoutes(in, requests::serve, plan().now().brokerNames());
            peers = new PeerWatch(routes, in, requests::surroundings).start();
        }
        mayFound = false;
        runController(hasControllerData());
        founding.start();
        brokers.follow(watch.settings());
        watch.start(this::follow, brokers::isLeaving)
                .whenComplete((removed, failure) -> in.run(() -> exit(in, failure)));
        mover.start();
    }

    private void follow(NodeSettings now) {
        runController(runsController);
        brokers.follow(now);
        noticeDeletions();
    }

    private void noticeDeletions() {
        for (String set : plan().now().brokerNames().stream().sorted().toList()) {
            Set<String> before = leaving.remove(set);
            if (!disk().has(DATA.resolve(set))) {
                Optional.ofNullable(before).ifPresent(it -> cluster.watch.deleted(this, set, it));
            } else if (!sets().contains(set)) {
                leaving.put(set, NodeLedger.inStore(disk(), DATA.resolve(set)));
            }
        }
    }

    /** @param why null if the node was removed */
    private void exit(SimulatedProcess in, Throwable why) {
        Throwable cause = why instanceof CompletionException ? why.getCause() : why;
        time.check(
                cause == null || cause instanceof ConfigException,
                () -> name() + " ends: " + cause);
        log.info("{} ends by itself: {}", name(), cause == null ? "removed" : cause.getMessage());
        time.after(
                0,
                () -> {
                    if (process == in) {
                        hasEnded = true;
                        stop();
                    }
                });
    }

    @Override
    public boolean hasControllerData() {
        return NodeControllers.hasData(this);
    }

    @Override
    public void runController(boolean runs) {
        runsController = runs;
        cluster.controllers.follow(this, runs, mayFound);
    }

    @Override
    public void giveUpControllerData() {
        cluster.controllers.giveUpData(this);
    }

    @Override
    public void allowFounding(boolean allows) {
        mayFound = allows;
    }

    @Override
    public Map<String, Long> logEnds() {
        return brokers.logEnds();
    }

    /** Hands over, stops, and returns when that is done. */
    void stop() {
        SimulatedProcess stopping = process;
        if (brokers != null) {
            noteDown();
            NodeBrokers closing = brokers;
            var closed = new CompletableFuture<Void>();
            stopping.run(
                    () -> {
                        closing.close();
                        closed.complete(null);
                    });
            while (!closed.isDone() && process == stopping) {
                time.sleep(Timeline.SECOND / 10);
            }
        }
        if (process == stopping) {
            kill();
        }
    }

    private void noteDown() {
        hasServed();
        if (!hasEnded) {
            cluster.noteFault();
        }
    }

    void kill() {
        end(it -> it.afterKill(time.random().nextLong()));
    }

    void cutPower() {
        cluster.network.setPower(name(), false);
        end(it -> it.afterPowerCut(time.random().nextLong()));
    }

    /** A power cut after which all of a log is on the disk, except for the record of one message. */
    void cutPowerLosing(String set, String name) {
        Path file = DATA.resolve(set).resolve("commitlog").resolve(StoreLayout.segmentName(0));
        byte[] log = disk().bytesOf(file);
        int at =
                new String(log, StandardCharsets.ISO_8859_1).indexOf(name)
                        - RecordLayout.headerBytes(8, 8);
        Arrays.fill(log, at, at + ByteBuffer.wrap(log).getInt(at), (byte) 0);
        cutPower();
        disk().damage(file, 0, log);
    }

    private void end(UnaryOperator<SimulatedDisk> left) {
        if (isRunning()) {
            log.info("{} is down", name());
            noteDown();
            cluster.controllers.stop(this);
            process.kill();
            process = null;
            plan = plan();
            watch = null;
            brokers = null;
            leaving.clear();
            root = end(root, left);
            volume = end(volume, left);
            withOwnFiles(disk());
        }
    }

    private static SimulatedDisk end(SimulatedDisk disk, UnaryOperator<SimulatedDisk> left) {
        SimulatedDisk next = left.apply(disk);
        disk.cutPower();
        return next;
    }

    // ---- what happens to a machine that is down

    void mount(boolean mounts) {
        isMounted = mounts;
        hasEnded = false; // it may have left without its stores
    }

    void emptyVolume() {
        volume = newDisk();
    }

    /** A new machine with a fresh copy of the folder. */
    void replace() {
        root = newDisk();
        volume = newDisk();
        isMounted = true;
        hasServed = false;
        plan = copied;
        io(() -> root.createDirectories(folder));
        if (copied.isRecorded()) {
            byte[] text = copied.text().getBytes(StandardCharsets.UTF_8);
            io(() -> root.writeForced(folder.resolve(NodeFiles.PLAN), text));
            io(() -> root.forceDirectory(folder));
        }
    }

    /** From now on, a fresh copy of the folder has this plan. */
    void givePlan(Plan given) {
        copied = given;
    }

    /** The machine of a former node joins again, with whatever that has left on its volume. */
    void takeVolumeOf(NodeHost former) {
        volume = former.volume;
    }

    /** A snapshot of a running machine lacks what was not flushed. */
    SimulatedDisk snapshot() {
        long seed = time.random().nextLong();
        SimulatedDisk copy = isRunning() ? volume.afterPowerCut(seed) : volume.afterKill(seed);
        return isRunning() && isMounted ? withOwnFiles(copy) : copy;
    }

    void rollBack(SimulatedDisk snapshot) {
        volume = snapshot.afterKill(time.random().nextLong());
        hasEnded = false;
    }

    @Override
    public String toString() {
        return name();
    }
}
