package io.apogeemq.admin.cluster;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.CommandFailed;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.Targets;
import io.apogeemq.admin.census.Census;
import io.apogeemq.admin.finding.Asked;
import io.apogeemq.admin.finding.GoneSets;
import io.apogeemq.admin.finding.Registry;
import io.apogeemq.client.admin.NameServerAdmin;
import io.apogeemq.common.error.MqException;
import java.util.LinkedHashMap;
import java.util.List;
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
        boolean isRegistered = isRegistered(call, servers.addresses(), broker);
        boolean isDown = !isRegistered && isDown(call, broker);
        // NameServers accept any name, so a mistyped one would be a success in their audit logs.
        if (!isRegistered && !isDown && !wasLost(call, servers.addresses(), broker)) {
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

    /** Closing a broker that is gone tells the doctor that it was retired. */
    private static boolean wasLost(Invocation call, List<String> nameServers, String broker) {
        return GoneSets.ask(call.fanout(), Asked.inspections(call.admin()), nameServers)
                .names()
                .anyMatch(it -> it.brokerName().equals(broker));
    }

    /** Only a controller may know such a set. A set that runs is closed without further questions. */
    private static boolean isDown(Invocation call, String broker) {
        try {
            return Census.take(call.admin(), call.fanout()).missing().stream()
                    .anyMatch(it -> it.isGone() && it.name().equals(broker));
        } catch (MqException e) {
            return false;
        }
    }

    /** One NameServer may know a broker that another has lost. */
    private static boolean isRegistered(Invocation call, List<String> nameServers, String broker) {
        return Registry.ask(call.fanout(), Asked.inspections(call.admin()), nameServers)
                .lists(broker);
    }
}
