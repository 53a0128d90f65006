package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.ASYNC_FLUSH;

import io.apogeemq.client.connection.TopicRoute;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.store.crash.SimulatedDisk;
import io.apogeemq.store.file.StoreLayout;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends messages to a cluster of nodes, and knows which of them are owed: all that were confirmed, except those whose
 * last copy an accident has taken. It learns that from the disks, and believes no server.
 */
final class NodeLedger {
    static final String TOPIC = "orders";
    static final String MOVED = "a queue offset has changed";

    private static final Logger log = LoggerFactory.getLogger(NodeLedger.class);
    private static final Pattern NAME = Pattern.compile("N\\d{6}");

    private record Receipt(long queueOffset, long at) {}

    private final Timeline time;
    private final NodeCluster cluster;
    private final RoutedClient client;
    private final SortedMap<String, Receipt> confirmed = new TreeMap<>();
    private final Map<String, Long> lastConfirmedAt = new HashMap<>(); // by set
    private final Set<String> weakened = new HashSet<>(); // an accident has taken a copy
    private final Set<String> destroyed = new HashSet<>();
    private int sent;
    private boolean isSending;

    NodeLedger(NodeCluster cluster) {
        this.time = cluster.time;
        this.cluster = cluster;
        this.client = cluster.client();
    }

    /** Sends in the background, until {@link #stopSending}. */
    void startSending() {
        isSending = true;
        client.repeat(
                Timeline.SECOND,
                () -> {
                    if (isSending) {
                        send(1);
                    }
                    return isSending;
                });
    }

    void stopSending() {
        isSending = false;
        time.sleep(3 * Timeline.SECOND);
    }

    /** Sends so many messages to each replica set that has a master, and returns how many were confirmed. */
    int send(int count) {
        int before = confirmed.size();
        TopicRoute route = route();
        for (String set : cluster.sets()) {
            for (int i = 0; i < count && route.masterAddress(set).isPresent(); i++) {
                send(client, route, set);
            }
        }
        return confirmed.size() - before;
    }

    /** Sends one message. Returns how many logs have it when it is confirmed, or nothing if it is not. */
    Optional<Long> send(RoutedClient sender, TopicRoute route, String set) {
        String name = String.format(Locale.ROOT, "N%06d", ++sent);
        var receipt = sender.send(route, new MessageQueue(TOPIC, set, 0), name, 0, Map.of());
        receipt.ifPresent(it -> note(set, name, it.requireLong("queueOffset")));
        return receipt.map(it -> Long.parseLong(it.requireString("msgId").substring(16), 16))
                .map(at -> logsWith(name, set, at));
    }

    private long logsWith(String name, String set, long physicalOffset) {
        int inFile = (int) (physicalOffset % BrokerHost.LOG_FILE_BYTES);
        Path file =
                NodeHost.DATA
                        .resolve(set)
                        .resolve("commitlog")
                        .resolve(StoreLayout.segmentName(physicalOffset - inFile));
        return cluster.hosts.stream()
                .map(NodeHost::disk)
                .filter(it -> it.has(file))
                .map(it -> it.bytesOf(file, inFile + RecordLayout.headerBytes(8, 8), name.length()))
                .filter(it -> name.equals(new String(it, StandardCharsets.US_ASCII)))
                .count();
    }

    private void note(String set, String name, long queueOffset) {
        confirmed.put(name, new Receipt(queueOffset, time.now()));
        lastConfirmedAt.put(set, time.now());
    }

    boolean hasConfirmed(String set) {
        return lastConfirmedAt.containsKey(set);
    }

    /** The sets that have taken messages, but none since this time. */
    List<String> silentSince(long nanos) {
        return cluster.sets().stream()
                .filter(it -> isSending && lastConfirmedAt.getOrDefault(it, nanos) < nanos)
                .toList();
    }

