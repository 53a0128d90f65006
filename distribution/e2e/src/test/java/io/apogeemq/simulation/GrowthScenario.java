package io.apogeemq.simulation;

import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One seed: operators run random plans on three broker names, while applications work and brokers are killed. Then all
 * plans are completed. Every acknowledged message must have reached each group or its dead letters, the dead letters must
 * be redriven, nothing may be copied twice, and every setting must hold on every broker.
 */
final class GrowthScenario {
    private static final Logger log = LoggerFactory.getLogger(GrowthScenario.class);
    private static final int PLANS = 5;

    private final Timeline time;
    private final Fleet fleet;
    private final Planners planners;
    private final List<Application> applications = new ArrayList<>();
    private final Set<String> findings = new LinkedHashSet<>();
    private int messages;

    private GrowthScenario(Timeline time, Fleet fleet) {
        this.time = time;
        this.fleet = fleet;
        this.planners = new Planners(time, fleet);
    }

    /**
     * Plays a seed, and returns the fingerprint of its history.
     *
     * @param isPrinted whether the commands and the logs of all servers are, with simulated times
     */
    static long play(long seed, boolean isPrinted) {
        Timeline time = new Timeline(seed);
        SimulationLog output = new SimulationLog(time, isPrinted);
        try (Fleet fleet = new Fleet(time)) {
            time.run(new GrowthScenario(time, fleet)::run);
            return time.fingerprint();
        } catch (CompletionException e) {
            throw new AssertionError(
                    e.getCause().getMessage()
                            + "\n  replay: -Dtest=RandomPlansTest -Dcrash.seed="
                            + seed,
                    e.getCause());
        } finally {
            output.close();
        }
    }

    private void run() {
        fleet.start();
        applications.add(start("Orders", false));
        applications.add(time.oneIn(2) ? start("Ledger", true) : start("Events", false));
        fleet.strikeNowAndThen();
        for (int i = 0; i < PLANS; i++) {
            time.sleep(time.random().nextLong(4 * Timeline.SECOND));
            runPlan(time.random().nextInt(applications.size()));
            fleet.undisturbed(() -> ofAll(Application::missingSettings))
                    .ifPresent(findings::addAll);
        }

        log.info("the faults are over");
        fleet.calm();
        planners.killAll();
        fleet.awaitWhole();
        applications.forEach(it -> it.pulling().goOffline(0));
        await(() -> planners.completePlans(false));
        planners.completeDiverts();
        awaitConsumers();
        await(() -> ofAll(Application::falseLag));
        applications.forEach(it -> it.sender().pause(false));
        await(() -> planners.completePlans(true));
        time.sleep(2 * RoutedClient.ROUTE_AGE);
        awaitConsumers();
        findings.addAll(ofAll(Application::missingSettings));
        findings.addAll(ofAll(Application::doubledMessages));
        if (!planners.hasStoppedDrain()) {
            findings.addAll(ofAll(Application::doubledDeadLetters));
        }
        applications.forEach(Application::mend);
        await(this::redriveAll);
        time.check(
                applications.stream().noneMatch(it -> it.sender().acknowledged().isEmpty()),
                () -> "nothing was sent");
        time.check(findings.isEmpty(), () -> String.join("\n", findings));
    }

    private Application start(String topic, boolean isOrdered) {
        var application = new Application(time, fleet, topic, isOrdered, () -> messages++);
        List<String> usable = new ArrayList<>();
        fleet.insist(
                "find a broker for " + topic,
                () -> {
                    usable.clear();
                    return usable.addAll(fleet.names().stream().filter(this::isUndrained).toList());
                });
        String first = usable.remove(time.random().nextInt(usable.size()));
        boolean isSpread = !isOrdered && !usable.isEmpty() && time.oneIn(3);
        application.start(isSpread ? List.of(first, time.anyOf(usable)) : List.of(first));
        return application;
    }

    private boolean isUndrained(String broker) {
        return fleet.admin().growth().plans(fleet.master(broker)).stream()
                .noneMatch(plan -> plan.topic().equals(GrowthPlan.WHOLE_BROKER));
    }

    private void runPlan(int index) {
        Application application = applications.get(index);
        if (time.oneIn(2)) {
            application.pulling().goOffline(time.random().nextLong(15 * Timeline.SECOND));
        }
        switch (time.random().nextInt(16)) {
            case 0, 1, 2 -> planners.expand(application);
            case 3, 4, 5, 6 -> planners.move(application, time.oneIn(2));
            case 7 -> planners.finishMove(application);
            case 8, 9, 10 -> planners.drain(applications);
            case 11, 12 -> planners.divert(application);
            case 13 -> planners.redrive(application);
            case 14 -> {
                planners.killAll();
                application.raiseQuotas();
            }
            default -> {
                planners.forget(application);
                application.delete();
                applications.set(index, start(application.topic(), application.isOrdered()));
            }
        }
    }

    private void awaitConsumers() {
        applications.forEach(it -> it.sender().pause(true));
        await(() -> ofAll(Application::missingMessages));
    }

    /** A message that was on its last attempt may become a dead letter after the redrive. */
    private List<String> redriveAll() {
        List<String> failed = new ArrayList<>();
        for (Application application : applications) {
            for (String group : application.groupNames()) {
                if (!application.deadLetters(group).isEmpty()) {
                    Terminal redrive = fleet.run("dlqRedrive --all -g " + group);
                    if (!redrive.hasSucceeded()) {
                        failed.add("the redrive of " + group + " fails: " + redrive.output());
                    }
                }
            }
        }
        findings.addAll(failed);
        time.sleep(3 * RoutedClient.ROUTE_AGE);
        return ofAll(Application::missingMessages);
    }

    private List<String> ofAll(Function<Application, List<String>> check) {
        return applications.stream().flatMap(it -> check.apply(it).stream()).toList();
    }

    /** Repeats a check until it finds nothing. After a while its findings count, and the next check begins. */
    private void await(Supplier<List<String>> check) {
        long deadline = time.now() + 45 * Timeline.SECOND;
        while (true) {
            List<String> found =
                    fleet.undisturbed(check).orElse(List.of("the cluster does not answer"));
            if (found.isEmpty() || time.now() > deadline) {
                findings.addAll(found);
                return;
            }
            log.info("waiting: {}", found);
            time.sleep(2 * Timeline.SECOND);
        }
    }
}
