package io.apogeemq.namesrv.controller;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.namesrv.controller.model.LiveMember;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader;
import io.apogeemq.remoting.protocol.controller.Electability;
import io.apogeemq.remoting.protocol.register.BrokerHeartbeatRequestHeader;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * When each broker was last heard from, and what it said. Every controller keeps this, so that a new
 * leader knows who is alive.
 *
 * <p>A broker can be elected while its connection is open and it was heard from within its silence
 * limit. A master has failed only if it was silent for that long, or if its process has ended: a lost
 * connection alone is no proof.
 *
 * <p>Threads: safe for any thread.
 */
final class Heartbeats {
    /** For brokers that name no limit, and those that were not heard from yet. */
    static final Duration DEFAULT_LIMIT = Duration.ofSeconds(10);

    private static final Duration MIN_LIMIT = Duration.ofMillis(100);
    private static final Duration MAX_LIMIT = Duration.ofDays(1); // a shorter one would cut leases

    private final Clock clock;
    private final Map<Broker, Heard> brokers = new ConcurrentHashMap<>();

    /** Outlives the process that sent it. */
    private final Map<Broker, ControllerHeartbeatRequestHeader> latest = new ConcurrentHashMap<>();

    private record Broker(String name, long id) {}

    /**
     * The last sign of life.
     *
     * @param connection null if there was none yet
     * @param report null until the process has sent a heartbeat
     * @param hasLogMoved whether two heartbeats of the process differed in the end of its log
     */
    private record Heard(
            String address,
            Connection connection,
            long atNanos,
            long limitNanos,
            LiveMember report,
            boolean hasLogMoved,
            boolean hasEnded) {

        boolean isConnected(long nowNanos) {
            return !hasEnded && connection.isOpen() && nowNanos - atNanos < limitNanos;
        }
    }

    Heartbeats(Clock clock) {
        this.clock = clock;
    }

    /** A broker process has started. What an earlier one said about its log does not count. */
    void onRegister(String brokerName, long id, String address, Connection connection) {
        brokers.put(
                new Broker(brokerName, id),
                new Heard(
                        address,
                        connection,
                        clock.nanoTime(),
                        DEFAULT_LIMIT.toNanos(),
                        null,
                        false,
                        false));
    }

    /** Call for members only, so that memory is bounded by their number. */
    void onHeartbeat(ControllerHeartbeatRequestHeader heartbeat, Connection connection) {
        BrokerHeartbeatRequestHeader broker = heartbeat.broker();
        latest.put(new Broker(broker.brokerName(), broker.brokerId()), heartbeat);
        Heard before = brokers.get(new Broker(broker.brokerName(), broker.brokerId()));
        boolean hasLogMoved =
                before != null
                        && before.report() != null
                        && (before.hasLogMoved()
                                || before.report().maxOffset() != broker.maxOffset());
        brokers.put(
                new Broker(broker.brokerName(), broker.brokerId()),
                new Heard(
                        broker.brokerAddr(),
                        connection,
                        clock.nanoTime(),
                        limitNanos(broker.heartbeatTimeoutMillis()),
                        new LiveMember(
                                broker.brokerId(),
                                broker.epoch(),
                                broker.maxOffset(),
                                broker.electionPriority(),
                                condition(heartbeat),
                                heartbeat.waitsForSyncStateSet()),
                        hasLogMoved,
                        false));
    }

    private static LiveMember.Condition condition(ControllerHeartbeatRequestHeader heartbeat) {
        return switch (heartbeat.condition()) {
            case READY -> LiveMember.Condition.READY;
            case RECOVERING, OUTDATED -> LiveMember.Condition.RECOVERING;
            case LEAVING -> LiveMember.Condition.LEAVING;
        };
    }

    /** The last heartbeat with this id, however old. */
    Optional<ControllerHeartbeatRequestHeader> latest(String brokerName, long id) {
        return Optional.ofNullable(latest.get(new Broker(brokerName, id)));
    }

    /** What the present process with this id has said about its log. */
    Optional<LiveMember> report(String brokerName, long id) {
        return Optional.ofNullable(brokers.get(new Broker(brokerName, id))).map(Heard::report);
    }

    private static long limitNanos(long millis) {
        if (millis <= 0) {
            return DEFAULT_LIMIT.toNanos();
        }
        long limit = Math.max(MIN_LIMIT.toMillis(), Math.min(MAX_LIMIT.toMillis(), millis));
        return Duration.ofMillis(limit).toNanos();
    }

    /** Whether a broker is connected and was heard from within its limit. */
    boolean isAlive(String brokerName, long id) {
        Heard heard = brokers.get(new Broker(brokerName, id));
        return heard != null && heard.isConnected(clock.nanoTime());
    }

    /** The same, if it was heard from at this address. */
    boolean isAliveAt(String brokerName, long id, String address) {
        Heard heard = brokers.get(new Broker(brokerName, id));
        return heard != null
                && heard.isConnected(clock.nanoTime())
                && heard.address().equals(address);
    }

    /** The other members that are alive at this one's address. A node with a new disk has new ids. */
    List<Long> successors(BrokerGroup group, long former) {
        String address = group.members().get(former).knownAddress();
        return group.members().keySet().stream()
                .filter(id -> id != former && isAliveAt(group.name(), id, address))
                .toList();
    }

