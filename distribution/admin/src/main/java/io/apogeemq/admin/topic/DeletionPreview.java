package io.apogeemq.admin.topic;

import io.apogeemq.admin.Existence;
import io.apogeemq.admin.finding.Asked;
import io.apogeemq.admin.operation.LossChecks;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.timer.ListTimersRequestHeader;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * Counts the messages that would go with a topic.
 *
 * <p>Threads: confined to the main thread. Errors: it fails if a master does not tell what is unread.
 */
final class DeletionPreview {
    /** Brokers list a topic's delayed messages, but don't count them. */
    private static final int MOST_DELAYED = 1000;

    private final AdminClient admin;
    private final String topic;
    private final List<String> holders;
    private final Map<String, Long> unread = new TreeMap<>(); // by group
    private final OptionalLong delayed;
    private long messages;

    DeletionPreview(AdminClient admin, List<String> masters, String topic) {
        this.admin = admin;
        this.topic = topic;
        this.holders =
                masters.stream()
                        .filter(it -> admin.cluster().contents(it).topic(topic).isPresent())
                        .toList();
        Map<String, Set<String>> readers = new TreeMap<>(); // by address
        holders.forEach(it -> readers.put(it, admin.topics().groupsOn(it, topic)));
        readers.values().stream()
                .flatMap(Set::stream)
                .filter(it -> !GroupName.isSystem(it))
                .forEach(it -> unread.put(it, 0L));
        readers.forEach(this::count);
        this.delayed = countDelayed();
    }

    /** A group that has not reached a broker has read nothing there. Asking would create it on RocketMQ's. */
    private void count(String address, Set<String> readers) {
        long stored = LossChecks.stored(admin.cluster().contents(address), topic, 0);
        messages += stored;
        unread.replaceAll(
                (group, sum) -> sum + (readers.contains(group) ? lag(address, group) : stored));
    }

    private long lag(String address, String group) {
        return admin.backlog().onBroker(address, group, topic).stream()
                .mapToLong(it -> it.lag().unconsumed())
                .sum();
    }

    /** Empty if a broker does not list them, like RocketMQ's. */
    private OptionalLong countDelayed() {
        var header = new ListTimersRequestHeader(topic, 0, MOST_DELAYED, true);
        long sum = 0;
        for (String address : holders) {
            var list = Asked.of(address, () -> admin.timers().next(address, header)).answer();
            if (list.isEmpty()) {
                return OptionalLong.empty();
            }
            sum += list.get().timers().size();
        }
        return OptionalLong.of(sum);
    }

    Existence existence() {
        return holders.isEmpty() ? Existence.ABSENT : Existence.PRESENT;
    }

    void write(JsonOut json) {
        existence().write(json.strings("brokers", holders).member("dryRun", true));
        delayed.ifPresent(it -> json.member("delayed", it));
        json.member("messages", messages)
                .member("topic", topic)
                .member("unread", this::writeUnread);
    }

    private void writeUnread(JsonOut json) {
        json.beginObject();
        unread.forEach((group, count) -> json.member(group, count.longValue()));
        json.endObject();
    }

    void print(PrintStream out) {
        out.println("Stored messages: " + messages);
        String more = delayed.orElse(0) >= MOST_DELAYED ? " or more" : "";
        out.println(
                "Delayed messages: "
                        + (delayed.isPresent() ? delayed.getAsLong() + more : "unknown"));
        if (!unread.isEmpty()) {
            TextTable.of(unread.entrySet())
                    .column("#Group", 32, Map.Entry::getKey)
                    .column("#Unread", 12, Map.Entry::getValue)
                    .print(out);
        } else if (messages > 0) {
            out.println("No group has offsets in it, so all may be unread");
        }
        out.println("Dry run: nothing was changed");
    }
}
