package io.apogeemq.common.access;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingInt;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The rules of one policy in the order of their rank. Those for a whole name are found by that name. */
final class RuleIndex {
    /** Custom before default, the more specific resource first, and Deny before Allow. */
    static final Comparator<Rule> PRECEDENCE =
            comparing(Rule::policy)
                    .thenComparing(comparingInt((Rule rule) -> rule.resource().rank()).reversed())
                    .thenComparing(Rule::decision);

    /** A hash table with linear probing: a map of lists would take more memory than the rules. */
    private final Rule[] byName;

    private final List<Rule> byPrefix = new ArrayList<>();

    RuleIndex(List<Rule> rules, PolicyType policy) {
        List<Rule> ranked =
                rules.stream().filter(it -> it.policy() == policy).sorted(PRECEDENCE).toList();
        byName = new Rule[4 * Integer.highestOneBit(Math.max(1, ranked.size()))];
        for (Rule rule : ranked) {
            if (rule.resource().isPrefix()) {
                byPrefix.add(rule);
            } else {
                int slot = slotOf(rule.resource().name());
                while (byName[slot] != null) { // so the rules of one name stay in their order
                    slot = next(slot);
                }
                byName[slot] = rule;
            }
        }
    }

    /** Hot: one lookup and a walk over the prefixes, without allocation. */
    Rule decidingOrNull(Action action, ResourceType type, String name, IpAddress from) {
        for (int slot = slotOf(name); byName[slot] != null; slot = next(slot)) {
            if (byName[slot].matches(action, type, name, from)) {
                return byName[slot];
            }
        }
        for (int i = 0; i < byPrefix.size(); i++) {
            if (byPrefix.get(i).matches(action, type, name, from)) {
                return byPrefix.get(i);
            }
        }
        return null;
    }

    /** Multiplies, because numbered names have consecutive hash codes. */
    private int slotOf(String name) {
        return (name.hashCode() * 0x9E3779B9) >>> Integer.numberOfLeadingZeros(byName.length - 1);
    }

    private int next(int slot) {
        return (slot + 1) & (byName.length - 1);
    }
}
