package io.apogeemq.simulation;

import io.apogeemq.common.message.MessageExt;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One seed or script: mishaps strike a {@link Deployment}, an operator heals it, and the {@link Ledger} judges. */
final class MishapScenario {
    private static final Logger log = LoggerFactory.getLogger(MishapScenario.class);

    final Timeline time;
    final Deployment deployment;
    final Copies copies;
    final Traffic traffic;
    final Remedies remedies;
    final Mishaps mishaps;
    final LossReports reports;
    private final Ledger ledger;

    private MishapScenario(Deployment deployment) {
        this.time = deployment.time;
        this.deployment = deployment;
        this.copies = new Copies(deployment);
        this.ledger = new Ledger(deployment, copies);
        this.traffic = new Traffic(deployment, ledger);
        this.remedies = new Remedies(deployment, copies, ledger, traffic);
        this.mishaps = new Mishaps(deployment, copies, ledger, traffic, remedies);
        this.reports = new LossReports(deployment, copies, ledger);
    }

    /**
     * Plays a seed, and returns the fingerprint of its history.
     *
     * @param isPrinted whether the commands and the logs of all servers are, with simulated times
     */
    static long play(long seed, boolean isPrinted) {
        Timeline time = new Timeline(seed);
        play(
                time,
                Deployment.Plan.draw(time),
                isPrinted,
                it -> {
                    if (time.oneIn(3)) {
                        it.traffic.pauseConsumer(40 * Timeline.SECOND);
                    }
                    it.pass(time.random().nextInt(2, 16));
                    it.mishaps.play(15 * Timeline.SECOND);
                });
        return time.fingerprint();
    }

    /** Plays a script while the clients work. {@code -Dcrash.seed} chooses other latencies, and prints the logs. */
    static void play(Deployment.Plan plan, Consumer<MishapScenario> script) {
        play(
                new Timeline(Long.getLong("crash.seed", 1)),
                plan,
                Long.getLong("crash.seed") != null,
                script);
    }

    private static void play(
            Timeline time,
            Deployment.Plan plan,
            boolean isPrinted,
            Consumer<MishapScenario> script) {
        SimulationLog output = new SimulationLog(time, isPrinted);
        try (var deployment = new Deployment(time, plan)) {
            new MishapScenario(deployment).judge(script);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            output.close();
        }
    }

    private void judge(Consumer<MishapScenario> script) {
        try {
            time.run(() -> run(script));
        } catch (CompletionException e) {
            throw new AssertionError(
                    "%s %s: %s%n  replay: -Dcrash.seed=%d"
                            .formatted(
                                    deployment.plan,
                                    mishaps,
                                    e.getCause().getMessage(),
                                    time.seed()),
                    e.getCause());
        }
    }

    private void run(Consumer<MishapScenario> script) {
        log.info("{}", deployment.plan);
        deployment.start();
        remedies.heal();
        traffic.start();
        watchCopies();
        script.accept(this);

        log.info("the mishaps are over");
        remedies.heal();
        remedies.takeOverArchive();
        pass(2);
        traffic.stop();
        pass(1);
        Set<String> received = traffic.consumeAll();
        Map<String, MessageExt> readable = traffic.readAll();
        ledger.checkReceived(received, readable.keySet());
        List<Ledger.Message> skipped = traffic.popAll(() -> ledger.owed(readable.keySet()));
        time.check(skipped.isEmpty(), () -> Ledger.SKIPPED + "these by POP: " + skipped);
        reports.check(readable, this::restartAll);
        ledger.checkLastCopies();
    }

    private Map<String, MessageExt> restartAll() {
        deployment.brokers().forEach(it -> it.kill(0));
        remedies.heal();
        return traffic.readAll();
    }

    private void watchCopies() {
        ledger.checkLastCopies();
        time.after(Timeline.SECOND, this::watchCopies);
    }

    /** Waits until the master has begun so many log files, and returns the offset of the last one. */
    long fillLog(int files) {
        long offset = (files - 1L) * BrokerHost.LOG_FILE_BYTES;
        long deadline = time.now() + Remedies.PATIENCE;
        while (deployment.master().log().lastKey() < offset) {
            time.check(time.now() < deadline, () -> "the log does not grow");
            time.sleep(Timeline.SECOND / 4);
        }
        return offset;
    }

    void pass(int seconds) {
        time.sleep(seconds * Timeline.SECOND);
    }
}
