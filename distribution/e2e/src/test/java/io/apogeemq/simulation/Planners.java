package io.apogeemq.simulation;

import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.route.QueueData;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Operators who run random plans: alone or two at once, to the end, or until they are killed or stopped. A command may be refused. */
final class Planners {
    /** Longer than a client keeps a route, and takes for a round. */
    private static final String ROUTE_WAIT = " --routeWait 4";

    private static final String IGNORING = " --ignoreGroup " + Application.PAUSED;
    private static final int MAX_QUEUES = 8;

    private final Timeline time;
    private final Fleet fleet;
    private final List<Terminal> running = new ArrayList<>();
    private final Map<String, Application> diverts =
            new TreeMap<>(); // by command, until they are done
    private final Set<String> orderPlans =
            new HashSet<>(); // the kinds that the ordered topic has had
    private boolean hasStoppedDrain;

    Planners(Timeline time, Fleet fleet) {
        this.time = time;
        this.fleet = fleet;
    }

    /** Whether dead letters may be on a drained broker and on its target. */
    boolean hasStoppedDrain() {
        return hasStoppedDrain;
    }

    // ---- the plans

    void expand(Application application) {
        String command = "topicExpand -t " + application.topic() + ROUTE_WAIT;
        List<QueueData> placed = placement(application);
        int queues = placed.stream().mapToInt(QueueData::writeQueueNums).sum();
        if (placed.isEmpty() || queues * 2 > MAX_QUEUES) {
            return;
        }
        String broker = time.anyOf(fleet.names());
        if (application.isOrdered()) {
            QueueData last = placed.get(placed.size() - 1);
            boolean spreads = broker.compareTo(last.brokerName()) > 0;
            noteOrderPlan(application, spreads ? "spread" : "");
            command +=
                    IGNORING
                            + " --keepOrder -b "
                            + (spreads
                                    ? broker + " -q " + queues
                                    : last.brokerName()
                                            + " -q "
                                            + (last.writeQueueNums() + queues));
            run(command, application::giveUpOrder);
        } else {
            run(
                    command
                            + (time.oneIn(3)
                                    ? " -q " + (placed.get(0).writeQueueNums() + 1)
                                    : " -b " + broker),
                    () -> {});
        }
    }

    void move(Application application, boolean finishes) {
        List<String> sources = placement(application).stream().map(QueueData::brokerName).toList();
        List<String> targets = fleet.names().stream().filter(it -> !sources.contains(it)).toList();
        if (!sources.isEmpty() && !targets.isEmpty()) {
            noteOrderPlan(application, "move");
            run(
                    "topicMove -t %s --from %s --to %s"
                                    .formatted(
                                            application.topic(),
                                            time.anyOf(sources),
                                            time.anyOf(targets))
                            + ROUTE_WAIT
                            + (time.oneIn(3) ? " --rate 30" : "")
                            + (finishes ? " --finish" : ""),
                    () -> {});
        }
    }

    /** A move keeps the order only of a topic that is on one broker. */
    private void noteOrderPlan(Application application, String kind) {
        if (application.isOrdered()
                && orderPlans.add(kind)
                && orderPlans.containsAll(List.of("move", "spread"))) {
            application.giveUpOrder();
        }
    }

    void finishMove(Application application) {
        run("topicMove -t " + application.topic() + " --finish" + ROUTE_WAIT, () -> {});
    }

    /** Leaves at least two brokers. */
    void drain(List<Application> all) {
        List<String> names = new ArrayList<>(fleet.names());
        if (names.size() > 2) {
            all.forEach(Application::giveUpOrder);
            String broker = names.remove(time.random().nextInt(names.size()));
            String command =
                    "brokerDrain -b "
                            + broker
                            + " --to "
                            + time.anyOf(names)
                            + IGNORING
                            + ROUTE_WAIT;
            if (run(command, () -> hasStoppedDrain = true).hasSucceeded()) {
                retire(broker);
            }
        }
    }

    /** Another operator may have begun a plan, or stopped the drain, since it was safe to stop. */
    private void retire(String broker) {
        running.forEach(it -> it.endWithin(8 * Timeline.SECOND));
        killAll();
        fleet.awaitWhole();
        if (fleet.run("brokerDrain -b " + broker + IGNORING + ROUTE_WAIT).hasSucceeded()) {
            if (fleet.names().size() > 2) {
                fleet.retire(broker);
            } else {
                stopDrain(broker);
            }
        }
    }

    private void stopDrain(String broker) {
        hasStoppedDrain = true;
        fleet.insist("brokerDrain --stop -b " + broker);
    }

