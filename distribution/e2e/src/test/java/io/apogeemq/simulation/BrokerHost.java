package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.SYNC_FLUSH;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.server.Health;
import io.apogeemq.store.StoreException;
import io.apogeemq.store.crash.SimulatedDisk;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.timer.TimerConfig;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A simulated machine with a disk, on which a real broker is started again whenever it has ended. */
final class BrokerHost {
    static final String CLUSTER = "Cluster";
    static final String NAME = "group";

    private static final Logger log = LoggerFactory.getLogger(BrokerHost.class);
    static final Path STORE = Path.of("/store");
    static final int LOG_FILE_BYTES = 70 * 1024;
    private static final List<String> SETTINGS =
            List.of(
                    "brokerClusterName=" + CLUSTER,
                    "brokerName=" + NAME,
                    "storePathRootDir=" + STORE,
                    "namesrvAddr=" + NameServer.HOST + ':' + NameServer.PORT,
                    "controllerAddr=" + ControllerGroup.ADDRESSES,
                    "mappedFileSizeCommitLog=" + LOG_FILE_BYTES,
                    "mappedFileSizeConsumeQueue=4000",
                    "mappedFileSizeTimerLog=4096",
                    "maxMessageSize=3500",
                    "messageIndexEnable=false",
                    "diskSpaceReserve=0",
                    "cleanFileForciblyEnable=false",
                    "cleanResourceInterval=1000",
                    "transactionTimeOut=1000",
                    "transactionCheckInterval=1000",
                    "transactionCheckMax=100");

    private final Timeline time;
    private final Network network;
    private final Layout layout;
    private final List<String> settings;
    private String ip;
    private Duration clockError = Duration.ZERO;
    private SimulatedDisk disk;
    private SimulatedProcess process;
    private BrokerServer broker; // null until it is started, and while it stops
    private boolean isConfiguredMaster;
    private boolean isDown = true;
    private boolean handsOver;
    private int starts;
    private String refusal; // null unless its last start on this disk has failed
    private boolean hasLostPages;
    private boolean isStale;
    private long spoiledUntil = -1;

    /** @param settings overrule the usual ones */
    BrokerHost(Timeline time, Network network, Layout layout, int number, String... settings) {
        this.settings = new ArrayList<>(List.of(settings));
        this.time = time;
        this.network = network;
        this.layout = layout;
        this.ip = "127.0.1." + number;
        this.isConfiguredMaster = number == 1;
        this.disk = new SimulatedDisk(time.random().nextLong());
    }

    /** As on nodes: one member should lead, and each hands over before it stops. */
    static void preferLast(List<BrokerHost> members) {
        preferLast(members, "3s");
    }

    static void preferLast(List<BrokerHost> members, String clientRouteInterval) {
        members.forEach(it -> it.settings.add("clientRouteInterval=" + clientRouteInterval));
        members.get(members.size() - 1).settings.add("preferredMaster=true");
        members.forEach(it -> it.handsOver = true);
    }

    /** Overrules a setting from the next start on. */
    void addSetting(String setting) {
        settings.add(setting);
    }

    String ip() {
        return ip;
    }

    String address() {
        return ip + ":10911";
    }

    SimulatedProcess process() {
        return process;
    }

    SimulatedDisk disk() {
        return disk;
    }

    // ---- life

    int starts() {
        return starts;
    }

    void start() {
        isDown = false;
        starts++;
        disk.stopWritingBack(); // a power cut chooses among the same sectors, at less cost
        network.setPower(ip, true);
        process = new SimulatedProcess(time, network, ip);
        process.haltWhen(disk::isOff);
        disk.meter().nameThreadsBy(process::currentThread);
        process.setClockError(clockError);

        process.run(
                () -> {
                    try {
                        BrokerServer opened = new BrokerServer(config(), process, disk);
                        opened.start();
                        broker = opened;
                        refusal = null;
                    } catch (MqException
                            | StoreException
                            | UncheckedIOException
                            | CompletionException e) {
                        log.info("the broker does not start", e);
                        refusal = String.valueOf(e.getMessage());
                        kill(Timeline.SECOND);
                    }
                });
    }

    /** Starts with these settings in place of its own earlier ones. */
    void startWith(String... own) {
        settings.clear();
        settings.addAll(List.of(own));
        start();
    }

