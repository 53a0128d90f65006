package io.apogeemq.admin.operations.salvage;

import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** What became of the messages of one loss. Threads: confined to the main thread. */
public final class Counts implements JsonBody {
    private final BrokerNode member;

    /** By topic. They add up over attempts; the other counts are those of the last one. */
    final SortedMap<String, Long> copied = new TreeMap<>();

    final SortedMap<String, Long> ofDeletedTopics = new TreeMap<>();
    final SortedSet<String> createdTopics = new TreeSet<>();
    long readable; // at a master, or to be copied in a dry run
    long openTransactions;

    Counts(BrokerNode member) {
        this.member = member;
    }

    private long known() {
        return Math.max(0, readable - sum(copied));
    }

    String text(boolean isDryRun) {
        var text = new StringBuilder(member.brokerName() + " at " + member.address() + ": ");
        text.append(sum(copied)).append(isDryRun ? " messages to copy" : " messages copied");
        text.append(byTopic(copied)).append(", ").append(known()).append(" already on the master");
        if (!createdTopics.isEmpty()) {
            text.append(isDryRun ? "\n  topics to create: " : "\n  topics created: ");
            text.append(String.join(", ", createdTopics));
        }
        if (openTransactions > 0 || !ofDeletedTopics.isEmpty()) {
            text.append("\n  not copied, and kept in truncated/: ").append(openTransactions);
            text.append(" open transactions, ").append(sum(ofDeletedTopics));
            text.append(" messages of deleted topics").append(byTopic(ofDeletedTopics));
        }
        return text.toString();
    }

    private static long sum(Map<String, Long> counts) {
        return counts.values().stream().mapToLong(it -> it).sum();
    }

    private static String byTopic(Map<String, Long> counts) {
        return counts.isEmpty()
                ? ""
                : counts.entrySet().stream()
                        .map(String::valueOf)
                        .collect(Collectors.joining(", ", " (", ")"));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("brokerName", member.brokerName())
                .member("member", member.address());
        out.member("copied", sum(copied)).member("alreadyOnMaster", known());
        out.member("openTransactions", openTransactions)
                .member("ofDeletedTopics", sum(ofDeletedTopics));
        out.strings("createdTopics", createdTopics).name("copiedByTopic").beginObject();
        copied.forEach((topic, count) -> out.member(topic, (long) count));
        out.endObject().endObject();
    }
}
