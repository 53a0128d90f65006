package io.apogeemq.broker.access;

import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_CLUSTER_INFO;
import static io.apogeemq.remoting.code.RequestCode.GET_NEWER_USERS;

import io.apogeemq.broker.config.LookupKeys;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.member.MembersFile;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.namesrv.ClusterInfo;
import io.apogeemq.remoting.protocol.route.BrokerData;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks other brokers for the changes of users that this one has missed, and opens its {@link UserGate}.
 *
 * <pre>
 * this broker                        asks                           opens the gate, at the latest after 5 s
 * a master that is new or was away   each other set's master, once  when all known sets have answered
 * a slave or standby that starts     its master                     when it has all that the master has
 * a slave whose set has no master    each other set's master
 * </pre>
 *
 * A master that refuses a change counts as away. A slave with an empty store waits for its master however long that takes. It has connections of its own, because a timeout closes one.
 *
 * <p>Threads: the scheduler asks, and the admin executor takes the answers. None waits for a server.
 */
final class UserCatchUp {
    private static final Logger log = LoggerFactory.getLogger(UserCatchUp.class);
    private static final Duration TURN_WHILE_CLOSED = Duration.ofMillis(50);
    private static final Duration TURN = Duration.ofSeconds(1);
    private static final Duration LISTING_INTERVAL = Duration.ofSeconds(2);
    private static final Duration LISTING_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** A command gives up on a broker that is frozen for longer. */
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(3);

    /** A command has changed the other sets by then, each by its own clock. */
    private static final Duration TIME_FOR_COMMANDS = Duration.ofSeconds(5);

    private static final long NEVER = Long.MIN_VALUE;

    /**
     * What the other features know.
     *
     * @param master the one that a slave or standby follows
     * @param hasSuperUsers whether a master has heard those that the name servers have
     */
    record Surroundings(
            BooleanSupplier isSeeded,
            Supplier<Optional<String>> master,
            BooleanSupplier hasTablesOfMaster,
            BooleanSupplier hasSuperUsers) {}

    private final FeatureHost host;
    private final UserGate gate;
    private final NewerUsers users;
    private final UserChanges changes;
    private final Surroundings around;
    private final MembersFile otherSets;
    private final Caller client;
    private final Map<String, Long> busyUntilNanos = new ConcurrentHashMap<>(); // by what is asked
    private final Map<String, Long> compared = new ConcurrentHashMap<>(); // inTouchNanos, by set
    private volatile long inTouchNanos = NEVER; // since when commands can change this set
    private volatile int lastListings; // how many name servers had this set
    private volatile boolean isLikeMaster;
    private long turnNanos; // confined to the scheduler
    private long listedNanos = NEVER; // the same

    UserCatchUp(
            FeatureHost host,
            UserGate gate,
            NewerUsers users,
            UserChanges changes,
            Surroundings around) {
        this.host = host;
        this.gate = gate;
        this.users = users;
        this.changes = changes;
        this.around = around;
        var file = new AtomicFile(host.store().smallFiles(), host.configDir().resolve("otherSets"));
        this.otherSets = new MembersFile(file, host.clock(), false);
        this.client = host.machine().client();
        host.onStop("newer users", client);
        host.onStart(host.whenDue("newer-users", this::turn));
    }

    private long turn() {
        long now = host.clock().nanoTime();
        if (listedNanos == NEVER) {
            gate.beginWait();
        } else if (now - turnNanos > LONGEST_PAUSE.toNanos()
                || changes.hasRefusedWithin(TIME_FOR_COMMANDS)) {
            inTouchNanos = NEVER;
        }
        turnNanos = now;
        if (listedNanos == NEVER
                || (host.isMaster() && !gate.isOpen())
                || now - listedNanos >= LISTING_INTERVAL.toNanos()) {
            listedNanos = now;
            list();
        }
        if (!host.isMaster() && !gate.isOpen() && around.hasTablesOfMaster().getAsBoolean()) {
            around.master().get().ifPresent(this::askOwnMaster);
        }
        openIfDue();
        return (gate.isOpen() || gate.hasWaitedEnough() ? TURN : TURN_WHILE_CLOSED).toNanos();
    }

    private void openIfDue() {
        if (gate.isOpen()) {
            return;
        }
        boolean awaitsMaster =
                !host.isMaster() && gate.lacksUsers() && !around.hasTablesOfMaster().getAsBoolean();
        if (host.isMaster() ? hasAskedAllSets() : isLikeMaster) {
            gate.open();
        } else if (gate.hasWaitedEnough() && !awaitsMaster) {
            log.info("this broker admits the users that it has, and goes on asking for newer ones");
            gate.open();
        }
    }

