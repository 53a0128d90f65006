package io.apogeemq.admin.cluster;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.Subject;

/** Ends a broker's report of lost messages. Threads: confined to the main thread. */
public final class AcknowledgeLoss {
    private AcknowledgeLoss() {}

    public static Command command() {
        return Command.named("acknowledgeLoss", Subject.CLUSTER)
                .purpose("stop doctor from reporting the messages that a broker has lost")
                .required("b", "brokerAddr", "address of the broker that reports the loss")
                .value(
                        "upTo",
                        "number of the last loss to acknowledge, as doctor prints it; default: all")
                .examples("-b 192.0.2.1:10911 --upTo 3")
                .runs(AcknowledgeLoss::run);
    }

    private static void run(Invocation call) {
        String address = call.arguments().require("brokerAddr");
        long upTo = call.arguments().longOr("upTo", Long.MAX_VALUE, 1, Long.MAX_VALUE);
        call.admin().cluster().acknowledgeLoss(address, upTo);
        call.answerMembers(
                json -> json.member("broker", address),
                out -> out.println(address + ": acknowledged"));
    }
}
