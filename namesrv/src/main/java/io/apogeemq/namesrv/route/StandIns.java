package io.apogeemq.namesrv.route;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Chooses the slave that routes show as the master during an election. Apache's producers leave out the
 * queues of a set without a master, so most keys would move to other queues.
 *
 * <p>Threads: changed on the registry thread; any thread asks, perhaps about a snapshot that was just replaced.
 */
final class StandIns {
    /** After that, it is better that keys move than that sends keep failing. */
    private static final Duration LONGEST_ELECTION = Duration.ofSeconds(15);

    private final BrokerLiveness liveness;

    /** By broker name. An entry outlasts the election, for the readers of an older snapshot. */
    private final Map<String, Long> masterLeftNanos = new ConcurrentHashMap<>();

    StandIns(BrokerLiveness liveness) {
        this.liveness = liveness;
    }

    /** Call before lookups see the change. A name server that has just started may hear a slave first. */
    void onChange(BrokerGroup before, BrokerGroup after) {
        String name = after.data().brokerName();
        if (after.isEmpty()) {
            masterLeftNanos.remove(name);
        } else if (!after.hasMaster() && (before.hasMaster() || before.isEmpty())) {
            masterLeftNanos.put(name, liveness.nanoTime());
        }
    }

    /** The lowest id that may stand in for the missing master of this set. */
    Optional<Long> idIn(String brokerName, RouteSnapshot snapshot) {
        Long left = masterLeftNanos.get(brokerName);
        if (left == null || liveness.nanoTime() - left > LONGEST_ELECTION.toNanos()) {
            return Optional.empty();
        }
        BrokerGroup group = snapshot.showing(AddressKind.USUAL).requireGroup(brokerName);
        return group.data().brokerAddrs().entrySet().stream()
                .filter(
                        it ->
                                liveness.takesSends(
                                        new BrokerAddress(group.cluster(), it.getValue())))
                .map(Map.Entry::getKey)
                .findFirst();
    }
}
