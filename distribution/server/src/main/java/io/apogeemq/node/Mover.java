package io.apogeemq.node;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.controller.ControllerMetadataResponseHeader;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import io.apogeemq.remoting.protocol.inspect.PlanProgress;
import io.apogeemq.remoting.protocol.inspect.PlanProgress.Stage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the {@link Steps} of the plan while this node's controller leads. Each is recorded only if the plan is still the
 * one that it was made for, so two nodes that both believe to lead do no harm.
 *
 * <p>After accidents with the disks, the controllers may know only members that have left, and elect nobody. Such a
 * controller gives up its data, and the logs of the brokers then decide who leads.
 *
 * <p>Threads: one starts and closes; {@code mover} runs in between. Any asks for the progress.
 */
public final class Mover implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Mover.class);
    private static final Duration BUSY = Duration.ofMillis(500);
    private static final Duration IDLE = Duration.ofSeconds(5);

    /** A shorter time says little about the rate of a copy. */
    private static final Duration SAMPLE = Duration.ofSeconds(2);

    /** Far longer than an election takes. */
    private static final Duration STUCK = Duration.ofSeconds(20);

    private final PlanWatch watch;
    private final Runnable giveUpData;
    private final Caller caller;
    private final PlanClient client;
    private final Clock clock;
    private final Loop loop;
    private volatile Optional<PlanProgress> progress = Optional.empty();
    private Steps.Wait lastWait; // null: none; this and the next fields are confined to mover
    private OptionalLong stuckSince = OptionalLong.empty();
    private long waitNanos;
    private long bytesAtWait;
    private double bytesPerSecond;
    private String lastProblem = "";

    public Mover(PlanWatch watch, Runnable giveUpData, Machine machine) {
        this.watch = watch;
        this.giveUpData = giveUpData;
        this.caller = machine.client().signingWith(watch.settings().credentials());
        this.clock = machine.clock();
        this.client = new PlanClient(caller::call, clock);
        this.loop =
                machine.loop(
                        "mover",
                        this::turn,
                        e -> log.error("this node no longer moves members, restart it", e));
        watch.onChange(loop::wake);
    }

    public void start() {
        loop.start();
    }

    /** Empty unless this node's controller leads, and the plan has something to do. */
    public Optional<PlanProgress> progress() {
        return progress;
    }

    private long turn() {
        NodeSettings node = watch.settings();
        Plan plan = node.recorded();
        if (!plan.isRecorded() || plan.now().controllerId(node.name()).isEmpty()) {
            progress = Optional.empty();
            return Loop.UNTIL_WOKEN;
        }
        try {
            look(plan, ClusterPlan.controllerOf(node.name()));
            lastProblem = "";
        } catch (RuntimeException e) { // controllers and nodes come and go
            if (!plan.isDone() && !e.toString().equals(lastProblem)) {
                log.warn("the plan can't take its next step yet problem={}", e.toString());
            }
            lastProblem = e.toString();
        }
        return (plan.isDone() && progress.isEmpty() ? IDLE : BUSY).toNanos();
    }

    private void look(Plan plan, String controller) {
        Optional<ControllerMetadataResponseHeader> group =
                client.await(
                        client.groupAt(controller).handle((it, down) -> Optional.ofNullable(it)));
        noteStuck(group.filter(it -> isStuck(plan, it)).isPresent());
        if (group.isEmpty() || !group.get().isLeader()) {
            progress = Optional.empty();
        } else if (client.await(client.planAt(controller)).equals(plan.stored())) {
            lead(plan, controller, voters(group.get()));
        }
    }

    /** While a node is down, that one may have the data that is needed. */
    private boolean isStuck(Plan plan, ControllerMetadataResponseHeader group) {
        List<String> nodes = plan.now().controllerNodes();
        return group.controllerLeaderId().isEmpty()
                && voters(group).stream().anyMatch(plan::hasRetired)
                && client.states(nodes).size() == nodes.size();
    }

    private void noteStuck(boolean isStuck) {
        long now = clock.nanoTime();
        long since = stuckSince.orElse(now);
        boolean isOverdue = isStuck && now - since >= STUCK.toNanos();
        stuckSince = isStuck && !isOverdue ? OptionalLong.of(since) : OptionalLong.empty();
        if (isOverdue) {
            giveUpData.run();
        }
    }

    private void lead(Plan plan, String controller, Set<String> voters) {
        Map<String, NodeState> nodes = client.states(plan.now().nodes());
        Optional<Plan> newer =
                Plan.newestOf(List.copyOf(nodes.values())).filter(it -> it.isNewerThan(plan));
        if (newer.isPresent()) { // the controllers were set back
            watch.learn(newer.get());
            return;
        }
        var steps =
                new Steps(
                        plan,
                        voters,
                        client.await(client.sets(controller)).replicasInfoTable(),
                        nodes);
        Optional<Steps.Step> next = steps.next();
        progress = next.filter(any -> !plan.isDone()).map(it -> progressAt(it, steps.bytesLeft()));
        announce(
                plan,
                nodes.values().stream()
                        .filter(it -> !it.plan().equals(plan.text()))
                        .map(NodeState::name)
                        .toList());
        next.ifPresent(it -> take(it, plan, controller));
    }

    /** A node that misses this learns it from another. */
    @SuppressWarnings("FutureReturnValueIgnored")
    private void announce(Plan plan, List<String> nodes) {
        nodes.forEach(it -> client.offer(it, plan));
    }

    /** The ids in the header's list of {@code id:host:port}. */
    public static Set<String> voters(ControllerMetadataResponseHeader group) {
        return group.peerList().stream()
                .filter(it -> it.contains(":"))
                .map(it -> it.substring(0, it.indexOf(':')))
                .collect(Collectors.toSet());
    }

    private void take(Steps.Step step, Plan plan, String controller) {
        if (step instanceof Steps.Advance advance) {
            Plan next = plan.at(advance.to());
            client.await(client.record(controller, plan.version(), next));
            watch.learn(next);
            announce(next, plan.now().nodes());
        } else if (step instanceof Steps.MoveControllers) {
            client.await(client.setControllers(controller, plan.goal().controllerAddresses()));
            loop.wake();
        } else if (step instanceof Steps.Forget forget) {
            client.await(client.forget(controller, forget.member()));
            log.info("a member has left its set address={}", forget.member().brokerAddress());
            loop.wake();
        }
    }

    private PlanProgress progressAt(Steps.Step step, long bytesLeft) {
        Stage other = step instanceof Steps.MoveControllers ? Stage.CONTROLLERS : Stage.ADVANCING;
        Steps.Wait now = step instanceof Steps.Wait wait ? wait : new Steps.Wait(other, "", "");
        long nanos = clock.nanoTime() - waitNanos;
        if (!now.equals(lastWait)) {
            log.info("the plan is at stage={} set={} node={}", now.stage(), now.set(), now.node());
            lastWait = now;
            waitNanos = clock.nanoTime();
            bytesAtWait = bytesLeft;
        } else if (now.stage() == Stage.COPYING && nanos > SAMPLE.toNanos()) {
            bytesPerSecond =
                    (bytesAtWait - bytesLeft) / (nanos / (double) TimeUnit.SECONDS.toNanos(1));
        }
        long seconds =
                bytesPerSecond > 0 && !now.stage().isWait()
                        ? (long) Math.ceil(bytesLeft / bytesPerSecond)
                        : PlanProgress.UNKNOWN;
        return new PlanProgress(now.stage(), now.set(), now.node(), bytesLeft, seconds);
    }

    @Override
    public void close() {
        caller.close();
        loop.close();
    }
}
