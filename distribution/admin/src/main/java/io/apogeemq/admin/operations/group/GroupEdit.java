package io.apogeemq.admin.operations.group;

import io.apogeemq.admin.operations.AttributeChanges;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.group.GroupStart;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.remoting.code.ResponseCode;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Changes some settings of a consumer group on one broker, and keeps all others. */
public final class GroupEdit {
    private static final Duration IDENTITY_TIMEOUT = Duration.ofSeconds(5);

    private GroupEdit() {}

    /** RocketMQ's brokers create a group when they are asked for it, so there it reads the whole table if the user may. */
    public static Optional<SubscriptionGroupConfig> present(
            AdminClient admin, String address, String group) {
        if (isOurs(admin, address)) {
            return admin.groups().config(address, group);
        }
        try {
            return Optional.ofNullable(admin.cluster().contents(address).groups().get(group));
        } catch (BrokerRefusedException e) {
            if (e.code() != ResponseCode.NO_PERMISSION) {
                throw e;
            }
            return admin.groups().config(address, group);
        }
    }

    /** Unlike {@link #present}, it never makes one of RocketMQ's brokers create the group. */
    public static boolean exists(AdminClient admin, String address, String group) {
        return isOurs(admin, address)
                ? admin.groups().config(address, group).isPresent()
                : admin.cluster().contents(address).groups().containsKey(group);
    }

    /** Whether a broker is none of RocketMQ. */
    public static boolean isOurs(AdminClient admin, String address) {
        try {
            new Inspections(admin.connections(), IDENTITY_TIMEOUT).identity(address);
            return true;
        } catch (BrokerRefusedException unknownRequest) {
            return false;
        }
    }

    /** What each of these brokers has of a group, by address. */
    public static Map<String, SubscriptionGroupConfig> present(
            AdminClient admin, List<String> addresses, String group) {
        Map<String, SubscriptionGroupConfig> present = new LinkedHashMap<>();
        addresses.forEach(
                address ->
                        present(admin, address, group).ifPresent(it -> present.put(address, it)));
        return present;
    }

    /**
     * What to send to a broker. One that lacks the group gets it as the others have it.
     *
     * @param present by address
     * @param fresh the defaults of a new group
     * @param attributes changes, by name with its sign
     */
    public static SubscriptionGroupConfig request(
            Map<String, SubscriptionGroupConfig> present,
            String address,
            SubscriptionGroupConfig fresh,
            UnaryOperator<SubscriptionGroupConfig.Builder> edit,
            Map<String, String> attributes) {
        if (present.containsKey(address)) {
            return edit.apply(present.get(address).toBuilder()).attributes(attributes).build();
        }
        var ofFirstUse = SubscriptionGroupConfig.named(fresh.groupName());
        SubscriptionGroupConfig model =
                present.values().stream()
                        .max(Comparator.comparing(it -> !it.equals(ofFirstUse)))
                        .orElse(fresh);
        return edit.apply(model.toBuilder())
                .attributes(AttributeChanges.forCopy(model.attributes(), attributes))
                .start(startForCopy(present.values()))
                .build();
    }

    /** The request that gives a group to a broker that lacks it. */
    public static SubscriptionGroupConfig copyOf(SubscriptionGroupConfig group) {
        return group.toBuilder()
                .attributes(AttributeChanges.forCopy(group.attributes(), Map.of()))
                .start(group.start().forCopy())
                .build();
    }

    /** For a broker that lacks a group, from what the others have of it. */
    private static GroupStart startForCopy(Collection<SubscriptionGroupConfig> present) {
        return present.stream()
                .map(SubscriptionGroupConfig::start)
                .reduce(GroupStart::and)
                .map(GroupStart::forCopy)
                .orElse(GroupStart.NONE);
    }

    /**
     * A broker that lacks the group gets it as the others have it, or with the defaults of a first use.
     *
     * @param attributes those to change; an empty value removes one
     */
    public static void apply(
            AdminClient admin,
            Map<String, SubscriptionGroupConfig> present,
            String address,
            String group,
            UnaryOperator<SubscriptionGroupConfig.Builder> edit,
            Map<String, String> attributes) {
        Map<String, String> changes = new TreeMap<>();
        if (present.containsKey(address)) {
            changes.putAll(AttributeChanges.signed(present.get(address).attributes(), attributes));
        } else {
            attributes.forEach(
                    (name, value) -> changes.put((value.isEmpty() ? "-" : "+") + name, value));
        }
        admin.groups()
                .update(
                        address,
                        request(
                                present,
                                address,
                                SubscriptionGroupConfig.named(group),
                                edit,
                                changes));
    }
}
