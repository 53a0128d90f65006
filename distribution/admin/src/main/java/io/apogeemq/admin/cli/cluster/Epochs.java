package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.protocol.replica.BrokerEpochs;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Shows which master has written which part of a log. Threads: confined to the main thread. */
public final class Epochs {
    private Epochs() {}

    public static Command command() {
        return Command.named("getBrokerEpoch", Subject.CLUSTER)
                .readsOnly()
                .purpose("show which elected master has written which part of the log")
                .with(
                        OptionTexts.oneOf(
                                OptionTexts.value("b", "brokerName", "members of this name"),
                                OptionTexts.value("c", "clusterName", "all of this cluster")))
                .with(Repetition.option())
                .examples("-b broker-a", "-c DefaultCluster")
                .runs(Repetition.of(Epochs::show));
    }

    private static void show(Invocation call) {
        Map<String, BrokerEpochs> byAddress = new TreeMap<>();
        List<String> failures = new ArrayList<>();
        for (BrokerNode broker : brokers(call)) {
            try {
                byAddress.put(broker.address(), call.admin().cluster().epochs(broker.address()));
            } catch (MqException e) {
                failures.add(e.getMessage());
            }
        }
        call.answerMembers(
                json -> json.objectsByName("brokers", byAddress),
                out -> byAddress.forEach((address, epochs) -> print(out, address, epochs)));
        if (!failures.isEmpty()) {
            throw new CommandFailed(String.join("; ", failures));
        }
    }

    private static List<BrokerNode> brokers(Invocation call) {
        if (call.arguments().has("clusterName")) {
            return call.admin().cluster().brokers(call.arguments().require("clusterName"));
        }
        String name = call.arguments().require("brokerName");
        List<BrokerNode> members =
                call.admin().cluster().brokers().stream()
                        .filter(broker -> broker.brokerName().equals(name))
                        .toList();
        if (members.isEmpty()) {
            throw new CommandFailed(
                    "no broker named '"
                            + name
                            + "' is registered; 'mqadmin clusterList' lists all");
        }
        return members;
    }

    private static void print(PrintStream out, String address, BrokerEpochs epochs) {
        out.println("#clusterName\t" + epochs.clusterName());
        out.println("#brokerName\t" + epochs.brokerName());
        out.println("#brokerAddr\t" + address);
        out.println("#brokerId\t" + epochs.brokerId());
        for (BrokerEpochs.Epoch epoch : epochs.epochs()) {
            // The last one is still open: RocketMQ's tool shows the end of the log, too.
            out.println(
                    "#Epoch: EpochEntry{epoch="
                            + epoch.number()
                            + ", startOffset="
                            + epoch.startOffset()
                            + ", endOffset="
                            + Math.min(epoch.endOffset(), epochs.logEnd())
                            + "}");
        }
        out.println();
    }
}
