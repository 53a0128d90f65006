package io.apogeemq.admin.diagnosis.finding;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.Registry;
import io.apogeemq.admin.cluster.Unknown;
import io.apogeemq.client.admin.BrokerNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Collects what the checks of one run find, and what they can't check. Threads: one at a time. */
public final class Findings implements Asked.Gaps<Kind> {
    /** One cause can affect thousands of groups. A check adds its worst findings first. */
    public static final int MAX_PER_KIND = 20;

    static final Comparator<Finding> ORDER =
            Comparator.comparing(Finding::severity).reversed().thenComparing(Finding::kind);

    private final List<Finding> found = new ArrayList<>();
    private final List<Finding> remarks = new ArrayList<>();
    private final Map<Unknown, Map<Kind, SortedSet<String>>> gaps = new EnumMap<>(Unknown.class);
    private boolean isOfNodes;

    public void add(Finding.Builder finding) {
        found.add(finding.build());
    }

    /** See {@link Diagnosis#remarks}. */
    public void remark(Finding.Builder remark) {
        remarks.add(remark.build());
    }

    public long count(Kind kind) {
        return found.stream().filter(it -> it.kind() == kind).count();
    }

    /** Marks the sums in the findings of these kinds as lacking some replica sets, if there are any. */
    public void markPartial(List<String> sets, Set<Kind> kinds) {
        if (!sets.isEmpty()) {
            found.replaceAll(
                    it ->
                            kinds.contains(it.kind())
                                    ? it.with(Finding.UNCOUNTED, new Fact.Names(sets))
                                    : it);
        }
    }

    /** Takes back findings that another one explains. */
    public void remove(Predicate<Finding> isExplained) {
        found.removeIf(isExplained);
    }

    /** Takes back the checks that lack an answer, where a finding says why the server has given none. */
    public void removeUnchecked(Predicate<String> isExplained) {
        excuse(Unknown.NO_ANSWER, isExplained);
    }

    /** Takes back the checks for which the user lacks a right. */
    public void removeDenied() {
        excuse(Unknown.NOT_ALLOWED, any -> true);
    }

    /** Takes back all checks that were not made on these servers, whatever the reason. */
    public void excuse(Predicate<String> servers) {
        gaps.keySet().forEach(reason -> excuse(reason, servers));
    }

    private void excuse(Unknown reason, Predicate<String> isExcused) {
        Map<Kind, SortedSet<String>> byKind = gaps.getOrDefault(reason, new HashMap<>());
        byKind.values().forEach(servers -> servers.removeIf(isExcused));
        byKind.values().removeIf(Set::isEmpty);
    }

    /** Gives all findings the sentences for nodes, which have no separate programs or addresses to set. */
    public void speakOfNodes() {
        isOfNodes = true;
    }

    /** Whether one of these was found in the replica set of a server, or on a server that all sets share. */
    public boolean hasAny(Set<Kind> kinds, About server) {
        return found.stream()
                .filter(it -> kinds.contains(it.kind()))
                .map(it -> it.about().brokerName())
                .anyMatch(name -> name.isEmpty() || name.equals(server.brokerName()));
    }

    @Override
    public void unchecked(Kind kind, Unknown reason, String server) {
        gaps.computeIfAbsent(reason, it -> new EnumMap<>(Kind.class))
                .computeIfAbsent(kind, it -> new TreeSet<>())
                .add(server);
    }

    /** Ends the run. The commands of the remedies will name these NameServers. */
    public Diagnosis diagnosis(String nameServers) {
        found.sort(ORDER);
        Map<Kind, Integer> counts = new EnumMap<>(Kind.class);
        List<Finding> shown = new ArrayList<>();
        for (Finding finding : found) {
            if (counts.merge(finding.kind(), 1, Integer::sum) <= MAX_PER_KIND) {
                shown.add((isOfNodes ? finding.ofNodes() : finding).withOption("-n", nameServers));
            }
        }
        return new Diagnosis(shown, found.size() - shown.size(), unchecked(), remarks);
    }

    /** Checks that failed on the same servers for the same reason share an entry. */
    private List<Unchecked> unchecked() {
        List<Unchecked> all = new ArrayList<>();
        gaps.forEach(
                (reason, serversByKind) -> {
                    Map<List<String>, List<Kind>> kinds = new LinkedHashMap<>();
                    serversByKind.forEach(
                            (kind, servers) ->
                                    kinds.computeIfAbsent(
                                                    List.copyOf(servers), it -> new ArrayList<>())
                                            .add(kind));
                    kinds.forEach((servers, same) -> all.add(new Unchecked(same, reason, servers)));
                });
        return all;
    }

    /** Adds a finding for each NameServer that did not answer. */
    public void addUnreachable(Registry registry) {
        Severity severity = registry.reachable().isEmpty() ? Severity.CRITICAL : Severity.WARNING;
        for (Asked<List<BrokerNode>> asked : registry.answers()) {
            if (asked.isDenied()) {
                asked.neededFor(Kind.NAMESERVER_UNREACHABLE, this);
            } else if (asked.answer().isEmpty()) {
                add(
                        Finding.of(
                                        Kind.NAMESERVER_UNREACHABLE,
                                        severity,
                                        About.server(asked.server()))
                                .variant(asked.problem().contains("' expired at ") ? "expired" : "")
                                .text("problem", asked.problem()));
            }
        }
    }
}
