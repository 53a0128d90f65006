package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.ReplicaSetInventory;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.NameServerAdmin;
import io.apogeemq.common.error.MqException;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Takes a broker name out of the routes of producers, and puts it back. Only the NameServers change:
 * the broker accepts what producers still send.
 *
 * <p>Threads: confined to the main thread.
 */
public final class WritePermission {
    private WritePermission() {}

    public static Command wipe() {
        return command(
                "wipe",
                "take a broker out of the routes of producers",
                NameServerAdmin::wipeWritePermission);
    }

    public static Command add() {
        return command(
                "add",
                "put a broker back into the routes of producers",
                NameServerAdmin::addWritePermission);
    }

    private interface Change {
        /** Returns the number of the broker's topics. */
        int apply(NameServerAdmin admin, String nameServer, String brokerName);
    }

    private static Command command(String verb, String purpose, Change change) {
        return Command.named(verb + "WritePerm", Subject.NAME_SERVERS)
                .changesWhatItNames()
                .purpose(purpose)
                .required("b", "brokerName", "name of the broker")
                .examples("-b broker-a")
                .runs(call -> run(call, verb, change));
    }

    private static void run(Invocation call, String verb, Change change) {
        String broker = call.arguments().require("brokerName");
        Targets servers = Targets.ofNameServers(call);
        ClusterSnapshot cluster = call.snapshot();
        boolean isRegistered = cluster.listed().lists(broker);
        boolean isDown = !isRegistered && isDown(call, broker);
        // NameServers accept any name, so a mistyped one would be a success in their audit logs.
        if (!isRegistered && !isDown && !cluster.sets().lost().containsKey(broker)) {
            throw new CommandFailed(
                    "no broker is registered with the name '"
                            + broker
                            + "'; 'mqadmin clusterList' lists the names");
        }
        Map<String, Integer> topics = new LinkedHashMap<>();
        servers.each(
                address ->
                        topics.put(
                                address,
                                change.apply(call.admin().nameServers(), address, broker)));
        topics.forEach(
                (address, count) ->
                        call.line(
                                verb
                                        + " write perm of broker["
                                        + broker
                                        + "] in name server["
                                        + address
                                        + "] OK, "
                                        + count));
        if (isDown && verb.equals("wipe")) {
            call.line("'" + broker + "' has no broker, so it counts as retired until it returns.");
        }
        servers.finish(
                call,
                json -> {
                    json.member("brokerName", broker).name("topics").beginObject();
                    topics.forEach((address, count) -> json.member(address, count.longValue()));
                    json.endObject();
                });
    }

    /** Only a controller may know such a set. A set that runs is closed without further questions. */
    private static boolean isDown(Invocation call, String broker) {
        try {
            return ReplicaSetInventory.take(call.admin(), call.fanout()).missing().stream()
                    .anyMatch(it -> it.isGone() && it.name().equals(broker));
        } catch (MqException e) {
            return false;
        }
    }
}