    /** Whether {@link #checkEnd} has found its process ended. */
    boolean hasEnded(String brokerName, long id) {
        Heard heard = brokers.get(new Broker(brokerName, id));
        return heard != null && heard.hasEnded();
    }

    /** Whether a process has registered, but not told about its log yet. */
    boolean isFirstAwaited(String brokerName, long id) {
        Heard heard = brokers.get(new Broker(brokerName, id));
        return heard != null && heard.report() == null && heard.isConnected(clock.nanoTime());
    }

    /** Whether the log of this process has changed. Heartbeats of different moments can't be compared then. */
    boolean hasLogMoved(String brokerName, long id) {
        Heard heard = brokers.get(new Broker(brokerName, id));
        return heard != null && heard.hasLogMoved();
    }

    /** All members of a group that are alive. */
    SortedSet<Long> alive(BrokerGroup group) {
        SortedSet<Long> alive = new TreeSet<>(group.members().keySet());
        alive.removeIf(id -> !isAlive(group.name(), id));
        return alive;
    }

    /** The members that are alive and could lead: only they join the in-sync set. */
    SortedSet<Long> ready(BrokerGroup group) {
        SortedSet<Long> ready = alive(group);
        ready.removeIf(
                id -> report(group.name(), id).filter(it -> !canJoin(it, group)).isPresent());
        return ready;
    }

    /** If all members of the set are catching up after a power cut, the longest log is elected all the same. */
    Electability electability(BrokerGroup group, long id) {
        if (!isAlive(group.name(), id)) {
            return Electability.DOWN;
        }
        if (!group.inSync().contains(id)) {
            return Electability.NOT_IN_SYNC;
        }
        LiveMember report = report(group.name(), id).orElse(null);
        if (report == null || report.condition() == LiveMember.Condition.RECOVERING) {
            return Electability.CATCHING_UP;
        }
        if (report.condition() == LiveMember.Condition.LEAVING) {
            return Electability.LEAVING;
        }
        boolean mustFollow = id != group.master() && isAlive(group.name(), group.master());
        return mustFollow && !canJoin(report, group)
                ? Electability.CATCHING_UP
                : Electability.ELECTABLE;
    }

    /** A broker of ours learns that it has to catch up when it begins to follow: older reports don't count. */
    private static boolean canJoin(LiveMember report, BrokerGroup group) {
        return report.condition() == LiveMember.Condition.READY
                && (!report.waitsForInSyncSet() || report.epoch() >= group.epoch());
    }

    /**
     * What an election needs to know: members that are alive, and the master unless it has failed.
     *
     * @param leadingSinceNanos when this controller became the leader. Before that another one may
     *     have heard from the master
     * @param readUntilNanos heartbeats that came later may still wait in their sockets
     */
    List<LiveMember> forElection(BrokerGroup group, long leadingSinceNanos, long readUntilNanos) {
        long now = clock.nanoTime();
        List<LiveMember> live = new ArrayList<>();
        for (long id : group.members().keySet()) {
            Heard heard = brokers.get(new Broker(group.name(), id));
            boolean hasReport = heard != null && heard.report() != null;
            if (id == group.master() && !hasFailed(heard, readUntilNanos, leadingSinceNanos)) {
                // An older report may be of a process that was leaving, and whose successor has a
                // lease.
                boolean isCurrent =
                        hasReport
                                && (heard.isConnected(now)
                                        || heard.atNanos() - leadingSinceNanos > 0);
                live.add(isCurrent ? heard.report() : unheard(group));
            } else if (hasReport && heard.isConnected(now)) {
                live.add(heard.report());
            }
        }
        return live;
    }

    private static boolean hasFailed(Heard master, long now, long leadingSinceNanos) {
        if (master == null) {
            return now - leadingSinceNanos >= DEFAULT_LIMIT.toNanos();
        }
        return master.hasEnded()
                || now - master.atNanos() >= master.limitNanos()
                        && now - leadingSinceNanos >= master.limitNanos();
    }

    private static LiveMember unheard(BrokerGroup group) {
        return new LiveMember(
                group.master(), group.epoch(), 0, 0, LiveMember.Condition.READY, false);
    }

    /**
     * Asks whether the process of a broker without connection has ended.
     *
     * @return whether it has; false if the broker was heard from in the meantime
     */
    boolean checkEnd(String brokerName, long id, BooleanSupplier hasEnded) {
        Broker broker = new Broker(brokerName, id);
        Heard before = brokers.get(broker);
        if (before != null && before.hasEnded()) {
            return true;
        }
        if (before != null && before.connection().isOpen() || !hasEnded.getAsBoolean()) {
            return false;
        }
        Heard ended = new Heard("", null, clock.nanoTime(), 0, null, false, true);
        return before == null
                ? brokers.putIfAbsent(broker, ended) == null
                : brokers.replace(broker, before, ended);
    }

    /** Such a broker may have started again while another controller led, and may have a lease from that one. */
    void forgetEnds() {
        brokers.values().removeIf(Heard::hasEnded);
    }

    /** Forgets brokers that are no members any more. */
    void retain(ControllerState state) {
        Predicate<Broker> isRemoved = it -> !state.hasMember(it.name(), it.id());
        brokers.keySet().removeIf(isRemoved);
        latest.keySet().removeIf(isRemoved);
    }
}
