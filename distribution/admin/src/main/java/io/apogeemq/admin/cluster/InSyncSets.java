package io.apogeemq.admin.cluster;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.CommandFailed;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Cluster;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.commons.cli.Options;

/**
 * Shows what the controller knows about broker groups: who leads, and who can. Threads: confined to
 * the main thread.
 */
public final class InSyncSets {
    private InSyncSets() {}

    public static Command command() {
        return new Command(
                Subject.NAME_SERVERS,
                "getSyncStateSet",
                "show the elected master of each broker name, and who can replace it",
                new Options()
                        .addOption(
                                OptionTexts.required(
                                        "a", "controllerAddress", "any controller, host:port"))
                        .addOption(OptionTexts.value("b", "brokerName", "only this broker name"))
                        .addOption(OptionTexts.value("c", "clusterName", "only this cluster"))
                        .addOption(Repetition.option()),
                List.of("-a localhost:9878", "-a localhost:9878 -b broker-a"),
                Repetition.of(InSyncSets::show));
    }

    private static void show(Invocation call) {
        List<String> names = brokerNames(call);
        SyncStateData groups =
                call.admin()
                        .controllers()
                        .groups(call.arguments().require("controllerAddress"), names);
        call.answer(
                groups,
                out ->
                        new TreeMap<>(groups.replicasInfoTable())
                                .forEach((k, v) -> print(out, k, v)));
        List<String> unknown =
                names.stream().filter(it -> !groups.replicasInfoTable().containsKey(it)).toList();
        if (!unknown.isEmpty()) {
            throw new CommandFailed(
                    "the controller does not know "
                            + unknown
                            + "; brokers register there with enableControllerMode=true");
        }
    }

    private static List<String> brokerNames(Invocation call) {
        Optional<String> one = call.arguments().text("brokerName");
        if (one.isPresent()) {
            return List.of(one.get());
        }
        Cluster cluster = call.admin().cluster();
        return call
                .arguments()
                .text("clusterName")
                .map(cluster::brokers)
                .orElseGet(cluster::brokers)
                .stream()
                .map(BrokerNode::brokerName)
                .distinct()
                .toList();
    }

    private static void print(PrintStream out, String brokerName, SyncStateData.Group group) {
        boolean hasMaster = !group.masterAddress().isEmpty();
        out.println("#brokerName\t" + brokerName);
        out.println("#MasterBrokerId\t" + (hasMaster ? group.masterBrokerId() : "-"));
        out.println("#MasterAddr\t" + (hasMaster ? group.masterAddress() : "-"));
        out.println("#MasterEpoch\t" + group.masterEpoch());
        out.println("#SyncStateSetEpoch\t" + group.syncStateSetEpoch());
        out.println("#SyncStateSetNums\t" + group.inSyncReplicas().size());
        out.println("#ElectedBecause\t" + group.reason().text());
        print(out, "InSyncReplica", group.inSyncReplicas());
        print(out, "NotInSyncReplica", group.notInSyncReplicas());
        out.println();
    }

    private static void print(PrintStream out, String head, List<SyncStateData.Replica> replicas) {
        for (SyncStateData.Replica replica : replicas) {
            out.println(
                    head
                            + ":\tReplicaIdentity{brokerName='"
                            + replica.brokerName()
                            + "', brokerId="
                            + replica.brokerId()
                            + ", brokerAddress='"
                            + replica.brokerAddress()
                            + "', alive="
                            + replica.alive()
                            + "}");
        }
    }
}
