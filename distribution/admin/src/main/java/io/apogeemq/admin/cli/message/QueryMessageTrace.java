package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.DiagnosisOutput;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.admin.output.message.MessageTrace;
import io.apogeemq.admin.output.message.RelatedRecords;
import io.apogeemq.admin.output.message.RelatedRecords.Followed;
import io.apogeemq.admin.output.message.Timeline;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.KeyMatches;
import io.apogeemq.client.admin.KeySearch;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.client.admin.Messages;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.query.MessageEvent;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Shows the history of a message, with what its clients have reported if they trace.
 *
 * <p>Threads: confined to the main thread.
 */
public final class QueryMessageTrace {
    private static final int DEFAULT_MESSAGES = 64; // also the limit per broker

    private QueryMessageTrace() {}

    public static Command command() {
        return Command.named("queryMsgTraceById", Subject.MESSAGES)
                .readsOnly()
                .purpose("show the history of a message in every group")
                .value("i", "msgId", "the message's producer-assigned id, or an offset id")
                .value("k", "msgKey", "in place of the id: the newest message with this key")
                .value("topic", "the message's topic (default: all)")
                .value(
                        "t",
                        "traceTopic",
                        "topic with the traces (default: " + TopicName.TRACE + ")")
                .with(OptionTexts.time("b", "beginTimestamp", "stored since then"))
                .with(OptionTexts.time("e", "endTimestamp", "stored until then"))
                .value(
                        "c",
                        "maxNum",
                        "maximum number of trace messages, newest first (default:"
                                + " 64, also the limit per broker)")
                .with(DiagnosisOutput.languageOption())
                .examples("-i 7F0000010A2B3C4D5E6F0001A2B3C4D5", "--topic orders -k order-4711")
                .runs(MissingSets.warning(QueryMessageTrace::run));
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        if (arguments.text("msgId").isPresent() == arguments.text("msgKey").isPresent()) {
            throw new UsageProblem("name the message with either --msgId or --msgKey");
        }
        var timeline = new Timeline(DiagnosisOutput.languageOf(call), TimeText::seconds);
        KeySearch ofTraces =
                search(
                        arguments,
                        arguments.text("traceTopic").orElse(TopicName.TRACE),
                        arguments.intOr("maxNum", DEFAULT_MESSAGES, 1, Integer.MAX_VALUE));
        KeySearch ofRecords =
                search(arguments, arguments.text("topic").orElse(""), Integer.MAX_VALUE);
        String named =
                arguments
                        .text("msgId")
                        .orElseGet(() -> newestId(call, ofRecords, arguments.require("msgKey")));
        List<MqException> failures = new ArrayList<>();
        Messages messages = call.admin().messages();
        List<BrokerNode> brokers = call.admin().cluster().brokers();
        List<LocatedMessage> records =
                new ArrayList<>(
                        attempt(
                                failures,
                                () ->
                                        MessageId.tryParse(named)
                                                .flatMap(
                                                        it ->
                                                                messages.atRegisteredBroker(
                                                                        brokers, it))
                                                .stream()
                                                .toList()));
        String id = records.isEmpty() ? named : records.get(0).message().msgId();
        records.addAll(attempt(failures, () -> answered(call, messages.find(ofRecords, id, true))));
        List<MqException> ofTrace = new ArrayList<>();
        List<LocatedMessage> written =
                attempt(ofTrace, () -> answered(call, messages.byKey(ofTraces, id)));
        MessageTrace trace = MessageTrace.of(id, written);
        if (records.isEmpty() && trace.isEmpty()) {
            throw new CommandFailed(
                    written.isEmpty()
                            ? failures.get(0).getMessage()
                                    + "; nor has it a trace, as clients write traces only if this is switched on"
                            : "topic '"
                                    + ofTraces.topic()
                                    + "' has traces with the key '"
                                    + id
                                    + "', but none of a message with this id; --msgKey finds it by that key");
        }
        if (records.isEmpty()) {
            call.warn("only the clients' reports are shown: " + failures.get(0).getMessage());
        } else if (call.isTyped("traceTopic")) { // most users have no traces, or may not read them
            ofTrace.forEach(it -> call.warn("no client's report is shown: " + it.getMessage()));
        }
        List<MessageEvent> events = new ArrayList<>();
        Set<String> asked = new HashSet<>();
        for (BrokerNode broker : brokers) { // masters come first
            try {
                if (asked.add(broker.brokerName())) {
                    List<LocatedMessage> all = new ArrayList<>(records);
                    if (!records.isEmpty()) {
                        all.addAll(related(call, broker, records.get(0)));
                    }
                    events.addAll(Timeline.ask(messages, broker, all));
                }
            } catch (MqException e) {
                call.warn("the history is incomplete: " + e.getMessage());
                call.exitWith(1);
            }
        }
        if (!events.isEmpty()) {
            StateReport.warnOfMissingSets(call);
        }
        List<Timeline.Row> rows = timeline.rows(events, trace);
        call.answerMembers(
                json -> trace.writeMembers(json.objects("history", rows)),
                out -> print(out, trace, rows));
    }

    /** The options may have narrowed the search to the original. */
    private static List<LocatedMessage> related(
            Invocation call, BrokerNode broker, LocatedMessage record) {
        try {
            return RelatedRecords.on(
                    call.admin().messages(), broker, Followed.of(record.message()));
        } catch (MqException e) {
            StateReport.warnOfGap(call, e.getMessage());
            return List.of();
        }
    }

    private static KeySearch search(Arguments arguments, String topic, int maxMessages) {
        return new KeySearch(
                topic,
                Optional.empty(),
                maxMessages,
                arguments.time("beginTimestamp").orElse(0),
                arguments.time("endTimestamp").orElse(Long.MAX_VALUE));
    }

    private static String newestId(Invocation call, KeySearch search, String key) {
        List<String> ids =
                answered(call, call.admin().messages().find(search, key, false)).stream()
                        .map(it -> it.message().msgId())
                        .distinct()
                        .toList();
        if (ids.size() > 1) {
            call.warn(
                    "this is the newest of "
                            + ids.size()
                            + " messages with that key; 'mqadmin queryMsgByKey' lists their ids");
        }
        return ids.get(ids.size() - 1);
    }

    private static List<LocatedMessage> answered(Invocation call, KeyMatches matches) {
        MessageSearch.warnOfUnanswered(call, matches);
        return matches.messages();
    }

    /** The message may have expired before its traces, and the user may lack the right to either. */
    private static List<LocatedMessage> attempt(
            List<MqException> failures, Supplier<List<LocatedMessage>> search) {
        try {
            return search.get();
        } catch (MqException e) {
            failures.add(e);
            return List.of();
        }
    }

    private static void print(PrintStream out, MessageTrace trace, List<Timeline.Row> rows) {
        trace.print(out);
        TextTable.of(rows)
                .column(
                        "#Time",
                        23,
                        it -> it.timestamp() == 0 ? "" : TimeText.millis(it.timestamp()))
                .column("#Group", 12, Timeline.Row::group)
                .column("#Event", 0, Timeline.Row::text)
                .print(out);
    }
}