    BrokerConfig config() {
        List<String> words = new ArrayList<>(SETTINGS);
        words.add("brokerIP1=" + ip);
        words.addAll(layout.settings(isConfiguredMaster));
        words.addAll(settings);
        return withSmallWheel(
                BrokerConfig.of(
                        BrokerConfigKeys.SCHEMA.resolver().words(words).resolve(),
                        Optional.empty(),
                        STORE));
    }

    static BrokerConfig withSmallWheel(BrokerConfig read) {
        TimerConfig smallWheel = new TimerConfig(256, read.timers().logFileBytes());
        return new BrokerConfig(
                read.identity(),
                read.bindAddress(),
                read.topics(),
                read.send(),
                read.pull(),
                read.registration(),
                read.store(),
                smallWheel,
                read.configDir(),
                read.values(),
                read.file());
    }

    /** Takes effect at the next start. */
    void configure(boolean isMaster) {
        isConfiguredMaster = isMaster;
    }

    /** Is killed, and starts again at another address. */
    void moveTo(String newIp, long downNanos) {
        kill(downNanos);
        ip = newIp;
    }

    /** The error outlasts restarts. */
    void setClockError(Duration error) {
        clockError = error;
        process.setClockError(error);
    }

    /** What the guide says for a slave that is to give up confirmed messages. */
    void forgetConfirmed() {
        kill(0);
        disk.remove(STORE.resolve("confirmedOffset"));
    }

    /** Starts again with a store that is stale until {@link #caughtUp}. */
    void replaceDisk(SimulatedDisk other) {
        kill(0);
        disk = other;
        refusal = null;
        isStale = true;
    }

    /** Is killed, and starts again with a disk that has changed meanwhile. It is stale until {@link #caughtUp}. */
    void restartWith(long downNanos, Consumer<SimulatedDisk> change) {
        kill(downNanos);
        change.accept(disk);
        isStale = true;
    }

    /** Zeroes a range of the log, at most to the end of its file. */
    void zero(long from, long to) {
        int position = (int) (from % LOG_FILE_BYTES);
        disk.damage(
                logFile(from),
                position,
                new byte[(int) Math.min(to - from, LOG_FILE_BYTES - position)]);
    }

    boolean isStale() {
        return isStale;
    }

    void caughtUp() {
        isStale = false;
    }

    /** Makes the disk full or failing, until the broker is killed after this time. */
    void spoilDisk(Consumer<SimulatedDisk> spoil, long nanos) {
        if (!isDown) {
            spoil.accept(disk);
            spoiledUntil = Math.max(spoiledUntil, time.now() + nanos);
            time.after(nanos, () -> kill(0));
        }
    }

    boolean hadSpoiledDiskSince(long moment) {
        return spoiledUntil >= moment;
    }

    /** Whether its last start on this disk has failed. */
    boolean wasRefused() {
        return refusal != null;
    }

    /** Why it {@link #wasRefused}. */
    String refusal() {
        return refusal;
    }

    boolean isDown() {
        return isDown;
    }

    /** Null unless it {@link #isRunning}. */
    BrokerServer server() {
        return broker;
    }

    boolean isRunning() {
        return broker != null;
    }

    Health health() {
        return broker.health();
    }

    /** The values of all series of a gauge. */
    List<Double> gauge(String name) {
        return gauge(broker, name);
    }

    static List<Double> gauge(BrokerServer server, String name) {
        List<Double> values = new ArrayList<>();
        server.metrics()
                .collect(
                        metric -> {
                            if (metric instanceof GaugeSnapshot gauge
                                    && gauge.getMetadata().getName().equals(name)) {
                                gauge.getDataPoints().forEach(it -> values.add(it.getValue()));
                            }
                        });
        return values;
    }

    /** Collects all metrics, in the background. */
    void scrape() {
        BrokerServer running = broker;
        process.after(0, process.newThread("scrape"), () -> running.metrics().collect(any -> {}));
    }

    void stop(long downNanos) {
        stop(downNanos, new CompletableFuture<>());
    }

    void stop(long downNanos, CompletableFuture<?> secondSignal) {
        BrokerServer running = broker;
        if (running != null) {
            mayLackMessages();
            broker = null;
            process.run(
                    () -> {
                        if (handsOver) {
                            running.handOver(secondSignal);
                            running.stay(secondSignal);
                        }
                        running.close();
                        kill(downNanos);
                    });
        }
    }

