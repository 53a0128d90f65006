package io.apogeemq.simulation;

import static io.apogeemq.remoting.protocol.controller.ElectionReason.LONGEST_LOG;

import io.apogeemq.namesrv.controller.ControllerConfig;
import io.apogeemq.namesrv.controller.ControllerServer;
import io.apogeemq.namesrv.controller.model.Answer;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.namesrv.controller.model.Command;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.namesrv.controller.model.Decision;
import io.apogeemq.namesrv.controller.model.ElectMaster;
import io.apogeemq.namesrv.controller.model.LiveMember;
import io.apogeemq.namesrv.controller.raft.Consensus;
import io.apogeemq.namesrv.controller.raft.RaftConfig;
import io.apogeemq.namesrv.controller.raft.RaftListener;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.store.crash.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The real controllers of nodes over the contract of Raft, each with its state and its list of members on its node's disk.
 * A majority of that list elects the member with the newest state. Empty members found a group if they are a majority and
 * have met nobody with data. A member that returns takes the leader's state, and now and then deposes the leader if its
 * own term is later. Members with different lists can have a leader each, until one reaches the other.
 *
 * <p>With {@link #startHeartbeats}, members lose touch over bad links and in pauses. A commit waits for the disks of the
 * leader and of a majority. A leader whose own disk alone keeps it waiting gives up, and a vote needs a quick disk.
 */
final class NodeControllers {
    private static final Logger log = LoggerFactory.getLogger(NodeControllers.class);
    private static final Path FILE = NodeHost.DATA.resolve("controller/state");
    private static final long RETRY = 10 * Timeline.SECOND;
    private static final long HEARTBEAT = 100 * Timeline.MILLISECOND;
    private static final long ELECTION_TIMEOUT = 600 * Timeline.MILLISECOND;
    private static final long FLUSH_PATIENCE = 2 * Timeline.SECOND;
    private static final Comparator<Member> OLDEST_FIRST =
            Comparator.<Member>comparingLong(it -> it.term).thenComparingLong(it -> it.index);

    /** Learns what the controllers decide. */
    interface Watch {

        /** Controllers without data have elected a leader. */
        void founded();

        void elected(BrokerGroup group);

        void changed(BrokerGroup before, BrokerGroup after);
    }

    private final Timeline time;
    private final Network network;
    private final Watch watch;
    private final SortedMap<String, Member> running = new TreeMap<>(); // by address
    private final Map<NodeHost, Long> retryAt = new HashMap<>();
    private long changes;

    NodeControllers(Timeline time, Network network, Watch watch) {
        this.time = time;
        this.network = network;
        this.watch = watch;
    }

    /** The data of a controller with another id does not count. */
    static boolean hasData(NodeHost host) {
        return host.disk().has(FILE)
                && idOf(host).equals(Optional.of(saved(host).requireString("id")));
    }

    private static Optional<String> idOf(NodeHost host) {
        return host.plan().now().controllerId(host.name());
    }

    private static JsonObject saved(NodeHost host) {
        return WireJson.object(host.disk().bytesOf(FILE));
    }

    boolean hasLeader() {
        return running.values().stream().anyMatch(it -> it.isLeading);
    }

    private Optional<Member> leading() {
        return running.values().stream().filter(it -> it.isLeading).findFirst();
    }

    Optional<NodeHost> leader() {
        return leading().map(it -> it.host);
    }

    /** A set as it was decided last. */
    BrokerGroup group(String set) {
        return running.values().stream()
                .max(OLDEST_FIRST)
                .flatMap(it -> it.state.group(set))
                .orElseThrow();
    }

    /** Elects the member on a node whatever it lacks, as a second leader with an old record would. */
    void electWrongly(String set, NodeHost host) {
        BrokerGroup group = group(set);
        List<LiveMember> member =
                group.members().keySet().stream()
                        .filter(id -> group.address(id).startsWith(host.name() + ':'))
                        .map(id -> new LiveMember(id, 0, 0, 0, LiveMember.Condition.READY, true))
                        .toList();
        var election =
                new ElectMaster(
                        set, member.get(0).id(), true, member, new TreeSet<>(), LONGEST_LOG);
        leading().orElseThrow().commit(election);
    }

    /** Makes the controller of a node the leader. */
    void moveLead(NodeHost host) {
        running.get(ClusterPlan.controllerOf(host.name())).lead();
    }

    void freeze(NodeHost host, long nanos) {
        running.values().stream()
                .filter(it -> it.host == host)
                .forEach(it -> it.process.freeze(nanos));
    }

    /** Without these, only starts and stops change the leader. */
    void startHeartbeats() {
        boolean hasChanged = false;
        for (Member one : running.values()) {
            for (Member other : running.values()) {
                hasChanged |= one.probe(other);
            }
        }
        if (hasChanged || !hasLeader()) {
            running.values().forEach(Member::requireMajority);
            settle();
        }
        time.after(HEARTBEAT, this::startHeartbeats);
    }

    /** Whether a broker has got an id, and has not told its address yet. */
    boolean hasIdWithoutAddress(String set) {
        return running.values().stream()
                .flatMap(it -> it.state.group(set).stream())
                .flatMap(it -> it.members().values().stream())
                .anyMatch(it -> it.address().isEmpty());
    }

    /** Starts or stops the controller of a node, as {@code NodeController} does. */
    void follow(NodeHost host, boolean runs, boolean mayFound) {
        Optional<String> id = idOf(host).filter(any -> runs);
        Member member = running.get(ClusterPlan.controllerOf(host.name()));
        if (member != null && id.equals(Optional.of(member.id)) && (member.mayFound || !mayFound)) {
            if (!member.listed.equals(host.plan().now().controllerAddresses())) {
                member.listed = host.plan().now().controllerAddresses();
                settleSoon();
            }
            return;
        }
        if (member != null) {
            stop(host);
        }
        if (id.isPresent() && (mayFound || time.now() >= retryAt.getOrDefault(host, 0L))) {
            start(new Member(host, id.get(), mayFound));
        }
    }

    private void start(Member member) {
        if (member.term == 0 && !member.findGroup()) {
            retryAt.put(member.host, time.now() + RETRY);
            return;
        }
        running.put(member.address(), member);
        running.values().forEach(one -> running.values().forEach(one::meet));
        RequestProcessor unused = (request, reply) -> {};
        var config =
                new ControllerConfig(
                        ServerConfig.onPort(ClusterPlan.CONTROLLER_PORT),
                        new RaftConfig(
                                "controllers",
                                member.id,
                                new TreeMap<>(member.listed),
                                Path.of("/raft")),
                        () -> false,
                        AccessConfig.OFF,
                        () -> false);
        new ControllerServer(config, member.process, client -> member, unused, unused).start();
        member.leader()
                .filter(it -> member.term > it.term && time.oneIn(2))
                .ifPresent(it -> it.isLeading = false);
        settleSoon();
    }

    void stop(NodeHost host) {
        retryAt.remove(host);
        Member member = running.remove(ClusterPlan.controllerOf(host.name()));
        if (member != null) {
            member.process.kill();
            running.values().forEach(it -> it.isLeading &= it.isMajority(it.reached().size()));
            settleSoon();
        }
    }

    void giveUpData(NodeHost host) {
        host.disk().remove(FILE);
        stop(host);
        retryAt.put(host, time.now() + RETRY);
    }

    private void settleSoon() {
        long change = ++changes;
        time.after(
                time.random().nextLong(Timeline.SECOND),
                () -> {
                    if (change == changes) {
                        settle();
                    }
                });
    }

    private void settle() {
        for (Member member : running.values().stream().sorted(OLDEST_FIRST.reversed()).toList()) {
            member.isLeading &= member.isMajority(member.reached().size());
            if (member.leader().isEmpty() && member.wins()) {
                member.lead();
            }
        }
        for (Member member : running.values()) {
            if (member.isLeading) {
                member.replicate(member.reached());
            }
        }
    }

    private final class Member implements Consensus {
        private final NodeHost host;
        private final String id;
        private final boolean mayFound;
        private final SimulatedDisk disk;
        private final SimulatedProcess process;
        private final Set<NodeHost> metWithData = new HashSet<>();
        private final Map<Member, Long> silentSince = new HashMap<>();
        private final Set<Member> outOfTouch = new HashSet<>();
        private Map<String, String> listed; // the addresses in the node's plan, by id
        private Map<String, String> voters = Map.of(); // the same in the log
        private RaftListener listener;
        private ControllerState state = ControllerState.EMPTY;
        private long term; // 0: it has no data
        private long index;
        private long lastCommitAt;
        private CompletableFuture<Void> lastWrite = CompletableFuture.completedFuture(null);
        private boolean isLeading;

        Member(NodeHost host, String id, boolean mayFound) {
            this.host = host;
            this.id = id;
            this.mayFound = mayFound;
            this.disk = host.disk();
            this.process = new SimulatedProcess(time, network, host.name());
            this.listed = host.plan().now().controllerAddresses();
            if (hasData(host)) {
                JsonObject saved = saved(host);
                term = saved.requireLong("term");
                index = saved.requireLong("index");
                state = ControllerState.read(saved.requireObject("state"));
                voters =
                        saved.requireObject("voters")
                                .toMap(JsonValue::asString, JsonValue::asString);
            }
        }

        String address() {
            return ClusterPlan.controllerOf(host.name());
        }

        /** An empty member takes the list of one with data, and has no vote unless it is in it. */
        boolean findGroup() {
            Optional<Map<String, String>> known =
                    among(listed).stream()
                            .filter(it -> it.term > 0)
                            .max(OLDEST_FIRST)
                            .map(Member::members);
            voters =
                    known.map(it -> it.containsKey(id) ? it : Map.<String, String>of())
                            .orElse(listed);
            return known.isPresent() || mayFound || listed.size() == 1;
        }

        private List<Member> among(Map<String, String> addresses) {
            return running.values().stream()
                    .filter(it -> it.address().equals(addresses.get(it.id)))
                    .toList();
        }

        /** The members of its list that run and are in touch, with itself. */
        List<Member> reached() {
            return among(members()).stream().filter(it -> !outOfTouch.contains(it)).toList();
        }

        private boolean hears(Member other) {
            return other == this
                    || (!process.isFrozen()
                            && !other.process.isFrozen()
                            && network.connects(host.name(), other.host.name()));
        }

        private long roundTripTo(Member other) {
            return network.roundTripLateness(host.name(), other.host.name());
        }

        /** Returns whether it has lost or found the other. */
        boolean probe(Member other) {
            if (hears(other) && roundTripTo(other) < ELECTION_TIMEOUT) {
                silentSince.remove(other);
                return outOfTouch.remove(other);
            }
            long since = silentSince.computeIfAbsent(other, any -> time.now());
            return time.now() - since >= ELECTION_TIMEOUT && outOfTouch.add(other);
        }

        void requireMajority() {
            if (isLeading && !isMajority(reached().size())) {
                stepDown();
            }
        }

        private void stepDown() {
            log.info("controller {} steps down", host);
            isLeading = false;
            process.run(listener::leaderChanged);
        }

        private boolean canVote() {
            return !process.isFrozen() && host.pace().nanos() < ELECTION_TIMEOUT;
        }

        @Override
        public void handOver() {
            if (isLeading) {
                reached().stream()
                        .filter(it -> it != this && hears(it) && it.canVote())
                        .findFirst()
                        .ifPresent(
                                next -> {
                                    stepDown();
                                    next.lead();
                                });
            }
        }

        boolean isMajority(long count) {
            return 2 * count > voters.size();
        }

        Optional<Member> leader() {
            return running.values().stream()
                    .filter(it -> it.isLeading && it.reached().contains(this))
                    .findFirst();
        }

        /** The vote of an empty member counts only if most are empty. */
        boolean wins() {
            List<Member> reached = reached();
            long empty = reached.stream().filter(it -> it.term == 0).count();
            if (!reached.contains(this) || !canVote()) {
                return false;
            }
            if (term == 0) {
                return isMajority(empty)
                        && reached.stream().allMatch(it -> it.metWithData.isEmpty());
            }
            return isMajority(empty)
                    || isMajority(
                            reached.stream()
                                    .filter(it -> it.term > 0 && it.leader().isEmpty())
                                    .filter(Member::canVote)
                                    .filter(it -> OLDEST_FIRST.compare(it, this) <= 0)
                                    .count());
        }

        void lead() {
            if (term == 0) {
                watch.founded();
            }
            isLeading = true;
            term = 1 + reached().stream().mapToLong(it -> it.term).max().orElseThrow();
            log.info("controller {} leads term={} members={} {}", host, term, members(), state);
            replicate(reached());
            listener.leaderChanged();
        }

        void meet(Member other) {
            if (other.term > 0 && listed.containsValue(other.address())) {
                metWithData.add(other.host);
            } else {
                metWithData.remove(other.host);
            }
        }

        void replicate(List<Member> members) {
            members.forEach(it -> it.take(this));
        }

        private void take(Member leader) {
            isLeading &= leader == this;
            term = leader.term;
            index = leader.index;
            state = leader.state;
            voters = leader.voters;
            try {
                disk.createDirectories(FILE.getParent());
                disk.writeForced(FILE, WireJson.bytes(this::write));
                disk.forceDirectory(FILE.getParent());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private void write(JsonOut out) {
            out.beginObject()
                    .member("id", id)
                    .member("term", term)
                    .member("index", index)
                    .member("state", state);
            out.name("voters").beginObject();
            new TreeMap<>(voters).forEach(out::member);
            out.endObject().endObject();
        }

        @Override
        public void start(RaftListener started) {
            listener = started;
        }

        @Override
        public CompletableFuture<Answer> submit(Command command) {
            lastCommitAt =
                    Math.max(lastCommitAt, time.now() + time.upTo(20 * Timeline.MILLISECOND));
            return asLeader(lastCommitAt - time.now(), true, () -> commit(command));
        }

        private Answer commit(Command command) {
            ControllerState before = state;
            Decision decision = before.apply(Command.read(WireJson.object(command.toJson())));
            if (command instanceof ElectMaster && decision.answer().isSuccess()) {
                watch.elected(decision.answer().group().orElseThrow());
            }
            decision.answer()
                    .group()
                    .ifPresent(
                            now ->
                                    before.group(now.name())
                                            .ifPresent(it -> watch.changed(it, now)));
            index++;
            state = decision.state();
            replicate(reached());
            reached().forEach(it -> it.listener.decided(command, before, decision));
            return decision.answer();
        }

        @Override
        public CompletableFuture<ControllerState> confirmedState() {
            return asLeader(time.upTo(20 * Timeline.MILLISECOND), false, () -> state);
        }

        private <T> CompletableFuture<T> asLeader(
                long afterNanos, boolean writes, Supplier<T> work) {
            var due = new CompletableFuture<Void>();
            long askedInTerm = isLeading() ? term : -1;
            var round = new Round(askedInTerm, writes, due);
            time.after(afterNanos, round::check);
            return due.thenApply(
                    any -> {
                        if (!isLeading() || term != askedInTerm) {
                            throw new RequestRefused(
                                    ResponseCode.CONTROLLER_NOT_LEADER, "not the leader");
                        }
                        return work.get();
                    });
        }

        /** A commit, or a proof of leading, on its way to a majority. */
        private final class Round {
            private final long askedAt = time.now();
            private final long askedInTerm;
            private final boolean writes;
            private final CompletableFuture<Void> earlierWrite = lastWrite;
            private final CompletableFuture<Void> over;
            private final Map<Member, Long> roundTrips = new HashMap<>();

            Round(long askedInTerm, boolean writes, CompletableFuture<Void> over) {
                this.askedInTerm = askedInTerm;
                this.writes = writes;
                this.over = over;
                if (writes) {
                    lastWrite = over;
                }
            }

            private boolean hasAnswered(Member member) {
                long needed =
                        roundTrips.computeIfAbsent(member, Member.this::roundTripTo)
                                + (writes ? member.host.pace().nanos() : 0);
                return hears(member) && time.now() - askedAt >= needed;
            }

            void check() {
                if (!process.isAlive()) {
                    return;
                }
                time.setActor(host.name());
                boolean isDeposed = !isLeading || term != askedInTerm;
                boolean hasMajority =
                        isMajority(reached().stream().filter(this::hasAnswered).count());
                boolean isFlushed = hasAnswered(Member.this);
                boolean isDecided = hasMajority && isFlushed && (!writes || earlierWrite.isDone());
                if (!process.isFrozen() && (isDeposed || isDecided)) {
                    over.complete(null);
                    return;
                }
                if (!isDeposed
                        && hasMajority
                        && !isFlushed
                        && time.now() - askedAt > FLUSH_PATIENCE + ELECTION_TIMEOUT) {
                    stepDown();
                }
                time.after(10 * Timeline.MILLISECOND, this::check);
            }
        }

        @Override
        public ControllerState state() {
            return state;
        }

        @Override
        public boolean isLeading() {
            return isLeading;
        }

        @Override
        public boolean isNewcomer() {
            return term == 0;
        }

        @Override
        public long term() {
            return term;
        }

        @Override
        public Optional<String> leaderId() {
            return leader().map(it -> it.id);
        }

        @Override
        public SortedMap<String, String> members() {
            SortedMap<String, String> members = new TreeMap<>(voters);
            members.replaceAll(listed::getOrDefault);
            return members;
        }

        @Override
        public CompletableFuture<Void> setMembers(Map<String, String> byId) {
            return asLeader(time.upTo(200 * Timeline.MILLISECOND), true, () -> change(byId));
        }

        private Void change(Map<String, String> next) {
            List<Member> before = reached();
            List<Member> after = among(next);
            long added = next.keySet().stream().filter(it -> !voters.containsKey(it)).count();
            if (after.stream().filter(it -> !voters.containsKey(it.id)).count() < added
                    || 2 * after.size() <= next.size()) {
                throw new RequestRefused(
                        ResponseCode.CONTROLLER_INVALID_REQUEST, "too few of them run");
            }
            index++;
            voters = Map.copyOf(next);
            replicate(before);
            replicate(after);
            for (Member removed : before) {
                if (!after.contains(removed)) {
                    removed.process.after(time.upTo(Timeline.SECOND), removed::end);
                }
            }
            isLeading = after.contains(this);
            settleSoon();
            return null;
        }

        private void end() {
            stop(host);
            retryAt.put(host, time.now() + RETRY);
        }

        @Override
        public void serve(RemotingCommand request, Reply reply) {
            throw new AssertionError("nobody sends messages of Raft");
        }

        @Override
        public CompletableFuture<Void> addMember(String id, String address) {
            throw new AssertionError("only the plan changes the controllers");
        }

        @Override
        public CompletableFuture<Void> removeMember(String id) {
            throw new AssertionError("only the plan changes the controllers");
        }

        @Override
        public CompletableFuture<Void> ended() {
            return new CompletableFuture<>();
        }

        @Override
        public void close() {
            process.kill();
        }
    }
}
