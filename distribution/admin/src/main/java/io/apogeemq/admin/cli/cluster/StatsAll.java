package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cluster.contents.TopicReaders;
import io.apogeemq.admin.cluster.contents.VisibleNames;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.admin.BrokerStatsData;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedSet;

/**
 * Shows the traffic of all topics and their consumer groups. Columns: administration spec, "Exact
 * outputs".
 *
 * <p>Threads: confined to the main thread.
 */
public final class StatsAll {
    private StatsAll() {}

    public static Command command() {
        return Command.named("statsAll", Subject.CLUSTER)
                .readsOnly()
                .purpose("show traffic and backlog of all topics and groups")
                .flag("a", "activeTopic", "only topics with traffic in the last 24 hours")
                .value("t", "topic", "only this topic")
                .examples("", "-a", "-t orders")
                .runs(MissingSets.warning(StatsAll::run));
    }

    private static void run(Invocation call) {
        Optional<String> wanted = call.arguments().text("topic");
        List<Row> rows = new ArrayList<>();
        SortedSet<String> topics =
                VisibleNames.topics(
                        call.admin(),
                        call.fanout(),
                        wanted.isEmpty() && VisibleNames.areLimited(call.admin()));
        var readers =
                new TopicReaders(
                        call.admin(), call.fanout(), wanted.isPresent() ? 1 : topics.size());
        for (String topic : topics) {
            if (wanted.map(topic::equals)
                    .orElse(!TopicName.isRetry(topic) && !TopicName.isDeadLetter(topic))) {
                try {
                    rows.addAll(rows(call.admin(), readers, topic));
                } catch (MqException e) {
                    call.warn("topic '" + topic + "' skipped: " + e.getMessage());
                }
            }
        }
        if (call.arguments().has("activeTopic")) {
            rows.removeIf(row -> row.inDay == 0 && row.outDay == 0);
        }
        call.answerMembers(json -> json.objects("topics", rows), out -> print(out, rows));
    }

    private static void print(PrintStream out, List<Row> rows) {
        TextTable.of(rows)
                .column("#Topic", 64, Row::topic)
                .column("#Consumer Group", 64, Row::group)
                .column("#Accumulation", 13, Row::behind)
                .column("#InTPS", 10, it -> String.format(Locale.ROOT, "%.2f", it.inTps))
                .column(
                        "#OutTPS",
                        10,
                        it ->
                                it.group.isEmpty()
                                        ? ""
                                        : String.format(Locale.ROOT, "%.2f", it.outTps))
                .column("#InMsg24Hour", 14, Row::inDay)
                .column("#OutMsg24Hour", 14, it -> it.group.isEmpty() ? "NO_CONSUMER" : it.outDay)
                .print(out);
    }

    /** One row per group of the topic, or a single row without a group. */
    private static List<Row> rows(AdminClient admin, TopicReaders readers, String topic) {
        List<String> addresses = admin.topics().addresses(topic, Optional.empty());
        Traffic in = Traffic.of(admin, addresses, "TOPIC_PUT_NUMS", topic);
        SortedSet<String> groups = readers.groups(topic);
        if (groups.isEmpty()) {
            return List.of(new Row(topic, "", 0, in.tps, 0, in.day, 0));
        }
        List<Row> rows = new ArrayList<>();
        for (String group : groups) {
            Traffic out = Traffic.of(admin, addresses, "GROUP_GET_NUMS", topic + "@" + group);
            long behind = readers.behind(group, topic, addresses);
            rows.add(new Row(topic, group, behind, in.tps, out.tps, in.day, out.day));
        }
        return rows;
    }

    /** A statistic summed over all brokers: messages per second, and in 24 hours. */
    private record Traffic(double tps, long day) {
        static Traffic of(AdminClient admin, List<String> addresses, String name, String key) {
            double tps = 0;
            long day = 0;
            for (String address : addresses) {
                Optional<BrokerStatsData> part = admin.cluster().stats(address, name, key);
                if (part.isPresent()) {
                    tps += part.get().statsMinute().tps();
                    day += part.get().statsDay().sum();
                }
            }
            return new Traffic(tps, day);
        }
    }

    private record Row(
            String topic,
            @Wire.Sparse String group, // empty: no consumers
            @Wire.Name("accumulation") long behind,
            double inTps,
            double outTps,
            @Wire.Name("inMessages24Hours") long inDay,
            @Wire.Name("outMessages24Hours") long outDay)
            implements BoundBody {}
}
