package io.apogeemq.broker.access;

import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.Decision;
import io.apogeemq.common.access.PolicyType;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.ResourceType;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.common.access.UserType;
import io.apogeemq.common.topic.TopicName;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** An account of RocketMQ 4's ACL file, and what it means in rules. */
record Account(
        String name,
        Secret secret,
        AddressSet whiteAddresses,
        boolean isAdmin,
        Perms topics,
        Perms groups) {

    private static final Set<Action> ADMINISTRATION =
            Set.of(Action.CREATE, Action.UPDATE, Action.DELETE);

    /** RocketMQ 4 lets every account send traces, whatever its entries say. */
    private static final Rule TRACING =
            new Rule(
                    PolicyType.DEFAULT,
                    Resource.of(ResourceType.TOPIC, TopicName.TRACE),
                    Set.of(Action.PUB),
                    AddressSet.NONE,
                    Decision.ALLOW);

    /** For topics, or for groups. */
    record Perms(Perm byDefault, Map<String, Perm> byName) {
        static final Perms NONE = new Perms(Perm.DENY, Map.of());

        private void addRules(ResourceType type, boolean isAdmin, List<Rule> rules) {
            byName.forEach(
                    (name, perm) -> {
                        if (!Perm.isPattern(name)) {
                            addEntry(Resource.of(type, name), perm, rules);
                        }
                    });
            Set<Action> allowed = EnumSet.of(Action.LIST);
            allowed.addAll(byDefault.actions());
            allowed.addAll(isAdmin ? ADMINISTRATION : Set.of());
            add(rules, PolicyType.DEFAULT, Resource.all(type), allowed, Decision.ALLOW);
        }

        /** An entry replaces the default, so it denies what it does not allow. */
        private static void addEntry(Resource resource, Perm perm, List<Rule> rules) {
            Set<Action> denied = EnumSet.copyOf(Perm.PUB_SUB.actions());
            denied.removeAll(perm.actions());
            if (resource.equals(TRACING.resource())) {
                denied.remove(Action.PUB);
            }
            add(rules, PolicyType.CUSTOM, resource, perm.actions(), Decision.ALLOW);
            add(rules, PolicyType.CUSTOM, resource, denied, Decision.DENY);
        }
    }

    /** As in RocketMQ 4, an admin with entries sends and consumes like any other account. */
    boolean isSuper() {
        return isAdmin && topics.byName().isEmpty() && groups.byName().isEmpty();
    }

    /** An estimate of the heap that this account takes together with its user. */
    long heapBytes() {
        long bytes =
                1536
                        + 2L * (name.length() + secret.reveal().length())
                        + 256L * whiteAddresses.patterns().size();
        for (Perms perms : List.of(topics, groups)) {
            for (String entry : perms.byName().keySet()) {
                bytes += 256 + entry.length();
            }
        }
        return bytes;
    }

    Account withoutWhiteAddresses() {
        return new Account(name, secret, AddressSet.NONE, isAdmin, topics, groups);
    }

    User toUser() {
        List<Rule> rules = new ArrayList<>();
        if (!isSuper()) {
            topics.addRules(ResourceType.TOPIC, isAdmin, rules);
            groups.addRules(ResourceType.GROUP, isAdmin, rules);
            rules.add(TRACING);
            // RocketMQ 4 shows lists and statistics to every account.
            Set<Action> onCluster = EnumSet.of(Action.GET, Action.LIST);
            onCluster.addAll(isAdmin ? ADMINISTRATION : Set.of());
            add(
                    rules,
                    PolicyType.DEFAULT,
                    Resource.all(ResourceType.CLUSTER),
                    onCluster,
                    Decision.ALLOW);
        }
        return new User(
                name,
                List.of(secret),
                isSuper() ? UserType.SUPER : UserType.NORMAL,
                true,
                rules,
                whiteAddresses);
    }

    private static void add(
            List<Rule> rules,
            PolicyType policy,
            Resource resource,
            Set<Action> actions,
            Decision decision) {
        if (!actions.isEmpty()) {
            rules.add(new Rule(policy, resource, actions, AddressSet.NONE, decision));
        }
    }
}
