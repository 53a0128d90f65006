package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.group.GroupTable;
import io.apogeemq.admin.cluster.contents.VisibleNames;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.admin.output.message.ReadMessage;
import io.apogeemq.client.admin.DeadLetterCount;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.CarriedFrom;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.LetterQueue;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Lists the groups that have dead letters, or the dead letters of one group. Threads: confined to
 * the main thread.
 */
public final class ListDeadLetters {
    private static final int DEFAULT_MESSAGES = 100;
    private static final int MAX_MESSAGES = 1_000_000;
    private static final String UNKNOWN = "-";

    private ListDeadLetters() {}

    public static Command command() {
        return Command.named("dlqList", Subject.MESSAGES)
                .readsOnly()
                .purpose("list the groups that have dead letters, or the dead letters of one group")
                .value("g", "groupName", "consumer group (default: a summary of" + " all)")
                .with(DeadLetterOptions.options())
                .value("state", "only those that are open, redriven, dismissed or moved")
                .value(
                        "m",
                        "maxNum",
                        "maximum number of messages, oldest first (default: "
                                + DEFAULT_MESSAGES
                                + ")")
                .examples("", "-g billing", "-g billing --state open", "-g billing -k order-4711")
                .runs(MissingSets.failing(ListDeadLetters::run));
    }

    private static void run(Invocation call) {
        int most = call.arguments().intOr("maxNum", DEFAULT_MESSAGES, 1, MAX_MESSAGES);
        DeadLetterFilter filter = DeadLetterOptions.filter(call.arguments());
        Optional<LetterState> state = call.arguments().text("state").map(ListDeadLetters::state);
        if (call.arguments().has("groupName")) {
            listMessages(call, call.arguments().require("groupName"), filter, state, most);
        } else if (filter.equals(DeadLetterFilter.ALL) && state.isEmpty()) {
            listGroups(call);
        } else {
            throw new UsageProblem("a search needs --groupName");
        }
    }

    private static LetterState state(String word) {
        return Stream.of(LetterState.values())
                .filter(it -> it.word().equalsIgnoreCase(word))
                .findAny()
                .orElseThrow(
                        () ->
                                new UsageProblem(
                                        "--state must be open, redriven, dismissed or moved, not '"
                                                + word
                                                + "'"));
    }

    /** By broker name. A user may have the right to read the letters, but none on their group. */
    private static Map<String, LetterQueue> states(Invocation call, String group) {
        try {
            return call.admin().deadLetters().states(group);
        } catch (BrokerRefusedException e) {
            if (e.code() != ResponseCode.NO_PERMISSION) {
                throw e;
            }
            call.warn(e.getMessage());
            return Map.of();
        }
    }

    /** Absent if no broker tells states. The letters of one that does not count as open. */
    private static Optional<Long> open(Invocation call, DeadLetterCount group) {
        Collection<LetterQueue> queues = states(call, group.group()).values();
        long closed =
                queues.stream().mapToLong(it -> it.stored() - it.count(LetterState.OPEN)).sum();
        return queues.isEmpty()
                ? Optional.empty()
                : Optional.of(Math.max(0, group.messages() - closed));
    }

    private static void listGroups(Invocation call) {
        Map<String, Long> open = new HashMap<>();
        List<DeadLetterCount> groups =
                VisibleNames.areLimited(call.admin())
                        ? ownGroups(call, open)
                        : allGroups(call, open);
        call.answerMembers(
                json ->
                        json.objects(
                                "groups", groups.stream().map(it -> jsonOf(it, open)).toList()),
                out -> printGroups(out, groups, open));
    }

    private static List<DeadLetterCount> allGroups(Invocation call, Map<String, Long> open) {
        List<DeadLetterCount> groups =
                call.admin().deadLetters().groups().stream()
                        .map(it -> withoutOriginals(call, it))
                        .toList();
        groups.forEach(group -> open(call, group).ifPresent(it -> open.put(group.group(), it)));
        return groups;
    }

    /** In a switch to nodes, the old brokers keep the letters that have moved. */
    private static DeadLetterCount withoutOriginals(Invocation call, DeadLetterCount all) {
        if (call.context().filter(it -> !it.oldBrokers().isEmpty()).isEmpty()) {
            return all;
        }
        String topic = GroupName.deadLetterTopic(all.group());
        long copied =
                DeadLetterOptions.originals(
                                call,
                                topic,
                                call.admin().topics().addresses(topic, Optional.empty()))
                        .values()
                        .stream()
                        .mapToLong(it -> it.copied())
                        .sum();
        return new DeadLetterCount(
                all.group(), all.messages() - copied, all.oldestMillis(), all.newestMillis());
    }

