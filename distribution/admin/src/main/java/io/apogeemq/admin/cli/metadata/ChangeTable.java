package io.apogeemq.admin.cli.metadata;

import io.apogeemq.admin.operations.metadata.ImportPlan.Change;
import io.apogeemq.admin.output.TextTable;
import java.io.PrintStream;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Prints changes with one line for each setting, topic, group or user, and their total. */
final class ChangeTable {
    private static final String RULE = "rule";

    private ChangeTable() {}

    /** The rows of the table: a change counts once, however many brokers and rules it has. */
    static int count(Collection<Change> changes) {
        return grouped(changes, it -> List.of(kindOf(it), it.name())).size();
    }

    /** @param brokers those that the command has asked */
    static void print(PrintStream out, Collection<Change> changes, List<String> brokers) {
        if (changes.isEmpty()) {
            return;
        }
        List<Change> rows =
                grouped(changes, it -> List.of(kindOf(it), it.name())).values().stream()
                        .map(it -> row(it, brokers))
                        .toList();
        TextTable.of(rows)
                .column("#Broker", 22, Change::broker)
                .column("#Action", 8, Change::action)
                .column("#Kind", 6, Change::kind)
                .column("#Name", 32, Change::name)
                .column("#Details", 8, Change::details)
                .print(out);
        out.println(
                grouped(rows, Change::kind).values().stream()
                        .map(it -> it.size() + " " + it.get(0).kind() + (it.size() == 1 ? "" : "s"))
                        .collect(Collectors.joining(", ", "total: ", "")));
    }

    private static Change row(List<Change> ofObject, List<String> all) {
        Change first = ofObject.get(0);
        List<String> brokers = brokersOf(ofObject);
        boolean isNew =
                ofObject.stream()
                        .anyMatch(it -> it.action().equals("create") && !it.kind().equals(RULE));
        String details =
                grouped(ofObject, Change::details).values().stream()
                        .filter(it -> !it.get(0).details().isEmpty())
                        .map(it -> detail(it, brokers))
                        .collect(Collectors.joining("; "));
        return new Change(
                all.size() > 1 && brokers.containsAll(all) ? "all" : String.join(",", brokers),
                isNew ? "create" : "update",
                kindOf(first),
                first.name(),
                details);
    }

    /** Says where it applies, unless that is on all brokers of its row. That of a setting names its set already. */
    private static String detail(List<Change> alike, List<String> ofRow) {
        Change first = alike.get(0);
        List<String> brokers = brokersOf(alike);
        return brokers.size() == ofRow.size() || first.kind().equals("setting")
                ? first.details()
                : first.details() + " on " + String.join(",", brokers);
    }

    private static String kindOf(Change change) {
        return change.kind().equals(RULE) ? "user" : change.kind();
    }

    private static List<String> brokersOf(List<Change> changes) {
        return changes.stream().map(Change::broker).distinct().toList();
    }

    private static <K> Map<K, List<Change>> grouped(
            Collection<Change> changes, Function<Change, K> key) {
        return changes.stream()
                .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
    }
}
