package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The cluster on which several {@link Trial}s of one operation run side by side. */
final class TrialCluster {
    static final String SOURCE = BrokerHost.NAME;
    static final String TARGET = "other";
    static final Duration LOG_RETENTION = Duration.ofHours(1);

    final Timeline time;
    final Deployment deployment;
    final EventLoops gatewayThreads;

    private final List<String> faults = new ArrayList<>();
    private final AdminClient admin;
    private Duration clockAhead = Duration.ZERO;
    private int running;
    private int waiting;
    private int meetings;

    private TrialCluster(Deployment deployment, EventLoops gatewayThreads) {
        this.gatewayThreads = gatewayThreads;
        this.time = deployment.time;
        this.deployment = deployment;
        deployment.start();
        this.admin = deployment.terminal(deployment.active()).admin();
    }

    /** Returns what went wrong, with at most one line for each cell. */
    static List<String> play(
            Operation operation,
            List<Pairing> pairings,
            EventLoops gatewayThreads,
            boolean isPrinted) {
        var time = new Timeline(Long.getLong("crash.seed", 1));
        var output = new SimulationLog(time, isPrinted);
        boolean isPair = operation == Operation.FAILOVER;
        var plan =
                new Deployment.Plan(
                        isPair ? Layout.Kind.ELECTED : Layout.Kind.ASYNC_MASTER,
                        isPair ? 2 : 1,
                        MASTER_FLUSH,
                        false,
                        LOG_RETENTION);
        try (var deployment = new Deployment(time, plan)) {
            var cluster = new TrialCluster(deployment, gatewayThreads);
            time.run(() -> cluster.run(operation, pairings));
            return cluster.faults;
        } catch (CompletionException e) {
            throw new AssertionError(operation + "/" + pairings, e.getCause());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            output.close();
        }
    }

    private void run(Operation operation, List<Pairing> pairings) {
        await(
                "the brokers have not registered",
                () ->
                        admin.cluster().brokers(BrokerHost.CLUSTER).size()
                                        == deployment.brokers().size()
                                && !admin.cluster().masters().isEmpty());
        running = pairings.size();
        for (Pairing pairing : pairings) {
            time.after(
                    0,
                    () -> {
                        try {
                            new Trial(this, pairing, Decisions.refusals(operation, pairing))
                                    .run(operation);
                        } catch (AssertionError | ClientException e) {
                            faults.add(operation + "/" + pairing + ": " + e.getMessage());
                        }
                        running--;
                    });
        }
        while (running > 0) {
            time.sleep(Timeline.SECOND / 4);
        }
    }

    /** Waits for the other trials, and does something once for all of them. */
    void together(Runnable action) {
        int meeting = meetings;
        waiting++;
        while (meetings == meeting) {
            if (waiting == running) {
                waiting = 0;
                try {
                    action.run();
                } finally {
                    meetings++;
                }
            } else {
                time.sleep(Timeline.SECOND / 20);
            }
        }
    }

    AdminClient admin() {
        return admin;
    }

    String master() {
        return deployment.master().address();
    }

    Terminal start(String command) {
        return deployment.terminal(deployment.active()).start(command, 0);
    }

    Terminal run(String command) {
        return start(command).endWithin(60 * Timeline.SECOND);
    }

    String succeed(String command) {
        Terminal run = run(command);
        assertTrue(run.hasSucceeded(), () -> command + ": " + run.output());
        return run.output();
    }

    void pass(int seconds) {
        time.sleep(seconds * Timeline.SECOND);
    }

    void await(String otherwise, BooleanSupplier condition) {
        await(() -> otherwise, condition);
    }

    void await(Supplier<String> otherwise, BooleanSupplier condition) {
        long deadline = time.now() + 40 * Timeline.SECOND;
        do {
            assertTrue(time.now() < deadline, otherwise);
            time.sleep(Timeline.SECOND / 2);
        } while (!condition.getAsBoolean());
    }

    // ---- what happens to a whole broker

    void addTarget() {
        var target =
                new BrokerHost(
                        time,
                        deployment.network,
                        deployment.active().layout,
                        1,
                        "brokerName=" + TARGET,
                        "autoCreateTopicEnable=false",
                        "archiveLocation=" + deployment.archive());
        target.start();
        target.setClockError(clockAhead);
        await("the target has not registered", () -> admin.cluster().masters().size() == 2);
    }

    /** Deletes all that is in the log now, so that only the archive can have it. */
    void expireLog() {
        long last = deployment.master().log().lastKey();
        RoutedClient client = deployment.client();
        succeed("updateTopic -t Filler -b " + master());
        for (int bytes = 0; bytes < BrokerHost.LOG_FILE_BYTES; bytes += 3000) {
            client.call(
                    master(),
                    Producers.request(
                            "Filler",
                            client.millis(),
                            0,
                            MessageProperties.builder(),
                            "x".repeat(3000)));
        }
        for (int i = 0; i < 3; i++) { // a broker distrusts larger steps
            pass(2);
            clockAhead = clockAhead.plusMinutes(25);
            deployment.brokers().forEach(it -> it.setClockError(clockAhead));
        }
        await("the log does not expire", () -> deployment.master().log().firstKey() > last);
    }

    void restoreBackup() {
        var backups = new Backups(deployment);
        assertTrue(backups.take(), "the backup has failed");
        BrokerHost host = deployment.master();
        host.replaceDisk(backups.restore(host.process().millis()));
        await("the restored broker does not start", host::isRunning);
    }

    void failOver() {
        await(
                "the slave is not in sync",
                () -> deployment.active().controllers.group().orElseThrow().inSync().size() == 2);

        String old = master();
        killMaster();
        await(
                "no master is elected",
                () -> admin.cluster().masters().stream().anyMatch(it -> !it.address().equals(old)));
    }

    void killMaster() {
        deployment.master().kill(Long.MAX_VALUE / 2);
    }
}
