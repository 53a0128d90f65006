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

    /** For topics, or for groups. */
    record Perms(Perm byDefault, Map<String, Perm> byName) {
        static final Perms NONE = new Perms(Perm.DENY, Map.of());

        private void addRules(ResourceType type, List<Rule> rules) {
            byName.forEach(
                    (name, perm) -> {
                        // An entry replaces the default, so it denies what it does not allow.
                        Set<Action> denied = EnumSet.copyOf(Perm.PUB_SUB.actions());
                        denied.removeAll(perm.actions());
                        Resource resource = Resource.of(type, name);
                        add(rules, PolicyType.CUSTOM, resource, perm.actions(), Decision.ALLOW);
                        add(rules, PolicyType.CUSTOM, resource, denied, Decision.DENY);
                    });
            Set<Action> allowed = EnumSet.of(Action.LIST);
            allowed.addAll(byDefault.actions());
            add(rules, PolicyType.DEFAULT, Resource.all(type), allowed, Decision.ALLOW);
        }
    }

    Account withoutWhiteAddresses() {
        return new Account(name, secret, AddressSet.NONE, isAdmin, topics, groups);
    }

    User toUser() {
        List<Rule> rules = new ArrayList<>();
        if (!isAdmin) {
            topics.addRules(ResourceType.TOPIC, rules);
            groups.addRules(ResourceType.GROUP, rules);
            // RocketMQ 4 shows lists and statistics to every account.
            Set<Action> looking = Set.of(Action.GET, Action.LIST);
            add(
                    rules,
                    PolicyType.DEFAULT,
                    Resource.all(ResourceType.CLUSTER),
                    looking,
                    Decision.ALLOW);
        }
        return new User(
                name,
                List.of(secret),
                isAdmin ? UserType.SUPER : UserType.NORMAL,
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