    /** Lets a backlog grow first. The rate is so low that a stop leaves some of it. */
    void divert(Application application) {
        application.giveUpOrder();
        application.pulling().goOffline(8 * Timeline.SECOND);
        time.sleep(6 * Timeline.SECOND);
        String helper = application.addHelper();
        String command =
                "topicDivert -g %s -t %s --toTopic %s --toGroup %s -q 2"
                        .formatted(
                                application.pulling().group(), application.topic(), helper, helper);
        diverts.put(command, application);
        if (time.oneIn(2)) {
            run(command + " --rate 3", () -> {});
        } else {
            start(command + " --rate 1", 0).endWithin(Timeline.SECOND);
            fleet.run(command + " --stop");
            move(application, true);
        }
    }

    void redrive(Application application) {
        fleet.run("dlqRedrive --all -g " + time.anyOf(application.groupNames()));
    }

    /** Call before the application is deleted. Its plans are left as they are. */
    void forget(Application application) {
        killAll();
        diverts.forEach(
                (command, its) -> {
                    if (its == application) {
                        fleet.insist(command + " --stop");
                    }
                });
        diverts.values().removeIf(its -> its == application);
    }

    private List<QueueData> placement(Application application) {
        return fleet.admin().topics().findRoute(application.topic()).stream()
                .flatMap(route -> route.queueDatas().stream())
                .sorted(Comparator.comparing(QueueData::brokerName))
                .toList();
    }

    // ---- the ways to run one

    /** @param beforeStop runs if a second operator is going to stop it */
    private Terminal run(String command, Runnable beforeStop) {
        Terminal first = start(command, 0);
        long meanwhile = time.random().nextLong(8 * Timeline.SECOND);
        switch (time.random().nextInt(8)) {
            case 0, 1, 2 -> {
                Terminal second = start(command, time.oneIn(4) ? 0 : meanwhile);
                time.anyOf(List.of(first, second))
                        .freeze(time.upTo(12 * Timeline.SECOND), time.upTo(20 * Timeline.SECOND));
            }
            case 3 -> {
                return first.endWithin(time.upTo(10 * Timeline.SECOND));
            }
            case 4 -> {
                beforeStop.run();
                start(command + " --stop", time.upTo(8 * Timeline.SECOND));
            }
            case 5 -> {
                time.sleep(meanwhile);
                return first; // it goes on beside the next plans
            }
            default -> {}
        }
        return first.endWithin(25 * Timeline.SECOND);
    }

    private Terminal start(String command, long afterNanos) {
        Terminal terminal = fleet.terminal().start(command, afterNanos);
        running.add(terminal);
        return terminal;
    }

    /** Their last requests get time to arrive. */
    void killAll() {
        running.forEach(Terminal::kill);
        running.clear();
        time.sleep(Timeline.SECOND / 2);
    }

    // ---- the end

    /** Runs each divert again. One that is refused is given up; the checks show if messages are lost by that. */
    void completeDiverts() {
        diverts.keySet().forEach(fleet::run);
        diverts.clear();
    }

    /**
     * Runs the commands of all recorded plans again, and stops a plan only where a command advises that.
     *
     * @param finishes whether moves are finished and drains completed, too
     * @return why some are left
     */
    List<String> completePlans(boolean finishes) {
        List<String> left = new ArrayList<>();
        Set<String> drained = new TreeSet<>();
        Set<String> commands =
                new TreeSet<>(Comparator.reverseOrder()); // drains wait for the others
        for (String broker : fleet.names()) {
            for (GrowthPlan plan : fleet.admin().growth().plans(fleet.master(broker))) {
                if (plan.topic().equals(GrowthPlan.WHOLE_BROKER)) {
                    drained.add(broker);
                } else if (plan.command().equals("topicMove")) {
                    commands.add("topicMove -t " + plan.topic() + (finishes ? " --finish" : ""));
                } else {
                    commands.add("topicExpand -t " + plan.topic() + IGNORING);
                }
            }
        }
        for (String command : commands) {
            Terminal run = fleet.run(command + ROUTE_WAIT);
            if (!run.hasSucceeded()
                    && !(run.output().contains("with --stop")
                            || run.output().contains("--stop ends"))) {
                left.add(
                        command
                                + " does not succeed: "
                                + run.output().lines().reduce("", (any, last) -> last));
            } else if (!run.hasSucceeded()) {
                left.add(command + " was stopped: " + fleet.run(command + " --stop").output());
            }
        }
        if (finishes && left.isEmpty()) {
            // Two drains may each wait for the other's broker.
            drained.stream().skip(fleet.names().size() - 2).forEach(this::stopDrain);
            drained.stream()
                    .limit(fleet.names().size() - 2)
                    .forEach(
                            broker -> {
                                Terminal run =
                                        fleet.run(
                                                "brokerDrain -b " + broker + IGNORING + ROUTE_WAIT);
                                if (run.hasSucceeded()) {
                                    fleet.retire(broker);
                                } else {
                                    left.add(
                                            "the drain of "
                                                    + broker
                                                    + " does not end: "
                                                    + run.output()
                                                            .lines()
                                                            .reduce("", (any, last) -> last));
                                }
                            });
        }
        return left;
    }
}
