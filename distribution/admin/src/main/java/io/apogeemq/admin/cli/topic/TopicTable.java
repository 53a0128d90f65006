package io.apogeemq.admin.cli.topic;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.contents.SystemTopics;
import io.apogeemq.admin.cluster.contents.TopicReaders;
import io.apogeemq.admin.cluster.contents.TopicRetentions;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.topic.TopicSummary;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Function;

/** The table of {@code topicList --long}. It takes a few requests to each broker, however many topics there are. */
final class TopicTable {
    private static final String UNKNOWN = "?";
    private static final int NAMED_GROUPS = 3;

    private TopicTable() {}

    /** A topic on one replica set. */
    private record Part(TopicSummary summary, Optional<Duration> retention) {}

    private record Bytes(long stored, double perSecond) {}

    static void print(Invocation call) {
        List<BrokerNode> brokers = call.admin().cluster().brokers();
        var system = new SystemTopics(brokers);
        Map<String, String> addressBySet = new TreeMap<>();
        brokers.forEach(it -> addressBySet.putIfAbsent(it.brokerName(), it.address()));
        AdminClient admin = call.admin();
        List<String> addresses = List.copyOf(addressBySet.values());

        SortedMap<String, List<Part>> topics = new TreeMap<>();
        List<String> problems = new ArrayList<>();
        for (Asked<List<Part>> set :
                Asked.each(call.fanout(), addresses, it -> partsAt(admin, it, system))) {
            if (set.answer().isEmpty()) {
                problems.add("the topics of '" + set.server() + "' are missing: " + set.problem());
            }
            for (Part part : set.answer().orElse(List.of())) {
                topics.computeIfAbsent(part.summary.topic(), any -> new ArrayList<>()).add(part);
            }
        }
        if (problems.isEmpty()) {
            var readers = new TopicReaders(admin, call.fanout(), topics.size());
            print(call, topics, it -> Asked.of(it, () -> readers.groups(it)).answer());
            return;
        }
        if (!topics.isEmpty()) {
            print(
                    call,
                    topics,
                    it -> Optional.empty()); // each question could wait for the missing broker
        }
        throw new CommandFailed(String.join("; ", problems));
    }

    private static List<Part> partsAt(AdminClient admin, String address, SystemTopics system) {
        BrokerContents broker = admin.cluster().contents(address);
        var retentions = TopicRetentions.ask(admin, address);
        return broker.topicSummaries().stream()
                .filter(it -> !system.contains(it.topic()))
                .filter(it -> !TopicName.isRetry(it.topic()) && !TopicName.isDeadLetter(it.topic()))
                .map(it -> new Part(it, retentions.of(it.topic())))
                .toList();
    }

    private static void print(
            Invocation call,
            SortedMap<String, List<Part>> topics,
            Function<String, Optional<SortedSet<String>>> groups) {
        List<Row> rows = new ArrayList<>();
        topics.forEach((name, parts) -> rows.add(Row.of(parts, groups.apply(name))));
        call.answerMembers(json -> json.objects("topics", rows), out -> print(out, rows));
    }

    private static void print(PrintStream out, List<Row> rows) {
        TextTable.of(rows)
                .column("#Topic", 0, Row::topic)
                .column("#Type", 0, it -> it.type.isEmpty() ? "-" : it.type)
                .column("#Queues", 0, Row::queues)
                .column("#Messages", 0, it -> it.isCounted ? it.messages : UNKNOWN)
                .column(
                        "#InTPS",
                        0,
                        it -> it.isCounted ? String.format(Locale.ROOT, "%.2f", it.inTps) : UNKNOWN)
                .column("#Retention", 0, it -> it.retention.map(Retention::text).orElse(UNKNOWN))
                .column("#Groups", 0, it -> it.groups.map(TopicTable::names).orElse(UNKNOWN))
                .column("#Bytes", 0, it -> it.bytes.map(sum -> "~" + sum.stored).orElse(UNKNOWN))
                .column(
                        "#InBytes/s",
                        0,
                        it ->
                                it.bytes
                                        .map(sum -> Long.toString(Math.round(sum.perSecond)))
                                        .orElse(UNKNOWN))
                .print(out);
    }

    private static String names(SortedSet<String> groups) {
        String first = String.join(",", groups.stream().limit(NAMED_GROUPS).toList());
        int more = groups.size() - NAMED_GROUPS;
        return groups.isEmpty() ? "-" : first + (more > 0 ? ",+" + more : "");
    }

    /**
     * @param isCounted false if one of RocketMQ's brokers has the topic, which list no messages and rates
     * @param retention the shortest of its replica sets
     */
    private record Row(
            String topic,
            String type,
            int queues,
            boolean isCounted,
            long messages,
            double inTps,
            Optional<Duration> retention,
            Optional<SortedSet<String>> groups,
            Optional<Bytes> bytes)
            implements JsonBody {

        static Row of(List<Part> all, Optional<SortedSet<String>> groups) {
            // A topic that is being moved has the same messages in closed queues.
            List<Part> open = all.stream().filter(it -> it.summary.perm() != 0).toList();
            List<Part> parts = open.isEmpty() ? all : open;
            List<TopicSummary> sets = parts.stream().map(Part::summary).toList();
            boolean isCounted =
                    sets.stream().noneMatch(it -> it.messages() == TopicSummary.UNKNOWN);
            return new Row(
                    sets.get(0).topic(),
                    sets.get(0).messageType(),
                    sets.stream().mapToInt(it -> Math.max(it.readQueues(), it.writeQueues())).sum(),
                    isCounted,
                    sets.stream().mapToLong(TopicSummary::messages).sum(),
                    sets.stream().mapToDouble(TopicSummary::putTps).sum(),
                    parts.stream()
                            .flatMap(it -> it.retention.stream())
                            .min(Comparator.naturalOrder()),
                    groups,
                    Optional.of(
                                    new Bytes(
                                            sets.stream().mapToLong(TopicSummary::bytes).sum(),
                                            sets.stream()
                                                    .mapToDouble(TopicSummary::putBytesPerSecond)
                                                    .sum()))
                            .filter(any -> isCounted));
        }

        @Override
        public void write(JsonOut json) {
            json.beginObject()
                    .member("topic", topic)
                    .memberUnlessEmpty("type", type)
                    .member("queues", queues);
            if (isCounted) {
                json.member("messages", messages).member("inTps", inTps);
            }
            bytes.ifPresent(
                    it -> json.member("bytes", it.stored).member("inBytesPerSecond", it.perSecond));
            retention.ifPresent(it -> json.member("retentionSeconds", it.toSeconds()));
            groups.ifPresent(it -> json.strings("groups", it));
            json.endObject();
        }
    }
}
