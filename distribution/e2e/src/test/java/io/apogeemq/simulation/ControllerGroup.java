package io.apogeemq.simulation;

import io.apogeemq.namesrv.controller.ControllerConfig;
import io.apogeemq.namesrv.controller.ControllerServer;
import io.apogeemq.namesrv.controller.model.Answer;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.namesrv.controller.model.Command;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.namesrv.controller.model.Decision;
import io.apogeemq.namesrv.controller.raft.Consensus;
import io.apogeemq.namesrv.controller.raft.RaftConfig;
import io.apogeemq.namesrv.controller.raft.RaftListener;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.ServerConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Two real controllers over the contract of Raft: commands commit in one order, some late, and some
 * though their sender is told that they failed. {@link #forget} and {@link #split} break that contract.
 */
final class ControllerGroup {
    static final List<String> HOSTS = List.of("127.0.2.1", "127.0.2.2");
    static final String ADDRESSES = "127.0.2.1:9878;127.0.2.2:9878";
    private static final int PORT = 9878;

    private final Timeline time;
    private final Network network;
    private final boolean allowsUnclean;
    private final Consumer<BrokerGroup> onCommit;
    private final List<Node> nodes = new ArrayList<>();
    private final SortedMap<String, String> peers = new TreeMap<>();
    private ControllerState state = ControllerState.EMPTY;
    private final List<ControllerState> history = new ArrayList<>(); // since all had joined
    private Node leader; // null: none
    private Node rival; // a second leader; null: none
    private ControllerState rivalState;
    private long term;
    private int lives; // of the state; a command ends with the one that it was meant for
    private long lastCommitAt;
    private long unreliableUntil;
    private long slowness;

    ControllerGroup(
            Timeline time, Network network, boolean allowsUnclean, Consumer<BrokerGroup> onCommit) {
        this.time = time;
        this.network = network;
        this.allowsUnclean = allowsUnclean;
        this.onCommit = onCommit;
        HOSTS.forEach(host -> peers.put(host, host + ':' + PORT));
    }

    Optional<String> leaderAddress() {
        return Optional.ofNullable(leader).map(node -> node.process.host() + ':' + PORT);
    }

    Optional<BrokerGroup> group() {
        return state.group(BrokerHost.NAME);
    }

    /** Starts new processes, which have no leader for a while. */
    void restart(long nanos) {
        nodes.forEach(node -> node.process.kill());
        nodes.clear();
        RequestProcessor unused = (request, reply) -> {};
        for (String host : HOSTS) {
            Node node = new Node(new SimulatedProcess(time, network, host));
            nodes.add(node);
            ControllerConfig config =
                    new ControllerConfig(
                            ServerConfig.onPort(PORT),
                            new RaftConfig("controllers", host, peers, Path.of("/raft")),
                            () -> allowsUnclean,
                            AccessConfig.OFF,
                            () -> false);
            new ControllerServer(config, node.process, client -> node, unused, unused).start();
        }
        changeLeader(nanos);
    }

    /** The next leader is ready when it has applied what the last one had begun. */
    void changeLeader(long nanos) {
        leader = null;
        long next = ++term;
        time.after(
                Math.max(nanos, untilLastCommit()),
                () -> {
                    if (term == next) {
                        leader = time.anyOf(nodes.stream().filter(it -> it != rival).toList());
                        leader.listener.leaderChanged();
                    }
                });
    }

    void loseData(long nanos) {
        time.after(untilLastCommit(), () -> state = ControllerState.EMPTY);
        restart(nanos);
    }

    /** Undoes so many decisions, but none from before a second member was in sync. */
    void forget(int decisions) {
        int kept = Math.max(1, history.size() - decisions);
        if (rival == null && kept < history.size()) {
            history.subList(kept, history.size()).clear();
            replace(history.get(kept - 1));
        }
    }

    /** How many decisions {@link #forget} knows. */
    int decisions() {
        return history.size();
    }

    /** Both controllers lead for a while, each by itself. Then the decisions of one are dropped. */
    void split(long nanos, boolean doesRivalWin) {
        if (leader == null || rival != null || history.isEmpty()) {
            return;
        }
        rival = nodes.get(1 - nodes.indexOf(leader));
        rivalState = state;
        rival.listener.leaderChanged();
        time.after(
                nanos,
                () -> {
                    rival = null;
                    replace(doesRivalWin ? rivalState : state);
                });
    }

    private void replace(ControllerState other) {
        state = other;
        lives++;
        group().ifPresent(onCommit);
        changeLeader(0);
    }

    /** For a while commands are slow, and their senders may not learn the outcome. */
    void beUnreliable(long nanos) {
        unreliableUntil = time.now() + nanos;
    }

    /** From now on, each command and each confirmed read takes so much longer. */
    void slowDown(long nanos) {
        slowness = nanos;
    }

    /** The leader stands still, and still leads afterwards. */
    void freezeLeader(long nanos) {
        leader.process.freeze(nanos);
    }

    private long untilLastCommit() {
        return Math.max(0, lastCommitAt - time.now());
    }

    private Answer commit(Command command) {
        ControllerState before = state;
        Decision decision = before.apply(Command.read(WireJson.object(command.toJson())));
        state = decision.state();
        if (!state.equals(before)) {
            group().ifPresent(onCommit);
            if (!history.isEmpty() || group().filter(it -> it.inSync().size() > 1).isPresent()) {
                history.add(state);
            }
        }
        nodes.stream()
                .filter(node -> node != rival)
                .forEach(node -> node.listener.decided(command, before, decision));
        return decision.answer();
    }

    private Answer commitAtRival(Command command) {
        ControllerState before = rivalState;
        Decision decision = before.apply(command);
        rivalState = decision.state();
        rival.listener.decided(command, before, decision);
        return decision.answer();
    }

    private final class Node implements Consensus {
        private final SimulatedProcess process;
        private RaftListener listener;

        Node(SimulatedProcess process) {
            this.process = process;
        }

        @Override
        public void start(RaftListener started) {
            listener = started;
        }

        @Override
        public void serve(RemotingCommand request, Reply reply) {
            throw new AssertionError("nobody sends messages of Raft");
        }

        @Override
        public CompletableFuture<Answer> submit(Command command) {
            if (!isLeading()) {
                return CompletableFuture.failedFuture(notLeader());
            }
            boolean isUnreliable = time.now() < unreliableUntil;
            long delay = slowness + time.upTo((isUnreliable ? 3000 : 20) * Timeline.MILLISECOND);
            lastCommitAt = Math.max(lastCommitAt, time.now() + delay);
            CompletableFuture<Answer> answer = new CompletableFuture<>();
            boolean isDeposed = isUnreliable && time.oneIn(4);
            if (!isDeposed || time.oneIn(2)) {
                int life = lives;
                boolean isRival = this == rival;
                time.after(
                        untilLastCommit(),
                        () -> {
                            if (life != lives) {
                                answer.completeExceptionally(notLeader());
                            } else {
                                answer.complete(isRival ? commitAtRival(command) : commit(command));
                            }
                        });
            }
            if (isDeposed) {
                changeLeader(0);
                answer.completeExceptionally(notLeader());
            }
            return answer;
        }

        @Override
        public CompletableFuture<ControllerState> confirmedState() {
            CompletableFuture<Void> asked = new CompletableFuture<>();
            process.after(
                    slowness + time.upTo(150 * Timeline.MILLISECOND), () -> asked.complete(null));
            return asked.thenApply(
                    others -> {
                        if (!isLeading()) {
                            throw notLeader();
                        }
                        return state();
                    });
        }

        private static RequestRefused notLeader() {
            return new RequestRefused(ResponseCode.CONTROLLER_NOT_LEADER, "not the leader");
        }

        @Override
        public ControllerState state() {
            return this == rival ? rivalState : state;
        }

        @Override
        public boolean isLeading() {
            return leader == this || rival == this;
        }

        @Override
        public long term() {
            return 0; // only shown to operators
        }

        @Override
        public Optional<String> leaderId() {
            return Optional.ofNullable(this == rival ? rival : leader)
                    .map(node -> node.process.host());
        }

        @Override
        public SortedMap<String, String> members() {
            return peers;
        }

        @Override
        public CompletableFuture<Void> addMember(String id, String address) {
            throw new AssertionError("the controllers stay the same");
        }

        @Override
        public CompletableFuture<Void> setMembers(Map<String, String> byId) {
            throw new AssertionError("the controllers stay the same");
        }

        @Override
        public CompletableFuture<Void> removeMember(String id) {
            throw new AssertionError("the controllers stay the same");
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
