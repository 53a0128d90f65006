package io.apogeemq.admin.operations.user;

import io.apogeemq.admin.cluster.BrokerUsers;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.error.MqException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What access control does to the clients of one broker when a command leads them to another. */
public final class AccessGap {
    private static final int MAX_NAMES = 5;

    private AccessGap() {}

    /**
     * A warning, unless they keep their rights. It never fails: the command itself reports a broker that does not
     * answer.
     *
     * @param from address of the broker that has the clients now
     */
    public static Optional<String> between(AdminClient admin, String from, String to) {
        boolean wasGuarded;
        boolean isGuarded;
        try {
            wasGuarded = isGuarded(admin, from);
            isGuarded = isGuarded(admin, to);
        } catch (MqException e) {
            return Optional.empty();
        }
        if (wasGuarded == isGuarded) {
            return isGuarded ? ofUsers(admin, from, to) : Optional.empty();
        }
        return Optional.of(
                isGuarded
                        ? "%s has access control and %s has none, so clients that don't sign may be refused"
                                .formatted(to, from)
                        : "%s has no access control, so anybody can use there what %s protects"
                                .formatted(to, from));
    }

    /** By the settings, which Apache's brokers tell too. */
    private static boolean isGuarded(AdminClient admin, String address) {
        Map<String, String> settings = admin.cluster().brokerConfig(address);
        return Stream.of("aclEnable", "authenticationEnabled", "authorizationEnabled")
                .anyMatch(key -> Boolean.parseBoolean(settings.get(key)));
    }

    private static Optional<String> ofUsers(AdminClient admin, String from, String to) {
        List<String> names;
        try {
            names =
                    BrokerUsers.ask(admin.users(), from)
                            .notAlikeIn(BrokerUsers.ask(admin.users(), to));
        } catch (MqException e) {
            return Optional.of(
                    "%s refuses the users of %s that it lacks, and they could not be compared: %s"
                            .formatted(to, from, e.getMessage()));
        }
        if (names.isEmpty()) {
            return Optional.empty();
        }
        String some =
                String.join(", ", names.subList(0, Math.min(MAX_NAMES, names.size())))
                        + (names.size() > MAX_NAMES
                                ? " and " + (names.size() - MAX_NAMES) + " more"
                                : "");
        return Optional.of(
                "%s may refuse %s: it lacks these users of %s, or has other rules for them (see copyUser and copyAcl)"
                        .formatted(to, some, from));
    }
}
