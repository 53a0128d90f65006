package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.error.ShellQuoting;
import java.util.function.Predicate;

/** A broker that has a topic of a group, and refuses its members because it lacks the group. Immutable. */
public record MissingGroup(BrokerNode broker, String group) {
    /**
     * Which of the groups that a broker lacks it refuses. If it does not tell this user whether it
     * creates them, those with members: they would have been created by now.
     */
    public static Predicate<String> refusedAt(
            AdminClient admin, String address, Predicate<String> hasMembers) {
        return Asked.of(address, () -> admin.cluster().visibleConfig(address))
                .answer()
                .map(it -> it.get("autoCreateSubscriptionGroup"))
                .<Predicate<String>>map(creates -> group -> !Boolean.parseBoolean(creates))
                .orElse(hasMembers);
    }

    public String warning() {
        return "broker '%s' lacks group '%s', so nothing is consumed there; use 'mqadmin updateSubGroup -c %s -g %s'"
                .formatted(
                        broker.brokerName(),
                        group,
                        ShellQuoting.nested(broker.cluster()),
                        ShellQuoting.nested(group));
    }
}