    private boolean hasAskedAllSets() {
        return host.nameServers().isEmpty()
                ? !host.live().values().bool(LookupKeys.BY_ADDRESS_SERVER)
                : inTouchNanos != NEVER
                        && around.hasSuperUsers().getAsBoolean()
                        && otherSets.last().stream().allMatch(this::isCompared);
    }

    private boolean isCompared(String set) {
        long since = inTouchNanos;
        return since != NEVER && compared.getOrDefault(set, NEVER) == since;
    }

    /** False if an answer to the same question is still to come. */
    private boolean begin(String question) {
        long now = host.clock().nanoTime();
        busyUntilNanos.values().removeIf(it -> now - it >= 0);
        return busyUntilNanos.putIfAbsent(question, now + TIMEOUT.toNanos()) == null;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a later turn repeats what has failed
    private void list() {
        // Users in the table would pass for those of the model, and end the seeding.
        if (!around.isSeeded().getAsBoolean() || !begin("")) {
            return;
        }
        Futures.all(host.nameServers().stream().map(this::setsAt).toList())
                .thenAcceptAsync(this::listed, host.admin());
    }

    private CompletableFuture<List<BrokerData>> setsAt(String nameServer) {
        var request = RemotingCommand.request(GET_BROKER_CLUSTER_INFO);
        return client.ask(nameServer, request, LISTING_TIMEOUT)
                .thenApply(it -> ClusterInfo.fromJson(it.body()))
                .thenApply(it -> List.copyOf(it.brokerAddrTable().values()))
                .exceptionally(failure -> List.of());
    }

    /** @param lists the sets that each name server knows */
    private void listed(List<List<BrokerData>> lists) {
        Set<String> names = new TreeSet<>();
        Map<String, String> masters = new TreeMap<>();
        int listings = 0;
        for (BrokerData set : lists.stream().flatMap(List::stream).toList()) {
            if (set.cluster().equals(host.identity().clusterName())) {
                names.add(set.brokerName());
                set.masterAddress().ifPresent(it -> masters.put(set.brokerName(), it));
                listings += set.brokerName().equals(host.identity().brokerName()) ? 1 : 0;
            }
        }
        names.remove(host.identity().brokerName());
        boolean hasMaster = masters.remove(host.identity().brokerName()) != null;
        otherSets.with(names);
        // A name server on this side of a partition has listed it all along.
        if (!hasMaster || inTouchNanos == NEVER || listings > lastListings) {
            inTouchNanos = hasMaster ? host.clock().nanoTime() : NEVER;
        }
        lastListings = listings;
        if (host.isMaster() || (!hasMaster && !host.isStandby() && !gate.lacksUsers())) {
            masters.forEach(this::askOtherSet);
        }
        busyUntilNanos.remove("");
        openIfDue();
    }

    private void askOtherSet(String set, String master) {
        long since = inTouchNanos;
        if (!isCompared(set)) {
            var inTouch = Duration.ofNanos(since == NEVER ? 0 : host.clock().nanoTime() - since);
            ask(
                    master,
                    () -> users.question(inTouch),
                    answer -> {
                        changes.takeOver(set, table -> users.missedBy(table, answer));
                        compared.put(set, since);
                    });
        } else if (changes.hasChangedWithin(TIME_FOR_COMMANDS)) {
            ask(master, () -> new byte[0], answer -> {}); // the next version must be above theirs
        }
    }

    private void askOwnMaster(String master) {
        ask(
                master,
                () -> users.question(Duration.ZERO),
                answer -> isLikeMaster = answer.users().isEmpty() && !answer.isWaiting());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a later turn repeats what has failed
    private void ask(String broker, Supplier<byte[]> question, Consumer<NewerUsers.Answer> use) {
        if (!begin(broker)) {
            return;
        }
        CompletableFuture.supplyAsync(question, host.admin())
                .thenApply(it -> RemotingCommand.request(GET_NEWER_USERS, it))
                .thenCompose(it -> client.ask(broker, it, TIMEOUT))
                .thenAcceptAsync(it -> answered(broker, it, use), host.admin())
                .whenComplete((done, failure) -> busyUntilNanos.remove(broker));
    }

    private void answered(String broker, Response response, Consumer<NewerUsers.Answer> use) {
        if (response.isSuccess()) {
            var answer = response.bodyAs(NewerUsers.Answer.class);
            changes.hearVersion(answer.highestVersion());
            use.accept(answer);
        } else if (response.isUnsupported() || response.code() == ResponseCode.NO_PERMISSION) {
            log.debug(
                    "a broker does not tell its users broker={} answer={}",
                    broker,
                    response.remark());
            use.accept(NewerUsers.Answer.NOTHING);
        }
        openIfDue();
    }
}