    void kill(long downNanos) {
        if (!isDown) {
            mayLackMessages();
            end(disk.afterKill(time.random().nextLong()), downNanos);
        }
    }

    void cutPower(long downNanos) {
        if (!isDown) {
            hasLostPages = layout.flush() != SYNC_FLUSH;
            network.setPower(ip, false);
            end(disk.afterPowerCut(time.random().nextLong()), downNanos);
        }
    }

    private void end(SimulatedDisk left, long downNanos) {
        process.kill();
        disk.cutPower();
        disk = left;
        broker = null;
        isDown = true;
        time.after(downNanos, this::start);
    }

    // ---- what the disk has

    /** Whether a power cut may have taken messages, and the broker does not claim to have them back. */
    boolean mayLackMessages() {
        hasLostPages &= broker == null || disk.has(STORE.resolve("config/isIncomplete"));
        return hasLostPages;
    }

    /** Whether the log has these bytes, so that they survive what the flush mode promises. */
    boolean has(long physicalOffset, byte[] bytes) {
        Path file = logFile(physicalOffset);
        int position = (int) (physicalOffset % LOG_FILE_BYTES);
        return disk.has(file)
                && Arrays.equals(bytes, disk.bytesOf(file, position, bytes.length))
                && (layout.flush() != SYNC_FLUSH || disk.isOnDisk(file, position, bytes.length));
    }

    /** Whether these bytes of the log would survive a power cut. */
    boolean hasFlushed(long physicalOffset, byte[] bytes) {
        int position = (int) (physicalOffset % LOG_FILE_BYTES);
        return has(physicalOffset, bytes)
                && disk.isOnDisk(logFile(physicalOffset), position, bytes.length);
    }

    /** Whether the last bytes below an offset would survive a power cut. */
    boolean isFlushedBelow(long end) {
        return end == 0
                || disk.isOnDisk(logFile(end - 1), 0, (int) ((end - 1) % LOG_FILE_BYTES) + 1);
    }

    /** Where an epoch begins, if the file of epochs has it. */
    Optional<Long> startOf(int epoch) {
        Path file = STORE.resolve("epochFileCheckpoint");
        String text =
                disk.has(file) ? new String(disk.bytesOf(file), StandardCharsets.US_ASCII) : "";
        String prefix = epoch + "-";
        return text.lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> Long.valueOf(line.substring(prefix.length())))
                .findFirst();
    }

    /** Whether its last role was that of a slave. */
    boolean isSlave() {
        return disk.has(STORE.resolve("config/isSlave"));
    }

    /** The files of the log that are not empty, by offset. */
    SortedMap<Long, ByteBuffer> log() {
        SortedMap<Long, ByteBuffer> files = new TreeMap<>();
        logFiles()
                .forEach(
                        it ->
                                files.put(
                                        StoreLayout.firstOffset(it),
                                        ByteBuffer.wrap(disk.bytesOf(it))));
        files.values().removeIf(bytes -> bytes.equals(ByteBuffer.allocate(bytes.limit())));
        return files;
    }

    /** All files of the log, with a character for each byte. */
    String logText() {
        return textOf("commitlog");
    }

    /** The same for any folder of the store. */
    String textOf(String folder) {
        return disk.filesBelow(STORE.resolve(folder)).stream()
                .map(it -> new String(disk.bytesOf(it), StandardCharsets.ISO_8859_1))
                .collect(Collectors.joining());
    }

    /** What lies below has expired; 0 in a cluster where nothing may. */
    long logStart() {
        return layout.hasStorageFaults()
                ? logFiles().mapToLong(StoreLayout::firstOffset).min().orElse(0)
                : 0;
    }

    private Stream<Path> logFiles() {
        return disk.filesBelow(STORE.resolve("commitlog")).stream()
                .filter(it -> StoreLayout.isSegmentName(it.getFileName().toString()));
    }

    static Path logFile(long physicalOffset) {
        return STORE.resolve("commitlog")
                .resolve(StoreLayout.segmentName(physicalOffset - physicalOffset % LOG_FILE_BYTES));
    }

    @Override
    public String toString() {
        return ip;
    }
}
