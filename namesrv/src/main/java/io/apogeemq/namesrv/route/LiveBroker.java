package io.apogeemq.namesrv.route;

import static java.util.Objects.requireNonNull;

import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A registered broker: its last registration, and when it was last heard from.
 *
 * <p>Threads: immutable except for the volatile fields, which registry and io threads write and any thread
 * reads.
 */
final class LiveBroker {
    private final BrokerAddress address;
    private final String brokerName;
    private final long brokerId;
    private final String haServerAddr;
    private final DataVersion dataVersion;
    private final Duration timeout;
    private final Connection connection;
    private final BrokerRun run;
    private final boolean registersAllTopics;
    private volatile boolean mustRegister; // written by: registry
    private volatile long lastHeardNanos;
    private volatile boolean relays;

    LiveBroker(Registration registration, long nowNanos) {
        this.address = registration.address();
        this.brokerName = registration.brokerName();
        this.brokerId = registration.brokerId();
        this.haServerAddr = registration.haServerAddr();
        this.dataVersion = registration.topics().dataVersion();
        this.timeout = registration.timeout();
        this.connection = requireNonNull(registration.connection(), "connection");
        this.run = registration.run();
        this.registersAllTopics = registration.hasAllTopics() || registration.changes().isPresent();
        this.lastHeardNanos = nowNanos;
        this.relays = registration.relays();
    }

    BrokerAddress address() {
        return address;
    }

    String brokerName() {
        return brokerName;
    }

    long brokerId() {
        return brokerId;
    }

    /** The address where slaves fetch the log, {@code ip:port}. */
    String haServerAddr() {
        return haServerAddr;
    }

    /** Version of its last registered topics. */
    DataVersion dataVersion() {
        return dataVersion;
    }

    /** Whether its registrations account for all of its topics. */
    boolean registersAllTopics() {
        return registersAllTopics;
    }

    /** Marks its registered topics as possibly outdated. */
    void mustRegister() {
        mustRegister = true;
    }

    boolean isToRegister() {
        return mustRegister;
    }

    /** Whether the registry has this version of its topics. */
    boolean isUpToDate(DataVersion version) {
        return !mustRegister && dataVersion.equals(version);
    }

    /** The connection it registered over; the broker is removed when it closes. */
    Connection connection() {
        return connection;
    }

    BrokerRun run() {
        return run;
    }

    /** Whether this slave offers to stand in for its master. */
    boolean relays() {
        return relays;
    }

    void setRelays(boolean now) {
        relays = now;
    }

    void heard(long nowNanos) {
        lastHeardNanos = nowNanos;
    }

    boolean isHeardSince(long nanos) {
        return lastHeardNanos - nanos >= 0;
    }

    boolean isSilent(long nowNanos) {
        return nowNanos - lastHeardNanos > TimeUnit.NANOSECONDS.convert(timeout);
    }

    @Override
    public String toString() {
        return brokerName + '/' + brokerId + '@' + address.address();
    }
}
