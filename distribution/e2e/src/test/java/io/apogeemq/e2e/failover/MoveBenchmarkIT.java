package io.apogeemq.e2e.failover;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import io.apogeemq.remoting.tls.ClientTls;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Measures how fast {@code removeNode} moves a member of a large replica set, and what senders notice of it. */
@Nightly
@EnabledIfSystemProperty(named = "nodes.benchmark", matches = "true")
@Timeout(value = 40, unit = TimeUnit.MINUTES)
class MoveBenchmarkIT {
    private static final double GIB = Double.parseDouble(System.getProperty("nodes.gib", "10"));
    private static final long BYTES = (long) (GIB * (1 << 30));
    private static final int SENDS_PER_SECOND = Integer.getInteger("nodes.rate", 500);
    private static final Duration QUIET = Duration.ofSeconds(GIB < 10 ? 5 : 20);
    private static final int FILLERS = 4;
    private static final String TOPIC = "Orders";
    private static final String MASTER = "127.0.0.1:10911";
    private static final String NEW_NODE = "127.0.0.4";

    private final Path folder = Install.folderFor(MoveBenchmarkIT.class);
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** The times to the answer, from when each send was due. */
    private record Latencies(long[] sortedNanos, long failed) {
        double millisAt(double share) {
            return sortedNanos[(int) ((sortedNanos.length - 1) * share)] / 1e6;
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "p50 %.2f ms, p99 %.2f ms, max %.1f ms of %d sends, of which %d failed",
                    millisAt(0.5),
                    millisAt(0.99),
                    millisAt(1),
                    sortedNanos.length,
                    failed);
        }
    }

    private record Move(long bytes, long nanos) {
        double mibPerSecond() {
            return bytes * 1e9 / nanos / (1 << 20);
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%d MiB in %.1f s, %.0f MiB/s",
                    bytes >> 20,
                    nanos / 1e9,
                    mibPerSecond());
        }
    }

    @Test
    void aMemberMovesBesideSenders() throws Exception {
        var nodes =
                new ThreeNodes(
                        folder,
                        Host.LOCAL,
                        ThreeNodes.onLoopback(Host.LOCAL, 4),
                        3,
                        Install.shared(),
                        "--replicaSets",
                        "1");
        try (nodes) {
            nodes.names().subList(0, 3).forEach(nodes::start);
            nodes.mqadmin("checkNodes --wait 240");
            nodes.mqadmin("addNode --nodes " + NEW_NODE);
            nodes.start(NEW_NODE);
            nodes.mqadmin("checkNodes --wait 240");
            nodes.mqadmin("updateTopic -t " + TOPIC);
            measure(nodes);
        } finally {
            threads.shutdownNow();
            for (String node : nodes.names()) {
                StoreFiles.onDisk().deleteTree(dataOf(node));
            }
            Files.deleteIfExists(folder.resolve("copy"));
        }
    }

    private void measure(ThreeNodes nodes) throws Exception {
        ClientTls tls = ClientTls.trusting(folder.resolve("cluster/admin/ca.pem"));
        String nameServer = ClusterPlan.nameServerOf("127.0.0.1");
        Latencies quiet;
        Latencies meanwhile;
        Move move;
        try (AdminClient admin =
                        AdminClient.connect(
                                nameServer, it -> it.credentials(nodes.administrator()).tls(tls));
                Producer producer =
                        Producer.builder()
                                .connections(admin.connections())
                                .sendTimeout(Duration.ofMinutes(1))
                                .group("sender")
                                .noCompression()
                                .build()) {
            fill(producer);
            nodes.mqadmin("checkNodes --wait 240"); // the first node leads
            sendFor(producer, QUIET.multipliedBy(2)); // the compilers and the flushes end
            quiet = sendFor(producer, QUIET);

            nodes.mqadmin("removeNode --node 127.0.0.3");
            await(admin, it -> it.replicas().size() == 3);
            long began = System.nanoTime();
            long from = copiedIn(admin.cluster().haStatus(MASTER));
            Future<Move> moving =
                    threads.submit(
                            () -> {
                                HaStatus end = await(admin, MoveBenchmarkIT::hasJoined);
                                return new Move(copiedIn(end) - from, System.nanoTime() - began);
                            });
            meanwhile = send(producer, moving::isDone);
            move = moving.get();
            assertTrue(
                    from + move.bytes() >= BYTES,
                    "the new member is in sync without the whole log");
        }
        nodes.stopAll();
        Move plain = copyPlainly(dataOf("127.0.0.1").resolve("broker-a/commitlog"), BYTES);

        System.out.printf(
                Locale.ROOT,
                "quiet senders, with TLS: %s%nmove, with TLS: %s%nsenders meanwhile: %s%nplain copy with fsync, without TLS, nodes stopped: %s%nrate %.2f of the plain copy, p99 %.2f times the quiet one%n",
                quiet,
                move,
                meanwhile,
                plain,
                move.mibPerSecond() / plain.mibPerSecond(),
                meanwhile.millisAt(0.99) / quiet.millisAt(0.99));
    }

    private Path dataOf(String node) {
        return folder.resolve("cluster/" + node + "/data");
    }

    /** A machine that is this busy may lose a slave or the master for a moment. */
    private void fill(Producer producer) throws InterruptedException, ExecutionException {
        byte[] body = new byte[1 << 20];
        new Random(1).nextBytes(body);
        Callable<Void> filler =
                () -> {
                    for (int i = 0; i < GIB * 1024 / FILLERS; i++) {
                        Awaitility.await()
                                .atMost(Duration.ofMinutes(2))
                                .pollDelay(Duration.ZERO)
                                .pollInSameThread()
                                .dontCatchUncaughtExceptions()
                                .ignoreExceptions()
                                .until(() -> producer.send(Message.of(TOPIC, body)) != null);
                    }
                    return null;
                };
        for (Future<Void> each : threads.invokeAll(Collections.nCopies(FILLERS, filler))) {
            each.get();
        }
    }

    private static Latencies sendFor(Producer producer, Duration time) {
        long end = System.nanoTime() + time.toNanos();
        return send(producer, () -> System.nanoTime() - end > 0);
    }

    /** Sends 1 KiB at a steady rate, whether or not the earlier sends were answered. */
    private static Latencies send(Producer producer, BooleanSupplier isOver) {
        byte[] body = new byte[1024];
        var failed = new LongAdder();
        List<CompletableFuture<Long>> all = new ArrayList<>();
        long began = System.nanoTime();
        do {
            long due = began + all.size() * 1_000_000_000L / SENDS_PER_SECOND;
            while (System.nanoTime() - due < 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            all.add(
                    producer.sendAsync(Message.of(TOPIC, body))
                            .handle(
                                    (receipt, failure) -> {
                                        failed.add(failure == null ? 0 : 1);
                                        return System.nanoTime() - due;
                                    }));
        } while (!isOver.getAsBoolean());
        long[] nanos = all.stream().mapToLong(CompletableFuture::join).sorted().toArray();
        return new Latencies(nanos, failed.sum());
    }

    private static HaStatus await(AdminClient admin, Predicate<HaStatus> condition) {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(20))
                .pollInterval(Duration.ofMillis(100))
                .pollInSameThread()
                .until(() -> admin.cluster().haStatus(MASTER), condition);
    }

    private static Stream<HaStatus.Replica> newMember(HaStatus status) {
        return status.replicas().stream().filter(it -> it.address().startsWith(NEW_NODE));
    }

    private static boolean hasJoined(HaStatus status) {
        return newMember(status).anyMatch(HaStatus.Replica::isInSync);
    }

    private static long copiedIn(HaStatus status) {
        return newMember(status).mapToLong(HaStatus.Replica::logEnd).sum();
    }

    /** Sends the first bytes of the log over the loopback network into one file. */
    private Move copyPlainly(Path log, long bytes) throws Exception {
        try (var port =
                        ServerSocketChannel.open()
                                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                var out = SocketChannel.open(port.getLocalAddress());
                var in = port.accept();
                var copy = FileChannel.open(folder.resolve("copy"), CREATE_NEW, WRITE)) {
            long began = System.nanoTime();
            Future<Long> sent = threads.submit(() -> transfer(log, bytes, out));
            ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 20);
            while (in.read(buffer.clear()) >= 0) {
                for (buffer.flip(); buffer.hasRemaining(); ) {
                    copy.write(buffer);
                }
            }
            copy.force(true);
            assertEquals(sent.get(), copy.size());
            return new Move(copy.size(), System.nanoTime() - began);
        }
    }

    private static long transfer(Path log, long bytes, SocketChannel out) throws IOException {
        long sent = 0;
        try (out;
                Stream<Path> files = Files.list(log)) {
            for (Path path : files.sorted().toList()) {
                try (FileChannel file = FileChannel.open(path)) {
                    long length = Math.min(file.size(), bytes - sent);
                    for (long at = 0; at < length; ) {
                        at += file.transferTo(at, length - at, out);
                    }
                    sent += length;
                }
            }
        }
        return sent;
    }
}
