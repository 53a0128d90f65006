package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.remoting.protocol.timer.ListTimersRequestHeader;
import io.apogeemq.remoting.protocol.timer.WaitingTimer;
import io.apogeemq.remoting.protocol.timer.WaitingTimerList;
import java.io.PrintStream;
import java.util.Map;

/**
 * Lists messages that wait for their delivery time, the next due ones first. Threads: confined to
 * the main thread.
 */
public final class TimerList {
    private static final int DEFAULT_MOST = 100;
    private static final int MOST = 1_000_000;

    private TimerList() {}

    public static Command command() {
        return Command.named("timerList", Subject.MESSAGES)
                .readsOnly()
                .purpose(
                        "list the messages that wait for a time or delay level, the next due ones first")
                .with(OptionTexts.brokerOrCluster())
                .value("t", "topic", "only messages for this topic")
                .value("m", "maxNum", "maximum number per broker (default: " + DEFAULT_MOST + ")")
                .examples("-c DefaultCluster", "-b 192.0.2.1:10911 -t orders -m 1000")
                .runs(TimerList::run);
    }

    private static void run(Invocation call) {
        int most = call.arguments().intOr("maxNum", DEFAULT_MOST, 1, MOST);
        String topic = call.arguments().text("topic").orElse("");
        var asked = new ListTimersRequestHeader(topic, 0, most, true);
        Targets targets = Targets.of(call, IfMissing.SHOW);
        Map<String, WaitingTimerList> results =
                targets.ask(address -> call.admin().timers().next(address, asked));
        call.answerMembers(
                json -> json.objectsByName("brokers", results), out -> print(out, results));
        targets.requireAll();
    }

    private static void print(PrintStream out, Map<String, WaitingTimerList> results) {
        TextTable table =
                new TextTable()
                        .column("#Broker", 21)
                        .column("#Topic", 20)
                        .column("#Due", 23)
                        .column("#Message ID", 32)
                        .column("#Recall Handle", 40)
                        .column("#Level", 6);
        results.forEach(
                (address, list) -> {
                    for (WaitingTimer each : list.timers()) {
                        table.row(
                                address,
                                each.topic(),
                                TimeText.millis(each.dueMillis()),
                                each.msgId(),
                                each.delayLevel() > 0 ? "-" : each.recallHandle(),
                                each.delayLevel() > 0 ? each.delayLevel() : "-");
                    }
                });
        table.print(out);
        results.forEach(
                (address, list) ->
                        out.println(
                                address
                                        + ": "
                                        + list.timers().size()
                                        + " listed"
                                        + (list.waiting() == WaitingTimerList.NOT_TOLD
                                                ? ""
                                                : "; "
                                                        + list.waiting()
                                                        + " timers of all topics, with recalls")));
    }
}
