package io.apogeemq.node;

import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.namesrv.controller.ControllerServer;
import io.apogeemq.namesrv.controller.raft.RaftConfig.Start;
import io.apogeemq.namesrv.metrics.ControllerMetrics;
import io.apogeemq.remoting.server.Health;
import io.apogeemq.remoting.transport.EventLoops;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The controller of a node, for as long as the plan gives it one. After a failure, such as a full disk, it is reported
 * and started again, as a supervisor would do with a process. The node's other servers go on.
 *
 * <p>Threads: one starts and closes; {@code controller-restart} runs in between.
 */
public final class NodeController implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NodeController.class);
    private static final Duration RETRY = Duration.ofSeconds(10);

    /** What the node wants of its controller. The peers stand for the plan. */
    private record Order(boolean runs, boolean mayFound, String peers) {}

    private record Running(ControllerServer server, NamesrvConfig config, boolean mayFound) {}

    private final Supplier<Optional<NamesrvConfig>> config;
    private final EventLoops loops;
    private final Loop restarts;
    private final AtomicReference<Order> order = new AtomicReference<>(new Order(false, false, ""));
    private volatile Optional<Running> running = Optional.empty();
    private volatile boolean isPlanned;
    private volatile boolean hasEnded;
    private volatile String failure = "";
    private volatile long retryNanos;
    private Order followed; // confined to controller-restart, once that runs

    /** @param config read at each start, since tools may have changed it; empty while the plan gives this node none */
    public NodeController(Supplier<Optional<NamesrvConfig>> config, EventLoops loops) {
        this.config = config;
        this.loops = loops;
        this.restarts = loops.background().loop("controller-restart", this::turn, this::failed);
    }

    /** Reads the disk. */
    public boolean hasData() {
        return config.get().filter(NamesrvServer::hasControllerData).isPresent();
    }

    /** One without data waits for {@link #want}. Returns why the first attempt has failed, if it has. */
    public Optional<String> start() {
        loops.watch().tasks().watch("controller", () -> failure);
        if (hasData()) {
            want(true);
        }
        turn();
        restarts.start();
        return Optional.of(failure).filter(it -> !it.isEmpty());
    }

    /** Starts or stops it in the background. */
    public void want(boolean runs) {
        change(it -> new Order(runs, it.mayFound(), it.peers()));
    }

    /** Without this, an empty controller only joins a group that exists. */
    public void allowFounding(boolean mayFound) {
        change(it -> new Order(it.runs(), mayFound, it.peers()));
    }

    /** Its next start sets its data aside. */
    void giveUpData() {
        running.ifPresent(
                it ->
                        it.server()
                                .giveUpData(
                                        "no leader can be elected with its decisions, which are from before the controllers moved"));
    }

    /** Starts or stops it in the background, and takes the addresses of the others. */
    public void follow(ClusterPlan plan) {
        running.ifPresent(it -> it.server().useAddresses(plan.controllerAddresses()));
        change(it -> new Order(it.runs(), it.mayFound(), plan.controllerPeers()));
    }

    private void change(UnaryOperator<Order> next) {
        order.updateAndGet(next);
        restarts.wake();
    }

    private long turn() {
        Order now = order.get();
        long wait = hasEnded ? retryNanos - System.nanoTime() : Loop.UNTIL_WOKEN;
        if (now.equals(followed) && wait > 0) {
            return wait;
        }
        followed = now;
        try {
            Optional<NamesrvConfig> planned = config.get();
            isPlanned = planned.isPresent();
            Optional<NamesrvConfig> wanted = planned.filter(it -> now.runs());
            if (wait <= 0 || wanted.filter(it -> fits(it, now)).isEmpty()) {
                stop();
                wanted.ifPresentOrElse(it -> run(it, now.mayFound()), () -> failure = "");
            }
        } catch (RuntimeException e) {
            failed(e);
        }
        return 0;
    }

    /** One that has waited for a group must start again to found one. */
    private boolean fits(NamesrvConfig wanted, Order now) {
        return running.filter(it -> it.config().controllerId().equals(wanted.controllerId()))
                .filter(it -> it.mayFound() || !now.mayFound())
                .isPresent();
    }

    private void run(NamesrvConfig settings, boolean mayFound) {
        ControllerServer server =
                NamesrvServer.controllerAlone(settings, loops, mayFound ? Start.FOUND : Start.JOIN);
        server.start();
        running = Optional.of(new Running(server, settings, mayFound));
        failure = "";
        server.ended().whenComplete((removed, wrapped) -> ended(wrapped));
    }

    private void stop() {
        Optional<Running> before = running;
        running = Optional.empty();
        before.map(Running::server)
                .ifPresent(
                        server -> {
                            server.handOver();
                            server.close();
                        });
        hasEnded = false;
    }

    /** One that was removed starts again too, unless the plan drops it first: the change may be taken back. */
    private void ended(Throwable wrapped) {
        if (wrapped == null) {
            retryLater();
        } else {
            failed(wrapped.getCause());
        }
    }

    private void failed(Throwable cause) {
        String sentence = "the controller is down and is tried again: " + cause.getMessage();
        if (!sentence.equals(failure)) {
            log.error("{}", sentence, cause);
        }
        failure = sentence;
        retryLater();
    }

    private void retryLater() {
        retryNanos = System.nanoTime() + RETRY.toNanos();
        hasEnded = true;
        restarts.wake();
    }

    /** Always alive, so that no supervisor ends the brokers because of it. */
    public Health health() {
        String problem = failure;
        if (!problem.isEmpty()) {
            return Health.notReady(problem);
        }
        if (!isPlanned || hasEnded) {
            return Health.ready("no controller");
        }
        return running.map(it -> it.server().health())
                .map(own -> new Health(true, own.isReady(), own.reason()))
                .orElse(Health.notReady("the controller is not running"));
    }

    public void collectMetrics(Consumer<MetricSnapshot> out) {
        running.ifPresent(
                it -> ControllerMetrics.collect(it.server(), it.config().metricsLabels(), out));
    }

    @Override
    public void close() {
        restarts.close();
        stop();
    }
}
