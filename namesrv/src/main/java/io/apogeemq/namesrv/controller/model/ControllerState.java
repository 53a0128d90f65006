package io.apogeemq.namesrv.controller.model;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.controller.StoredPlan;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** All broker groups by name, and the plan of the nodes. */
public final class ControllerState implements JsonBody {
    /** A controller without groups. */
    public static final ControllerState EMPTY = new ControllerState(Map.of(), StoredPlan.NONE);

    private final Map<String, BrokerGroup> groups;
    private final StoredPlan plan;

    private ControllerState(Map<String, BrokerGroup> groups, StoredPlan plan) {
        this.plan = plan;
        this.groups = Collections.unmodifiableMap(groups);
    }

    /** Decides a command. Equal states and commands give equal decisions, on every member. */
    public Decision apply(Command command) {
        return command.decide(this);
    }

    public Map<String, BrokerGroup> groups() {
        return groups;
    }

    public Optional<BrokerGroup> group(String brokerName) {
        return Optional.ofNullable(groups.get(brokerName));
    }

    public boolean hasMember(String brokerName, long id) {
        return group(brokerName).filter(it -> it.members().containsKey(id)).isPresent();
    }

    public StoredPlan plan() {
        return plan;
    }

    ControllerState with(StoredPlan next) {
        return new ControllerState(new HashMap<>(groups), next);
    }

    ControllerState with(BrokerGroup group) {
        if (group.equals(groups.get(group.name()))) {
            return this;
        }
        Map<String, BrokerGroup> changed = new HashMap<>(groups);
        changed.put(group.name(), group);
        return new ControllerState(changed, plan);
    }

    ControllerState without(String brokerName) {
        Map<String, BrokerGroup> changed = new HashMap<>(groups);
        changed.remove(brokerName);
        return new ControllerState(changed, plan);
    }

    public static ControllerState read(JsonObject in) {
        Map<String, BrokerGroup> groups = new HashMap<>();
        for (BrokerGroup group : in.arrayOrEmpty("groups").toObjects(BrokerGroup::read)) {
            groups.put(group.name(), group);
        }
        return new ControllerState(
                groups, in.optional("plan", it -> it.as(StoredPlan.class)).orElse(StoredPlan.NONE));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject().objects("groups", new TreeMap<>(groups).values());
        if (!plan.equals(StoredPlan.NONE)) {
            out.member("plan", plan);
        }
        out.endObject();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ControllerState state
                && groups.equals(state.groups)
                && plan.equals(state.plan);
    }

    @Override
    public int hashCode() {
        return groups.hashCode();
    }

    @Override
    public String toString() {
        return groups.toString();
    }
}