    /** Those of these messages that are owed, and were confirmed before this time. */
    Set<String> owedBefore(long nanos, Set<String> names) {
        return names.stream()
                .filter(it -> confirmed.containsKey(it) && confirmed.get(it).at() < nanos)
                .filter(it -> !destroyed.contains(it))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Applications have the NameServers of the context. */
    private TopicRoute route() {
        List<NodeHost> running =
                cluster.hosts.stream()
                        .filter(it -> it.isRunning() && cluster.plan.nodes().contains(it.name()))
                        .toList();
        NodeHost asked = time.anyOf(running.isEmpty() ? cluster.hosts : running);
        return client.route(ClusterPlan.nameServerOf(asked.name()), TOPIC);
    }

    /** Lets an accident happen, which takes no time. What it destroys is not owed. */
    void excuse(Runnable accident) {
        Map<String, Long> before = copies();
        accident.run();
        Map<String, Long> after = copies();
        before.keySet().stream()
                .filter(it -> after.getOrDefault(it, 0L) < before.get(it))
                .forEach(weakened::add);
        SortedSet<String> gone = new TreeSet<>(before.keySet());
        gone.removeAll(after.keySet());
        if (!gone.isEmpty()) {
            log.info("the accident has destroyed {}", gone);
        }
        destroyed.addAll(gone);
    }

    /** Only under {@code ASYNC_FLUSH} may a power cut take a message that no other accident has touched. */
    void cutPower(Runnable cut) {
        Set<String> owed = new HashSet<>(confirmed.keySet());
        owed.removeAll(destroyed);
        owed.removeAll(weakened);
        excuse(cut);
        owed.retainAll(destroyed);
        time.check(
                owed.isEmpty() || cluster.shape.flush() == ASYNC_FLUSH,
                () -> "a power cut has taken " + owed);
    }

    /**
     * Lets the operator switch a removed machine off for good. Nobody can know what its node has not opened, because it
     * was down or lacked its volume. Such a message is not owed if accidents have taken its other copies.
     */
    void switchOff(NodeHost host, boolean hasLeft) {
        Set<String> unseen =
                host.disks().stream()
                        .filter(it -> !hasLeft || it != host.disk())
                        .flatMap(NodeLedger::onDisk)
                        .filter(weakened::contains)
                        .collect(Collectors.toSet());
        cluster.hosts.remove(host);
        unseen.removeAll(copies().keySet());
        destroyed.addAll(unseen);
    }

    /** How many stores have each message. */
    Map<String, Long> copies() {
        return cluster.hosts.stream()
                .flatMap(it -> it.disks().stream())
                .flatMap(NodeLedger::onDisk)
                .collect(Collectors.groupingBy(it -> it, Collectors.counting()));
    }

    /** Also in the stores of members that have left, unless their deletion has begun. */
    private static Stream<String> onDisk(SimulatedDisk disk) {
        return disk.listDirectories(NodeHost.DATA).stream()
                .filter(it -> !it.toString().endsWith(".deleted"))
                .flatMap(it -> inStore(disk, it).stream());
    }

    /** The intact records of the log, and of what was set aside. */
    static Set<String> inStore(SimulatedDisk disk, Path store) {
        Set<String> names = new HashSet<>();
        for (String folder : List.of("commitlog", "truncated")) {
            for (Path file : disk.filesBelow(store.resolve(folder))) {
                Copies.namesIn(ByteBuffer.wrap(disk.bytesOf(file))).stream()
                        .filter(NAME.asMatchPredicate())
                        .forEach(names::add);
            }
        }
        return names;
    }

    /** The owed messages that a new group does not get. It tries twice, since a lead may just be returning. */
    SortedSet<String> unreadable() {
        if (tryReading(this::route).isEmpty()) {
            return new TreeSet<>();
        }
        time.sleep(2 * Timeline.SECOND);
        return tryReading(this::route);
    }

    /** The same in one try, with the routes of this node. */
    SortedSet<String> unreadableAt(NodeHost host) {
        return tryReading(() -> client.route(ClusterPlan.nameServerOf(host.name()), TOPIC));
    }

    private SortedSet<String> tryReading(Supplier<TopicRoute> route) {
        client.disconnect(); // a power cut has closed no connection
        SortedSet<String> missing = new TreeSet<>(confirmed.keySet());
        missing.removeAll(destroyed);
        RoutedClient.masters(route.get()).forEach(master -> missing.removeAll(readAll(master)));
        return missing;
    }

    /** Returns its name. Only a copy that salvage has made has a new offset. */
    private String checked(MessageExt message) {
        String name = Reader.nameOf(message);
        Receipt receipt = confirmed.get(name);
        time.check(
                receipt == null
                        || receipt.queueOffset() == message.queueOffset()
                        || message.property(PropertyKeys.SALVAGED_FROM).isPresent(),
                () ->
                        "%s: %s had %s, and has %d"
                                .formatted(MOVED, name, receipt, message.queueOffset()));
        return name;
    }

    private Set<String> readAll(String master) {
        Set<String> names = new HashSet<>();
        for (long offset = 0, before = -1; offset != before; ) {
            before = offset;
            var answer =
                    client.call(master, Reader.request(GroupName.TOOLS_CONSUMER, TOPIC, offset, 0));
            if (answer.isPresent()) {
                RecordDecoder.decodeAll(answer.get().bodyBytes())
                        .forEach(it -> names.add(checked(it)));
                offset = answer.get().fields().longOr("nextBeginOffset", offset);
            }
        }
        return names;
    }
}
