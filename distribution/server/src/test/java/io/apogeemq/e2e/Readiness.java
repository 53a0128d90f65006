package io.apogeemq.e2e;

import static io.apogeemq.common.Deadlines.awaitServers;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Group;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Replica;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The one definition of a replica set that is ready. The master, the NameServer and the controller hear
 * of a change at different moments, so a test that asks only one of them fails now and then.
 *
 * <p>A set is ready when its master leads the expected slaves, the NameServer names that master, and the
 * controller has confirmed that master and could elect each of those slaves.
 *
 * @param admin knows the NameServer of the set
 */
public record Readiness(AdminClient admin) {
    public static final String READY = "ready";

    /** Waits until the broker at this address leads exactly so many slaves. */
    public void await(String master, int slaves) {
        awaitServers().ignoreExceptions().until(() -> state(master, slaves), READY::equals);
    }

    /** Waits until one of these brokers leads all the others, and returns its address. */
    public String awaitWhole(List<String> members) {
        int slaves = members.size() - 1;
        return awaitServers()
                .ignoreExceptions()
                .until(
                        () -> members.stream().filter(it -> isReady(it, slaves)).findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private boolean isReady(String master, int slaves) {
        return state(master, slaves).equals(READY);
    }

    /** The controller's part of the definition. */
    public static boolean isReady(Group set, int slaves) {
        return !set.masterAddress().isEmpty()
                && set.inSyncReplicas().size() == slaves + 1
                && successors(set).size() == slaves
                && set.inSyncReplicas().stream().allMatch(Replica::alive);
    }

    /** The slaves that are in sync, and could be elected now. */
    public static List<Replica> successors(Group set) {
        return set.inSyncReplicas().stream()
                .filter(it -> it.brokerId() != set.masterBrokerId())
                .filter(it -> it.alive() && !it.electability().isRuledOut())
                .toList();
    }

    /** {@link #READY}, or what is missing. It throws if a server does not answer. */
    public String state(String master, int slaves) {
        HaStatus status = admin.cluster().haStatus(master);
        if (!status.isMaster()
                || status.inSyncReplicas() != slaves
                || status.state().startsWith(HaStatus.UNCONFIRMED)) {
            return "the broker says " + status;
        }
        if (admin.cluster().brokerAt(master).filter(BrokerNode::isMaster).isEmpty()) {
            return "the NameServer knows " + admin.cluster().brokers();
        }
        if (status.epoch() == 0) {
            return READY; // no controller has elected it
        }
        Group set = atController(admin.cluster().brokerConfig(master));
        return set.masterAddress().equals(master) && isReady(set, slaves)
                ? READY
                : "the controller says " + set;
    }

    private Group atController(Map<String, String> settings) {
        String name = settings.get("brokerName");
        RuntimeException failure = null;
        for (String controller : settings.get("controllerAddr").split(";", -1)) {
            try {
                var sets = admin.controllers().groups(controller, List.of(name));
                return sets.replicasInfoTable().get(name);
            } catch (RuntimeException e) { // a test may have stopped this one
                failure = e;
            }
        }
        throw failure;
    }
}
