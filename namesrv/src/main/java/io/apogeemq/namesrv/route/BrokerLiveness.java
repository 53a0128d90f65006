package io.apogeemq.namesrv.route;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Predicate;

/**
 * All registered brokers with the time they were last heard from. A broker is silent after the
 * timeout of its registration.
 *
 * <p>Uses the monotonic clock, so setting the system clock expires nobody.
 *
 * <p>Threads: entries are added and removed on the registry thread only; any thread reads and
 * refreshes.
 */
public final class BrokerLiveness {
    /** Our brokers send a heartbeat every two seconds. */
    private static final Duration HEARD_WITHIN = Duration.ofSeconds(5);

    private final Clock clock;
    private final ConcurrentMap<BrokerAddress, LiveBroker> brokers = new ConcurrentHashMap<>();
    private final DepartedNames departed;
    private long checkedNanos; // confined to: registry

    /** Without brokers. */
    public BrokerLiveness(Clock clock) {
        this.clock = clock;
        this.departed = new DepartedNames(clock);
        this.checkedNanos = clock.nanoTime();
    }

    /** Records a sign of life; false if the broker is not registered. */
    boolean heard(BrokerAddress address) {
        LiveBroker broker = brokers.get(address);
        if (broker == null) {
            return false;
        }
        broker.heard(clock.nanoTime());
        return true;
    }

    Optional<LiveBroker> find(BrokerAddress address) {
        return Optional.ofNullable(brokers.get(address));
    }

    /** Whether this broker was heard in the last seconds, and relays or has become the master. */
    boolean takesSends(BrokerAddress address) {
        LiveBroker broker = brokers.get(address);
        return broker != null
                && (broker.relays() || broker.brokerId() == BrokerData.MASTER_ID)
                && broker.isHeardSince(clock.nanoTime() - HEARD_WITHIN.toNanos());
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    int count() {
        return brokers.size();
    }

    Collection<LiveBroker> all() {
        return List.copyOf(brokers.values());
    }

    /** The brokers with this name. */
    List<LiveBroker> members(String brokerName) {
        return those(broker -> broker.brokerName().equals(brokerName));
    }

    /** The masters that were heard in the last seconds, by broker name. */
    Map<String, LiveBroker> heardMasters() {
        long since = clock.nanoTime() - HEARD_WITHIN.toNanos();
        Map<String, LiveBroker> masters = new TreeMap<>();
        those(it -> it.brokerId() == BrokerData.MASTER_ID && it.isHeardSince(since))
                .forEach(it -> masters.put(it.brokerName(), it));
        return masters;
    }

    /** The time since the last call. */
    Duration sinceLastCheck() {
        long before = checkedNanos;
        checkedNanos = clock.nanoTime();
        return Duration.ofNanos(checkedNanos - before);
    }

    /** Brokers whose timeout has passed. */
    List<LiveBroker> silent() {
        long now = clock.nanoTime();
        return those(broker -> broker.isSilent(now));
    }

    /** Brokers that registered over this connection. */
    List<LiveBroker> registeredOver(Connection connection) {
        return those(broker -> broker.connection() == connection);
    }

    private List<LiveBroker> those(Predicate<LiveBroker> wanted) {
        return brokers.values().stream().filter(wanted).toList();
    }

    /** Adds a broker, or replaces the one at this address. */
    void put(Registration registration) {
        LiveBroker broker = new LiveBroker(registration, clock.nanoTime());
        LiveBroker before = brokers.put(registration.address(), broker);
        if (before != null && before.isToRegister() && registration.isChangeOfOneTopic()) {
            broker.mustRegister();
        }
    }

    void remove(BrokerAddress address) {
        LiveBroker broker = brokers.remove(address);
        if (broker != null) {
            departed.add(address, broker.brokerName());
        }
    }

    DepartedNames departed() {
        return departed;
    }
}