    /** The list of groups needs no right on their dead-letter topics. */
    private static List<DeadLetterCount> ownGroups(Invocation call, Map<String, Long> open) {
        GroupTable table = GroupTable.ask(call, call.admin().cluster().brokers(), Map.of());
        if (!table.problems().isEmpty()) {
            throw new CommandFailed(String.join("; ", table.problems()));
        }
        List<DeadLetterCount> groups = new ArrayList<>();
        for (GroupSummary group : table.groups()) {
            var letters = group.deadLetters();
            if (letters.count() > 0) {
                groups.add(
                        new DeadLetterCount(
                                group.group(),
                                letters.count(),
                                letters.oldestMillis(),
                                letters.newestMillis()));
                open.put(group.group(), letters.open());
            }
        }
        return groups;
    }

    private static void printGroups(
            PrintStream out, List<DeadLetterCount> groups, Map<String, Long> open) {
        TextTable.of(groups)
                .column("#Consumer Group", 32, DeadLetterCount::group)
                .column("#Dead Letters", 13, DeadLetterCount::messages)
                .column("#Oldest", 19, it -> TimeText.seconds(it.oldestMillis()))
                .column("#Newest", 19, it -> TimeText.seconds(it.newestMillis()))
                .column(
                        "#Open",
                        5,
                        it -> open.containsKey(it.group()) ? open.get(it.group()) : UNKNOWN)
                .print(out);
    }

    private static JsonBody jsonOf(DeadLetterCount group, Map<String, Long> open) {
        return json -> {
            json.beginObject()
                    .member("group", group.group())
                    .member("messages", group.messages())
                    .member("newestTime", TimeText.iso(group.newestMillis()))
                    .member("oldestTime", TimeText.iso(group.oldestMillis()));
            Optional.ofNullable(open.get(group.group())).ifPresent(it -> json.member("open", it));
            json.endObject();
        };
    }

    private static void listMessages(
            Invocation call,
            String group,
            DeadLetterFilter filter,
            Optional<LetterState> wanted,
            int most) {
        Map<String, LetterQueue> states = states(call, group);
        Function<LocatedMessage, Optional<LetterState>> stateOf =
                it ->
                        Optional.ofNullable(states.get(it.brokerName()))
                                .map(queue -> queue.stateOf(it.message()));
        List<LocatedMessage> found =
                call.admin()
                        .deadLetters()
                        .find(
                                group,
                                filter,
                                it ->
                                        wanted.isEmpty()
                                                || wanted.get()
                                                        == stateOf.apply(it)
                                                                .orElse(LetterState.OPEN),
                                most + 1);
        List<LocatedMessage> shown = found.subList(0, Math.min(most, found.size()));
        call.answerMembers(
                json ->
                        json.objects(
                                        "messages",
                                        shown.stream()
                                                .map(
                                                        it ->
                                                                new ReadMessage(
                                                                        it.brokerName(),
                                                                        it.message()))
                                                .toList())
                                .texts("states", wordsById(shown, stateOf)),
                out -> printMessages(out, shown, stateOf));
        if (found.size() > most) {
            call.warn("there are more: raise --maxNum, or search by time, key or topic");
        }
        if (wanted.isPresent() && shown.stream().map(stateOf).anyMatch(Optional::isEmpty)) {
            call.warn(
                    "a broker does not tell the states of its dead letters, so all of them count as open");
        }
    }

    private static void printMessages(
            PrintStream out,
            List<LocatedMessage> shown,
            Function<LocatedMessage, Optional<LetterState>> stateOf) {
        TextTable.of(shown)
                .column("#Message ID", 32, it -> it.message().msgId())
                .column(
                        "#Dead Since",
                        19,
                        it -> TimeText.seconds(CarriedFrom.deadSince(it.message())))
                .column(
                        "#Origin Topic",
                        20,
                        it -> DeadLetterFilter.originTopic(it.message().properties()))
                .column("#Attempts", 9, it -> it.message().reconsumeTimes())
                .column("#Broker Name", 12, LocatedMessage::brokerName)
                .column("#Keys", 20, it -> it.message().property(PropertyKeys.KEYS).orElse(""))
                .column("#State", 9, it -> stateOf.apply(it).map(LetterState::word).orElse(UNKNOWN))
                .column(
                        "#Reason",
                        7,
                        it -> it.message().property(PropertyKeys.DLQ_REASON).orElse(UNKNOWN))
                .print(out);
    }

    private static Map<String, String> wordsById(
            List<LocatedMessage> letters, Function<LocatedMessage, Optional<LetterState>> stateOf) {
        Map<String, String> words = new LinkedHashMap<>();
        letters.forEach(
                it ->
                        stateOf.apply(it)
                                .ifPresent(
                                        state ->
                                                words.put(
                                                        it.message().offsetMsgId(), state.word())));
        return words;
    }
}
