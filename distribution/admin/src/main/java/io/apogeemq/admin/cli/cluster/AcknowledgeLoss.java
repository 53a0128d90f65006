package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.UsageProblem;

/** Ends a broker's report of lost messages. Threads: confined to the main thread. */
public final class AcknowledgeLoss {
    private AcknowledgeLoss() {}

    public static Command command() {
        return Command.named("acknowledgeLoss", Subject.CLUSTER)
                .needsNamedTarget() // it gives up messages
                .destructive()
                .purpose("stop doctor from reporting the messages that a broker has lost")
                .with(
                        OptionTexts.oneOf(
                                OptionTexts.value(
                                        "b",
                                        "brokerAddr",
                                        "address of the broker that reports the loss"),
                                OptionTexts.value(
                                        "c",
                                        "clusterName",
                                        "all losses of all brokers of this cluster, as after a restore")))
                .value(
                        "upTo",
                        "number of the last loss to acknowledge, as doctor prints it; default: all")
                .examples("-b 192.0.2.1:10911 --upTo 3", "-c DefaultCluster")
                .runs(AcknowledgeLoss::run);
    }

    private static void run(Invocation call) {
        if (call.arguments().has("clusterName")) {
            acknowledgeAll(call);
            return;
        }
        String address = call.arguments().require("brokerAddr");
        long upTo = call.arguments().longOr("upTo", Long.MAX_VALUE, 1, Long.MAX_VALUE);
        call.admin().cluster().acknowledgeLoss(address, upTo);
        call.answerMembers(
                json -> json.member("broker", address),
                out -> out.println(address + ": acknowledged"));
    }

    private static void acknowledgeAll(Invocation call) {
        if (call.arguments().has("upTo")) {
            throw new UsageProblem("--upTo needs -b, because each broker numbers its own losses");
        }
        Targets targets = Targets.withSlaves(call, IfMissing.GO_ON);
        targets.each(
                address -> {
                    call.admin().cluster().acknowledgeLoss(address, Long.MAX_VALUE);
                    call.line(address + ": acknowledged");
                });
        targets.finish(call, json -> {});
    }
}
