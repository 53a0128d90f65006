package io.apogeemq.admin.cli.group;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.contents.GroupSummaries;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Consumer groups with one row each. Immutable.
 *
 * @param problems why replica sets are missing from the figures
 */
public record GroupTable(List<GroupSummary> groups, List<String> problems) {
    /**
     * Asks the first of these brokers in each replica set.
     *
     * @param known by address, the answers that need not be asked for again
     */
    public static GroupTable ask(
            Invocation call, List<BrokerNode> brokers, Map<String, List<GroupSummary>> known) {
        AdminClient admin = call.admin();
        Map<String, BrokerNode> bySet = new TreeMap<>();
        brokers.forEach(it -> bySet.putIfAbsent(it.brokerName(), it));
        List<GroupSummaries> answers = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        Function<BrokerNode, GroupSummaries> at =
                it ->
                        known.containsKey(it.address())
                                ? new GroupSummaries(it, known.get(it.address()), false)
                                : GroupSummaries.ask(admin, it);
        Function<String, Asked<GroupSummaries>> question =
                set -> Asked.of(set, () -> at.apply(bySet.get(set)));
        for (var asked : call.fanout().each(List.copyOf(bySet.keySet()), question)) {
            asked.answer()
                    .ifPresentOrElse(
                            answers::add,
                            () -> problems.add(asked.server() + ": " + asked.problem()));
        }
        var gaps = GroupSummaries.gaps(admin, answers, known.keySet(), problems::add);
        List<GroupSummary> groups = GroupSummaries.merge(admin, answers, gaps, problems::add);
        return new GroupTable(groups, List.copyOf(problems));
    }

    /** The same figures, which also lack the replica sets that could not be asked. */
    public GroupTable lacking(List<String> more) {
        return new GroupTable(groups, Stream.concat(problems.stream(), more.stream()).toList());
    }

    /** A sum, with a plus behind it if a replica set is missing. */
    public String figure(long sum) {
        return problems.isEmpty() ? Long.toString(sum) : sum + "+";
    }

    /** The groups with the largest lags. */
    public GroupTable mostBehind(int limit) {
        return new GroupTable(GroupSummaries.behind(groups).limit(limit).toList(), problems);
    }

    public void print(PrintStream out, int maxNameWidth) {
        TextTable.of(groups)
                .column("#Group", 0, it -> TextTable.shortened(it.group(), maxNameWidth))
                .column("#State", 0, GroupTable::state)
                .column("#Members", 0, it -> LagText.count(it.members()))
                .column("#Lag", 0, it -> figure(GroupSummaries.lag(it)))
                .column(
                        "#Oldest",
                        0,
                        it ->
                                GroupSummaries.lag(it) == 0
                                        ? "-"
                                        : LagText.time(it.lag().oldestAgeMillis()))
                .column("#DeadLetters", 0, it -> figure(it.deadLetters().open()))
                .print(out);
    }

    public void write(JsonOut out, String name) {
        out.name(name).beginArray();
        for (GroupSummary group : groups) {
            out.beginObject()
                    .member("group", group.group())
                    .member("state", state(group))
                    .strings("topics", group.topics());
            group.members().ifPresent(it -> out.member("members", it));
            out.member("lag", GroupSummaries.lag(group));
            if (!problems.isEmpty()) {
                out.member("partial", true);
            }
            LagText.writeTime(out, "oldestAgeMillis", group.lag().oldestAgeMillis());
            out.member("deadLetters", group.deadLetters().count())
                    .member("openDeadLetters", group.deadLetters().open())
                    .endObject();
        }
        out.endArray();
    }

    /** The one word that matters most. */
    private static String state(GroupSummary group) {
        if (group.isPaused()) {
            return "paused";
        }
        if (!group.symptoms().isEmpty()) {
            return switch (group.symptoms().get(0)) {
                case MISSING -> "missing";
                case DISABLED -> "disabled";
                case FAILING -> "failing";
                case DUPLICATE_IDS, DIFFERENT_SUBSCRIPTIONS -> "conflicting";
                case UNREADABLE, STALLED -> "stalled";
                case NO_MEMBER -> "offline";
                case TOO_SLOW -> "slow";
            };
        }
        if (group.isBroadcasting()) {
            return "broadcasting";
        }
        if (group.members().isEmpty()) {
            return "unknown";
        }
        return group.members().getAsLong() > 0 ? "online" : "offline";
    }
}
