package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.remoting.protocol.transaction.OpenTransaction;
import io.apogeemq.remoting.protocol.transaction.OpenTransactionList;
import java.io.PrintStream;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Lists transactions that no producer has ended yet, the oldest first. Threads: confined to the main
 * thread.
 */
public final class TransactionList {
    private static final int DEFAULT_MOST = 100;
    private static final int MOST = 1_000_000;

    private TransactionList() {}

    public static Command command() {
        return Command.named("transactionList", Subject.MESSAGES)
                .readsOnly()
                .purpose("list the transactions that are neither committed nor rolled back")
                .with(OptionTexts.brokerOrCluster())
                .value("m", "maxNum", "maximum number per broker (default: " + DEFAULT_MOST + ")")
                .examples("-c DefaultCluster", "-b 192.0.2.1:10911 -m 1000")
                .runs(TransactionList::run);
    }

    private static void run(Invocation call) {
        int most = call.arguments().intOr("maxNum", DEFAULT_MOST, 1, MOST);
        Targets targets = Targets.of(call, IfMissing.SHOW);
        Map<String, OpenTransactionList> results =
                targets.ask(address -> call.admin().transactions().oldest(address, 0, most));
        call.answerMembers(
                json -> json.objectsByName("brokers", results), out -> print(out, results));
        targets.requireAll();
    }

    private static void print(PrintStream out, Map<String, OpenTransactionList> results) {
        TextTable table =
                new TextTable()
                        .column("#Broker", 21)
                        .column("#Topic", 20)
                        .column("#Producer Group", 20)
                        .column("#Age", 10)
                        .column("#Checks", 7)
                        .column("#Message ID", 32);
        results.forEach(
                (address, list) -> {
                    for (OpenTransaction each : list.transactions()) {
                        table.row(
                                address,
                                each.topic(),
                                each.producerGroup(),
                                TimeUnit.MILLISECONDS.toSeconds(each.ageMillis()) + "s",
                                each.checks(),
                                each.msgId());
                    }
                });
        table.print(out);
        results.forEach((address, list) -> out.println(address + ": " + list.open() + " open"));
    }
}
