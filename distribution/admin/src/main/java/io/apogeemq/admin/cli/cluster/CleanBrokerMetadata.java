package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.ServersSecret;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.Retirement;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.client.admin.Controllers;
import java.util.List;
import java.util.Optional;

/** Makes the controllers forget brokers that will not return. Threads: confined to the main thread. */
public final class CleanBrokerMetadata {

    private CleanBrokerMetadata() {}

    public static Command command() {
        return Command.named("cleanBrokerMetadata", Subject.NAME_SERVERS)
                .changesWhatItNames()
                .destructive()
                .purpose("make the controllers forget stopped brokers that will not return")
                .required("a", "controllerAddress", "any controller, host:port")
                .value(
                        "b",
                        "brokerControllerIdsToClean",
                        "their ids, separated by ';' (default: the whole broker group)")
                .required("bn", "brokerName", "their broker name")
                .value("c", "clusterName", "their cluster")
                .flag("l", "cleanLivingBroker", "also forget brokers that still run")
                .examples("-a localhost:9878 -b 2 -bn broker-a -c DefaultCluster")
                .runs(call -> ServersSecret.atControllers(call, it -> run(call, it)));
    }

    private static void run(Invocation call, Controllers controllers) {
        String name = call.arguments().require("brokerName");
        String ids = call.arguments().text("brokerControllerIdsToClean").orElse("");
        if (call.arguments().has("brokerControllerIdsToClean") && !ids.matches("\\d+(;\\d+)*")) {
            throw new UsageProblem("-b '" + ids + "' must be ids separated by ';', e.g. '1;2'");
        }
        controllers.forgetBrokers(
                call.controllers(),
                call.arguments().text("clusterName").orElse(""),
                name,
                ids,
                call.arguments().has("cleanLivingBroker"));
        if (isForgotten(controllers, call.controllers(), name, ids)) {
            (call.hasNameServers()
                            ? Retirement.announce(call.admin(), name)
                            : Optional.of(Retirement.advice(name)))
                    .ifPresent(call::line);
        }
        call.answerMembers(
                json -> json.member("brokerName", name).member("removed", ids),
                out ->
                        out.println(
                                "removed "
                                        + (ids.isEmpty() ? "all brokers" : ids)
                                        + " from "
                                        + name));
    }

    /** A replica set ends with its last member. */
    private static boolean isForgotten(
            Controllers controllers, String address, String name, String ids) {
        return ids.isEmpty()
                || Asked.of(address, () -> controllers.groups(address, List.of(name)))
                        .answer()
                        .filter(it -> !it.replicasInfoTable().containsKey(name))
                        .isPresent();
    }
}
