package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Shows what the controller knows about broker groups: who leads, and who can. Threads: confined to
 * the main thread.
 */
public final class InSyncSets {
    private InSyncSets() {}

    public static Command command() {
        return Command.named("getSyncStateSet", Subject.NAME_SERVERS)
                .readsOnly()
                .purpose("show the elected master of each broker name, and who can replace it")
                .required("a", "controllerAddress", "any controller, host:port")
                .value("b", "brokerName", "only this broker name")
                .value("c", "clusterName", "only this cluster")
                .with(Repetition.option())
                .examples("-a localhost:9878", "-a localhost:9878 -b broker-a")
                .runs(Repetition.of(InSyncSets::show));
    }

    private static void show(Invocation call) {
        List<String> names = brokerNames(call);
        SyncStateData groups = call.admin().controllers().groups(call.controllers(), names);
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

        return Targets.registered(call, "clusterName").stream()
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
        group.members()
                .filter(it -> it.electability().isRuledOut())
                .forEach(
                        it ->
                                out.println(
                                        "#CannotLead\t"
                                                + it.brokerId()
                                                + "\t"
                                                + it.electability().text()));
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
