package io.apogeemq.remoting.protocol.user;

import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.Decision;
import io.apogeemq.common.access.PolicyType;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonBody;
import java.util.ArrayList;
import java.util.List;

/**
 * The rules of one user, in requests and replies.
 *
 * @param subject like {@code User:alice}
 */
public record AclInfo(@Wire.Default String subject, List<Policy> policies) implements BoundBody {
    private static final String USER = "User:";

    /** @param policyType Custom or Default; empty: Custom */
    public record Policy(@Wire.Sparse String policyType, List<Entry> entries) implements BoundBody {
        public Policy {
            entries = List.copyOf(entries);
        }

        private JsonBody inFull() {
            return out ->
                    out.beginObject()
                            .objects("entries", entries.stream().map(Entry::inFull).toList())
                            .member("policyType", policyType)
                            .endObject();
        }
    }

    /** A {@link Rule} in words. */
    public record Entry(
            String resource,
            List<String> actions,
            @Wire.Sparse List<String> sourceIps,
            String decision)
            implements BoundBody {
        public Entry {
            actions = List.copyOf(actions);
            sourceIps = List.copyOf(sourceIps);
        }

        private static Entry of(Rule rule) {
            return new Entry(
                    rule.resource().toString(),
                    Action.words(rule.actions()),
                    rule.sources().patterns(),
                    rule.decision().toString());
        }

        private JsonBody inFull() {
            return out ->
                    out.beginObject()
                            .strings("actions", actions)
                            .member("decision", decision)
                            .member("resource", resource)
                            .strings("sourceIps", sourceIps)
                            .endObject();
        }

        private Rule toRule(PolicyType policy) {
            return new Rule(
                    policy,
                    Resource.parse(resource),
                    Action.parseAll(actions),
                    AddressSet.of(sourceIps),
                    Decision.parse(decision));
        }
    }

    public AclInfo {
        policies = List.copyOf(policies);
    }

    public static AclInfo of(String username, List<Rule> rules) {
        List<Policy> policies = new ArrayList<>();
        for (PolicyType type : PolicyType.values()) {
            List<Entry> entries =
                    rules.stream().filter(rule -> rule.policy() == type).map(Entry::of).toList();
            if (!entries.isEmpty()) {
                policies.add(new Policy(type.toString(), entries));
            }
        }
        return new AclInfo(subjectOf(username), policies);
    }

    public static String subjectOf(String username) {
        return USER + username;
    }

    /** @throws MqException (caller) if the subject is no user */
    public static String usernameOf(String subject) {
        if (!subject.regionMatches(true, 0, USER, 0, USER.length())) {
            throw new MqException(ErrorCategory.CALLER, "write the subject like User:alice");
        }
        return subject.substring(USER.length()).strip();
    }

    /**
     * The form for answers: Apache's dashboard fails on a rule without {@code sourceIps}. Stored users omit
     * an empty list, because their size is limited.
     */
    public JsonBody inFull() {
        return out ->
                out.beginObject()
                        .objects("policies", policies.stream().map(Policy::inFull).toList())
                        .member("subject", subject)
                        .endObject();
    }

    public String username() {
        return usernameOf(subject);
    }

    /** @throws MqException (caller) if an entry is invalid */
    public List<Rule> rules() {
        List<Rule> rules = new ArrayList<>();
        for (Policy policy : policies) {
            PolicyType type =
                    policy.policyType.isEmpty()
                            ? PolicyType.CUSTOM
                            : PolicyType.parse(policy.policyType);
            policy.entries.forEach(entry -> rules.add(entry.toRule(type)));
        }
        return List.copyOf(rules);
    }
}
