package io.apogeemq.e2e.life;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.Readiness;
import io.apogeemq.e2e.failover.Application;
import io.apogeemq.e2e.failover.ThreeNodes;
import io.apogeemq.e2e.journey.BusyCluster;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * What an operator does, mostly while something goes wrong. A command that fails is repeated after the
 * fault, and must then succeed. Confined to the test's thread.
 */
final class Jobs {
    private static final String SETTING = "transactionCheckMax";
    private static final int MOST_QUEUES = 4;

    private final Random random;
    private final BusyCluster cluster;
    private final ThreeNodes nodes;
    private final List<String> guest; // the machine that joins and leaves
    private int value = Integer.parseInt(Application.QUICK_CHECKS.get(SETTING));
    private int queues = 2;
    private boolean hasGrown;

    Jobs(Random random, BusyCluster cluster) {
        this.random = random;
        this.cluster = cluster;
        nodes = cluster.nodes();
        guest = nodes.names().subList(3, 4);
    }

    List<Event> all() {
        return List.of(
                new Event("hand over", nodes.controllers()::isInSync, this::handOver),
                new Event("back up", () -> begin("backup -c DefaultCluster -d backups")),
                new Event("change a setting", this::changeSetting),
                new Event("add queues", () -> queues < MOST_QUEUES, this::addQueues),
                new Event("verify the stores", this::verify),
                new Event(
                        "add or remove a node",
                        () -> (!hasGrown || hasGuest()) && nodes.controllers().isInSync(),
                        this::growOrShrink));
    }

    private Runnable begin(String command) {
        OsProcess tool = nodes.beginMqadmin(command);
        return () -> {
            try (tool) {
                if (tool.awaitExit(Deadline.LONG.multipliedBy(2)) != 0) {
                    LifeIT.say("  once more: " + command + ", after " + tool.err());
                    nodes.awaitAnswer(command, 0);
                }
            }
        };
    }

    /** A fault may refuse it, and then nobody tries again. */
    private Runnable handOver() {
        List<SyncStateData.Group> sets = List.copyOf(nodes.controllers().sets().values());
        SyncStateData.Group set = sets.get(random.nextInt(sets.size()));
        List<SyncStateData.Replica> slaves = Readiness.successors(set);
        if (slaves.isEmpty()) {
            return Event.NOTHING;
        }
        SyncStateData.Replica next = slaves.get(random.nextInt(slaves.size()));
        OsProcess tool =
                nodes.beginMqadmin(
                        "electMaster -bn " + next.brokerName() + " -b " + next.brokerId());
        return () -> {
            try (tool) {
                tool.awaitExit(Deadline.LONG);
                assertFalse(tool.toString().contains("is the master and alive"), tool::toString);
            }
        };
    }

    private Runnable changeSetting() {
        return begin("updateBrokerConfig -c DefaultCluster -k " + SETTING + " -v " + --value);
    }

    private Runnable addQueues() {
        queues++;
        List<Application> all = cluster.traffic().applications();
        String topic = all.get(random.nextInt(all.size())) + "-spread";
        return begin("topicExpand --routeWait 2 -t " + topic + " -q " + queues);
    }

    /** A fault may end it, but it must not find damage. */
    private Runnable verify() {
        OsProcess tool = nodes.beginMqadmin("storeVerify -c DefaultCluster");
        return () -> {
            try (tool) {
                tool.awaitExit(Deadline.LONG.multipliedBy(2));
                List<String> damage = new ArrayList<>(tool.out());
                damage.removeIf(it -> !it.contains("DAMAGE  "));
                assertEquals(List.of(), damage, "what storeVerify has found");
            }
        };
    }

    private boolean hasGuest() {
        return cluster.members().containsAll(guest);
    }

    /** The plan goes on through the next faults. */
    private Runnable growOrShrink() {
        if (hasGrown) {
            cluster.remove(guest);
        } else {
            cluster.add(guest);
        }
        hasGrown = true;
        return Event.NOTHING;
    }

    /** Waits for the plan, and checks that every broker has the last confirmed setting. */
    void finish() {
        nodes.controllers().awaitInSync();
        String settings = nodes.mqadmin("getBrokerConfig -c DefaultCluster");
        List<String> values =
                Pattern.compile(SETTING + "\\W+(\\d+)")
                        .matcher(settings)
                        .results()
                        .map((MatchResult it) -> it.group(1))
                        .distinct()
                        .toList();
        assertEquals(List.of("" + value), values, SETTING);
    }
}
