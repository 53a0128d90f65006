package io.apogeemq.common.access;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingInt;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The rules of one policy in the order of their rank. Those for a whole name are found by that name. */
final class RuleIndex {
    /** Custom before default, the more specific resource first, and Deny before Allow. */
    static final Comparator<Rule> PRECEDENCE =
            comparing(Rule::policy)
                    .thenComparing(comparingInt((Rule rule) -> rule.resource().rank()).reversed())
                    .thenComparing(Rule::decision);

    private final Map<String, List<Verdict>> byName = new HashMap<>();
    private final List<Verdict> byPrefix = new ArrayList<>();

    RuleIndex(List<Rule> rules, PolicyType policy) {
        for (Rule rule :
                rules.stream().filter(it -> it.policy() == policy).sorted(PRECEDENCE).toList()) {
            Resource resource = rule.resource();
            List<Verdict> list =
                    resource.isPrefix()
                            ? byPrefix
                            : byName.computeIfAbsent(resource.name(), name -> new ArrayList<>(1));
            list.add(Verdict.by(rule));
        }
    }

    /** Hot: one lookup and a walk over the prefixes, without allocation. */
    Verdict decide(Action action, ResourceType type, String name, IpAddress from) {
        Verdict exact = first(byName.getOrDefault(name, List.of()), action, type, name, from);
        return exact.rule().isPresent() ? exact : first(byPrefix, action, type, name, from);
    }

    private static Verdict first(
            List<Verdict> ranked, Action action, ResourceType type, String name, IpAddress from) {
        for (int i = 0; i < ranked.size(); i++) {
            Verdict verdict = ranked.get(i);
            if (verdict.rule().orElseThrow().matches(action, type, name, from)) {
                return verdict;
            }
        }
        return Verdict.NO_RULE;
    }
}
