package io.apogeemq.common.access;

import static java.util.Objects.requireNonNull;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Allows or denies a user some actions on a resource: an entry of RocketMQ's ACL.
 *
 * @param sources the rule applies only to these addresses; empty: to all
 */
public record Rule(
        PolicyType policy,
        Resource resource,
        Set<Action> actions,
        AddressSet sources,
        Decision decision) {

    /** Rules share their sets of actions, of which there are at most 127. */
    private static final Map<Set<Action>, Set<Action>> SHARED = new ConcurrentHashMap<>();

    public Rule {
        requireNonNull(policy, "policy");
        requireNonNull(resource, "resource");
        requireNonNull(sources, "sources");
        requireNonNull(decision, "decision");
        if (actions.isEmpty()) {
            throw Words.invalid("the rule for " + resource + " names no action");
        }
        actions = SHARED.computeIfAbsent(EnumSet.copyOf(actions), Collections::unmodifiableSet);
    }

    /** A custom rule that allows actions from everywhere. */
    public static Rule allow(Resource resource, Action... actions) {
        return new Rule(
                PolicyType.CUSTOM, resource, Set.of(actions), AddressSet.NONE, Decision.ALLOW);
    }

    /** A custom rule that denies actions from everywhere. */
    public static Rule deny(Resource resource, Action... actions) {
        return new Rule(
                PolicyType.CUSTOM, resource, Set.of(actions), AddressSet.NONE, Decision.DENY);
    }

    /** Whether the rule says something about this request. */
    public boolean matches(Action action, ResourceType type, String name, IpAddress from) {
        return actions.contains(action)
                && resource.covers(type, name)
                && (sources.isEmpty() || sources.contains(from));
    }

    /** Like {@code Allow Pub,Sub on Topic:orders-* from 10.0.0.0/8}. */
    @Override
    public String toString() {
        return decision
                + " "
                + String.join(",", Action.words(actions))
                + " on "
                + resource
                + (sources.isEmpty() ? "" : " from " + sources)
                + (policy == PolicyType.DEFAULT ? " (default policy)" : "");
    }
}
