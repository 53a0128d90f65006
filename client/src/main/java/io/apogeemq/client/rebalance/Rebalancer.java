package io.apogeemq.client.rebalance;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LoopThread;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicName;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes a consumer's share of the queues: at the start, periodically, and after changes to the
 * group. One round serves several requests in short succession.
 *
 * <p>Without a known route or member list, a topic's assignment stays unchanged, so that
 * unreachable brokers don't stop consumption.
 *
 * <p>Threads: owns the thread {@code rebalance-<group>}; {@link #request} may be called from any
 * thread.
 */
public final class Rebalancer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Rebalancer.class);
    private static final int MAX_EARLY_ROUNDS = 10;

    private final String group;
    private final String clientId;
    private final MessageModel model;
    private final AllocationStrategy strategy;
    private final GroupView view;
    private final Assignee assignee;
    private final RebalanceConfig config;
    private final Clock clock;
    private final LoopThread thread;

    private volatile boolean requested = true; // starts the first round immediately
    private long lastRoundNanos; // owned by the thread
    private long nextRoundNanos; // owned by the thread
    private int unbalancedRounds; // in a row; owned by the thread

    public Rebalancer(
            String group,
            String clientId,
            MessageModel model,
            AllocationStrategy strategy,
            GroupView view,
            Assignee assignee,
            RebalanceConfig config,
            Clock clock) {
        this.group = requireNonNull(group, "group");
        this.clientId = requireNonNull(clientId, "clientId");
        this.model = requireNonNull(model, "model");
        this.strategy = requireNonNull(strategy, "strategy");
        this.view = requireNonNull(view, "view");
        this.assignee = requireNonNull(assignee, "assignee");
        this.config = requireNonNull(config, "config");
        this.clock = requireNonNull(clock, "clock");
        this.lastRoundNanos = clock.nanoTime() - config.leastGap().toNanos();
        this.nextRoundNanos = clock.nanoTime();
        this.thread = new LoopThread("rebalance-" + group, this::takeTurn, this::onFailure);
    }

    /**
     * Starts the thread and the first round.
     *
     * @param keepsProcess whether to keep the process running until {@link #close}
     */
    public void start(boolean keepsProcess) {
        thread.daemon(!keepsProcess).start();
    }

    /** Requests a round as soon as the minimum interval allows. */
    public void request() {
        requested = true;
        thread.wake();
    }

    /** Stops after the current round. */
    @Override
    public void close() {
        thread.close();
    }

    private long takeTurn() {
        long now = clock.nanoTime();
        long due = nextRoundNanos;
        if (requested) {
            long soonest = lastRoundNanos + config.leastGap().toNanos();
            due = soonest - due < 0 ? soonest : due;
        }
        if (due - now > 0) {
            return due - now;
        }
        requested = false; // reset first, so that changes during the round request another
        lastRoundNanos = now;
        unbalancedRounds = balanceAll() ? 0 : unbalancedRounds + 1;
        nextRoundNanos = clock.nanoTime() + untilNextRound().toNanos();
        return 0;
    }

    /** Backs off after each unsuccessful round, because a missing topic may never be created. */
    private Duration untilNextRound() {
        if (unbalancedRounds == 0 || unbalancedRounds > MAX_EARLY_ROUNDS) {
            return config.period();
        }
        Duration wait = config.retryDelay().multipliedBy(1L << (unbalancedRounds - 1));
        return wait.compareTo(config.period()) < 0 ? wait : config.period();
    }

    /** Handles all topics together, to wait only once. */
    private boolean balanceAll() {
        try {
            Set<String> topics = assignee.topics();
            List<String> members =
                    model == MessageModel.BROADCASTING
                            ? List.of() // each member consumes all queues
                            : view.members(topics).stream().sorted().toList();
            Map<String, Set<MessageQueue>> shares = new HashMap<>();
            boolean isBalanced = true;
            for (String topic : topics) {
                Optional<Set<MessageQueue>> share = share(topic, members);
                share.ifPresent(queues -> shares.put(topic, queues));
                // retry topics are created on demand; missing others need a retry
                isBalanced &= share.isPresent() || TopicName.isRetry(topic);
            }
            return assignee.assign(shares) && isBalanced;
        } catch (RuntimeException e) { // such as from a strategy of the application
            log.warn("rebalancing failed, retrying soon group={}", group, e);
            return false;
        }
    }

    /** Empty if queues or members are unknown: the assignment stays unchanged. */
    private Optional<Set<MessageQueue>> share(String topic, List<String> members) {
        List<MessageQueue> queues = view.queuesOf(topic).stream().sorted().toList();
        if (queues.isEmpty()) {
            log.debug("no readable queue known, nothing changes group={} topic={}", group, topic);
            return Optional.empty();
        }
        if (model == MessageModel.BROADCASTING) {
            return Optional.of(new LinkedHashSet<>(queues));
        }
        if (members.isEmpty()) {
            log.debug("no list of members, nothing changes group={} topic={}", group, topic);
            return Optional.empty();
        }
        return Optional.of(
                new LinkedHashSet<>(strategy.allocate(group, clientId, queues, members)));
    }

    private void onFailure(Throwable failure) {
        log.error("rebalancing stopped, the consumer keeps its queues group={}", group, failure);
    }
}
