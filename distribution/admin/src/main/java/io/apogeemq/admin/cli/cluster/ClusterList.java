package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.cluster.BrokerRow;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Cluster;
import io.apogeemq.common.error.MqException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Lists brokers with their load, including those that don't respond.
 *
 * <p>Threads: confined to the main thread.
 */
public final class ClusterList {
    private ClusterList() {}

    public static Command command() {
        return Command.named("clusterList", Subject.CLUSTER)
                .readsOnly()
                .purpose("list brokers with version, load and disk usage")
                .flag("m", "moreStats", "messages per day instead of load")
                .with(Repetition.option())
                .value("c", "clusterName", "only this cluster")
                .examples("", "-m -i 10")
                .runs(Repetition.of(MissingSets.warning(ClusterList::list)));
    }

    private static void list(Invocation call) {
        Cluster cluster = call.admin().cluster();
        List<BrokerNode> brokers = Targets.registered(call, "clusterName");
        List<BrokerRow> rows = new ArrayList<>();
        List<String> silent = new ArrayList<>();
        for (BrokerNode broker : brokers) {
            try {
                rows.add(new BrokerRow(broker, cluster.brokerStatus(broker.address())));
            } catch (MqException e) {
                rows.add(new BrokerRow(broker, Map.of()));
                silent.add(e.getMessage());
            }
        }
        BrokerTable table =
                new BrokerTable(
                        rows, call.arguments().has("moreStats"), System.currentTimeMillis());
        call.answer(table, table::print);
        // Compose files check their NameServer this way, where a broker's address may be meant for
        // the host.
        boolean mayBeProbe =
                call.context().isEmpty() && !call.arguments().has("clusterName") && !call.isJson();
        if (mayBeProbe) {
            silent.forEach(it -> call.warn("warning: " + call.withAdvice(it)));
        } else if (!silent.isEmpty()) {
            throw new CommandFailed(String.join("; ", silent));
        }
    }
}
