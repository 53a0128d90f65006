package io.apogeemq.namesrv.controller;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.common.error.MqException;
import io.apogeemq.namesrv.access.AdministratorCache;
import io.apogeemq.namesrv.controller.raft.Consensus;
import io.apogeemq.namesrv.controller.raft.RaftNode;
import io.apogeemq.remoting.access.Guard;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.server.AccessRequests;
import io.apogeemq.remoting.server.Health;
import io.apogeemq.remoting.server.PortUnavailable;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.RequestTimes;
import io.apogeemq.remoting.server.VitalsRequests;
import io.apogeemq.remoting.transport.EventLoops;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A controller: a member of the Raft group that chooses the master of each broker group. One port
 * serves brokers, tools and the other controllers.
 *
 * <p>Threads: starting and closing take turns; the io threads belong to the caller.
 */
public final class ControllerServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ControllerServer.class);
    private static final int COMMAND_THREADS = 4;
    private static final int RAFT_THREADS = 4;
    private static final int MAX_QUEUED = 4096;

    private final ControllerConfig config;
    private final Machine machine;
    private final Function<Caller, Consensus> consensus;
    private final RequestProcessor getConfig;
    private final RequestProcessor updateConfig;
    private final Deque<AutoCloseable> started = new ArrayDeque<>(); // guarded by itself
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private Guard guard; // set by start
    private volatile Consensus member; // null before the start
    private volatile ControllerMonitor monitor; // null unless it runs

    /**
     * @param getConfig answers GET_CONTROLLER_CONFIG (1010)
     * @param updateConfig answers UPDATE_CONTROLLER_CONFIG (1009)
     */
    public ControllerServer(
            ControllerConfig config,
            EventLoops loops,
            RequestProcessor getConfig,
            RequestProcessor updateConfig) {
        this(
                config,
                Machine.of(loops),
                client -> new RaftNode(config.raft(), client),
                getConfig,
                updateConfig);
    }

    /**
     * A controller on another machine, such as a simulated one.
     *
     * @param consensus opens this member of the group
     */
    public ControllerServer(
            ControllerConfig config,
            Machine machine,
            Function<Caller, Consensus> consensus,
            RequestProcessor getConfig,
            RequestProcessor updateConfig) {
        this.config = requireNonNull(config, "config");
        this.machine =
                machine.signingWith(config.access().innerCredentials().orElse(Credentials.NONE));
        this.consensus = requireNonNull(consensus, "consensus");
        this.getConfig = requireNonNull(getConfig, "getConfig");
        this.updateConfig = requireNonNull(updateConfig, "updateConfig");
    }

    /**
     * Starts serving. Returns before the group has a leader, since the others may start later.
     *
     * @throws PortUnavailable if the port can't be bound
     * @throws MqException if the data of the controller can't be read
     */
    public void start() {
        try {
            synchronized (started) {
                startParts();
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private void startParts() {
        guard =
                part(
                        machine.guard(
                                config.access(),
                                config.isLogOnly(),
                                "controller " + config.raft().selfId(),
                                ""));
        var administrators =
                new AdministratorCache(
                        config.access(), config.raft().directory().resolve("administrators.json"));
        guard.useRules(administrators::rules);
        Caller client = part(machine.client());
        Workers raftCalls = part(machine.workers("raft", RAFT_THREADS, MAX_QUEUED));
        Consensus raft = part(consensus.apply(client));
        member = raft;
        String timeoutProblem = raft.timeoutProblem();
        machine.watch()
                .tasks()
                .watch("election-timeout", () -> monitor == null ? "" : timeoutProblem);
        Workers commands = part(machine.workers("commands", COMMAND_THREADS, MAX_QUEUED));
        // Apart, so that no election waits behind tools.
        Workers admin = part(machine.workers("admin", COMMAND_THREADS, MAX_QUEUED));
        ScheduledExecutorService timer = machine.scheduler("scheduler");
        started.push(timer::shutdownNow);
        Heartbeats heartbeats = new Heartbeats(machine.clock());
        Elections elections =
                part(
                        new Elections(
                                raft,
                                heartbeats,
                                new RoleNotices(client, commands),
                                config.allowsUnclean(),
                                machine));
        ControllerRequests requests =
                new ControllerRequests(
                        new GroupProcessor(raft, heartbeats, elections, timer),
                        new MemberProcessor(config.raft().group(), raft),
                        raft,
                        administrators,
                        getConfig,
                        updateConfig);
        RequestTimes times = new RequestTimes();
        var vitals =
                new VitalsRequests(machine.watch(), machine.clock(), this::health, Optional::empty);
        var access = new AccessRequests(guard, config.server().bindAddress());
        part(machine.server(
                        config.server(),
                        requests.table(guard, access, vitals, commands, admin, raftCalls, times),
                        elections))
                .start();
        raft.start(elections);
        elections.start();
        monitor =
                new ControllerMonitor(
                        config.raft(), raft, heartbeats, elections, times, machine.clock());
        log.info(
                "controller started group={} id={} members={}",
                config.raft().group(),
                config.raft().selfId(),
                raft.members());
        // On a thread of its own, since closing waits for those of Ratis.
        raft.ended()
                .whenCompleteAsync(
                        (removed, failure) -> end(failure),
                        task -> new Thread(task, "controller-stop").start());
    }

    /**
     * Completes when this controller was removed from its group, and fails with an {@link MqException}
     * when Raft has stopped or its log can't be written. Either way the controller closes itself.
     */
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    /** Whether it is alive and ready. It is ready without a leader, too. Never blocks. */
    public Health health() {
        return observe(ControllerMonitor::health)
                .orElseGet(() -> Health.notReady("the controller is not running"));
    }

    /** What it knows of the other controllers and the brokers; empty unless it runs. */
    public Optional<ControllerStatus> status() {
        return observe(ControllerMonitor::status);
    }

    /** Looks for the other controllers at these addresses, as after a restart with such settings. */
    public void useAddresses(Map<String, String> byId) {
        Optional.ofNullable(member).ifPresent(it -> it.useAddresses(byId));
    }

    /** Ends this controller with a failure. Its next start sets its data aside. */
    public void giveUpData(String why) {
        Optional.ofNullable(member).ifPresent(it -> it.giveUpData(why));
    }

    /** What each request needs, by code. Call after the start. */
    public Map<Integer, Permission> permissions() {
        return guard.permissions();
    }

    private <T> Optional<T> observe(Function<ControllerMonitor, T> question) {
        try {
            return Optional.ofNullable(monitor).map(question);
        } catch (IllegalStateException closed) {
            return Optional.empty(); // Raft has stopped since the monitor was read
        }
    }

    private void end(Throwable failure) {
        if (failure == null) {
            log.info("this controller was removed from its group and stops");
            ended.complete(null);
        } else {
            log.error("{}", failure.getMessage());
            ended.completeExceptionally(failure);
        }
        close();
    }

    private <T extends AutoCloseable> T part(T part) {
        started.push(part);
        return part;
    }

    /** Call before a planned stop: if this controller leads, another takes over without a pause. */
    public void handOver() {
        synchronized (started) {
            if (monitor != null) {
                member.handOver();
            }
        }
    }

    /** Stops serving; if this was the leader the others elect a new one. */
    @Override
    public void close() {
        synchronized (started) {
            monitor = null;
            while (!started.isEmpty()) {
                AutoCloseable part = started.pop();
                try {
                    part.close();
                } catch (Exception e) {
                    log.warn("a part of the controller did not stop part={}", part, e);
                }
            }
        }
    }
}
