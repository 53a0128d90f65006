package io.apogeemq.broker.registration;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.List;

/**
 * Settings of the registration at name servers.
 *
 * @param nameServers {@code host:port} each; names are resolved again after a failure
 * @param period interval between checks that the broker is still registered
 * @param timeout for a response of a name server
 * @param firstRetry delay before the first retry; doubles each time
 * @param lastRetry maximum delay between retries
 * @param externalAddress {@code host:port} for clients in another network; empty: none
 * @param zone for clients in zone mode; empty: none
 */
public record RegistrationConfig(
        List<String> nameServers,
        Duration period,
        Duration timeout,
        Duration firstRetry,
        Duration lastRetry,
        String externalAddress,
        String zone) {
    private static final Duration MIN_PERIOD = Duration.ofSeconds(10);
    private static final Duration MAX_PERIOD = Duration.ofSeconds(60);

    public RegistrationConfig {
        nameServers = List.copyOf(nameServers);
        requireNonNull(period, "period");
        requireNonNull(timeout, "timeout");
        requireNonNull(firstRetry, "firstRetry");
        requireNonNull(lastRetry, "lastRetry");
        requireNonNull(externalAddress, "externalAddress");
        requireNonNull(zone, "zone");
    }

    /** Without an external address. */
    public RegistrationConfig(
            List<String> nameServers,
            Duration period,
            Duration timeout,
            Duration firstRetry,
            Duration lastRetry) {
        this(nameServers, period, timeout, firstRetry, lastRetry, "", "");
    }

    /** The operator's settings; the period is limited to 10 to 60 seconds. */
    public static RegistrationConfig of(
            List<String> nameServers, Duration period, Duration timeout) {
        Duration kept = period;
        if (period.compareTo(MIN_PERIOD) < 0) {
            kept = MIN_PERIOD;
        } else if (period.compareTo(MAX_PERIOD) > 0) {
            kept = MAX_PERIOD;
        }
        return new RegistrationConfig(
                nameServers, kept, timeout, Duration.ofSeconds(1), Duration.ofSeconds(10));
    }

    /** A copy with this external address. */
    public RegistrationConfig withExternalAddress(String address) {
        return new RegistrationConfig(
                nameServers, period, timeout, firstRetry, lastRetry, address, zone);
    }

    /** A copy that registers nowhere. */
    public RegistrationConfig withoutNameServers() {
        return new RegistrationConfig(
                List.of(), period, timeout, firstRetry, lastRetry, externalAddress, zone);
    }

    /** A copy with this zone. */
    public RegistrationConfig withZone(String name) {
        return new RegistrationConfig(
                nameServers, period, timeout, firstRetry, lastRetry, externalAddress, name);
    }
}
