package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import java.io.PrintStream;
import java.util.Locale;
import java.util.Map;

/** Shows the slaves of masters and the masters of slaves. Threads: confined to the main thread. */
public final class HaStatusCommand {
    private HaStatusCommand() {}

    public static Command command() {
        return Command.named("haStatus", Subject.CLUSTER)
                .readsOnly()
                .purpose("show which slaves a master has, and how far they are")
                .with(OptionTexts.brokerOrCluster())
                .with(Repetition.option())
                .examples("-b 192.0.2.1:10911", "-c DefaultCluster -i 2")
                .runs(Repetition.of(MissingSets.warning(HaStatusCommand::show)));
    }

    private static void show(Invocation call) {
        Targets targets = Targets.withSlaves(call, IfMissing.SHOW);
        Map<String, HaStatus> byAddress =
                targets.ask(address -> call.admin().cluster().haStatus(address));
        call.answerMembers(
                json -> json.objectsByName("brokers", byAddress),
                out -> byAddress.forEach((address, status) -> print(out, address, status)));
        targets.requireAll();
    }

    private static void print(PrintStream out, String address, HaStatus status) {
        if (status.isMaster()) {
            printMaster(out, address, status);
        } else {
            printSlave(out, address, status);
        }
        if (!status.state().isEmpty()) {
            out.println("#State\t" + status.state());
            out.println("#Epoch\t" + status.epoch());
            out.println("#LastChange\t" + status.lastChange());
        }
        out.println();
    }

    private static void printMaster(PrintStream out, String address, HaStatus status) {
        out.println("#MasterAddr\t" + address);
        out.println("#MasterCommitLogMaxOffset\t" + status.logEnd());
        out.println("#SlaveNum\t" + status.replicas().size());
        out.println("#InSyncSlaveNum\t" + status.inSyncReplicas());
        TextTable.of(status.replicas())
                .column("#SlaveAddr", 32, HaStatus.Replica::address)
                .column("#SlaveAckOffset", 16, HaStatus.Replica::logEnd)
                .column("#Diff", 16, HaStatus.Replica::bytesBehind)
                .column("#Status", 14, it -> it.isInSync() ? "OK" : "Fall Behind")
                // RocketMQ's brokers, which have no state, don't tell it.
                .column(
                        "#Lag(s)",
                        8,
                        it ->
                                status.state().isEmpty()
                                        ? "-"
                                        : String.format(
                                                Locale.ROOT, "%.3f", it.millisBehind() / 1000.0))
                .print(out);
    }

    private static void printSlave(PrintStream out, String address, HaStatus status) {
        HaStatus.Master master = status.master();
        out.println("#SlaveAddr\t" + address);
        out.println("#MasterAddr\t" + (master.address().isEmpty() ? "-" : master.address()));
        out.println("#CommitLogMaxOffset\t" + master.logEnd());
        out.println(
                "#LastReadTime\t"
                        + (master.isConnected()
                                ? TimeText.seconds(master.lastHeardMillis())
                                : "-"));
    }
}
