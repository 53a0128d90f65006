package io.apogeemq.namesrv.controller;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.namesrv.controller.raft.Consensus;
import io.apogeemq.namesrv.controller.raft.RaftConfig;
import io.apogeemq.remoting.server.Health;
import io.apogeemq.remoting.server.RequestTimes;
import java.time.Duration;
import java.util.Optional;

/**
 * Reports on a running controller.
 *
 * <p>Threads: safe for any thread; never blocks.
 */
final class ControllerMonitor {
    /**
     * A restarted member is ready when it has found the leader. The first member of a group finds
     * none, and the others may not be started before it is ready: so the wait has a limit.
     */
    private static final Duration LEADER_WAIT = Duration.ofSeconds(10);

    private final RaftConfig config;
    private final Consensus raft;
    private final Heartbeats heartbeats;
    private final Elections elections;
    private final RequestTimes requests;
    private final Clock clock;
    private final long startNanos;

    ControllerMonitor(
            RaftConfig config,
            Consensus raft,
            Heartbeats heartbeats,
            Elections elections,
            RequestTimes requests,
            Clock clock) {
        this.config = config;
        this.raft = raft;
        this.heartbeats = heartbeats;
        this.elections = elections;
        this.requests = requests;
        this.clock = clock;
        this.startNanos = clock.nanoTime();
    }

    Health health() {
        if (elections.hasFailed()) {
            return Health.failed("an error has ended the thread that elects masters");
        }
        Optional<String> leader = raft.leaderId();
        if (leader.isPresent()) {
            return Health.ready("controller " + config.selfId() + ", leader " + leader.get());
        }
        String state = "controller " + config.selfId() + " knows no leader";
        return !elections.hasKnownLeader() && clock.nanoTime() - startNanos < LEADER_WAIT.toNanos()
                ? Health.notReady(state + " yet")
                : Health.ready(state + "; members: " + raft.members());
    }

    ControllerStatus status() {
        return new ControllerStatus(
                config,
                raft.isLeading(),
                raft.leaderId().isPresent(),
                raft.members().size(),
                raft.state().groups().values().stream().map(this::status).toList(),
                elections.sickNodes(),
                requests.rows());
    }

    private ControllerStatus.Group status(BrokerGroup group) {
        return new ControllerStatus.Group(
                group.cluster(),
                group.name(),
                heartbeats.alive(group).size(),
                heartbeats.isAlive(group.name(), group.master()),
                group.inSync().size(),
                group.epoch(),
                elections.outcomes(group.name()));
    }
}
