package io.apogeemq.admin.cli.user;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.common.access.Resource;
import io.apogeemq.remoting.protocol.user.AccessExplanation;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.Map;

/** Asks brokers whether a user may do something, and which rule decides. */
public final class ExplainAccess {
    private static final int DENIED = 3;

    private ExplainAccess() {}

    public static Command command() {
        return Command.named("explainAccess", Subject.USERS)
                .readsOnly()
                .purpose("say whether a user may do something, and which rule decides")
                .with(OptionTexts.brokerOrCluster())
                .required("u", "username", "name of the user")
                .required("a", "action", "Pub, Sub, Create, Update, Delete, Get or List")
                .required(
                        "r",
                        "resource",
                        "like Topic:orders, Group:billing or Cluster:DefaultCluster")
                .value("i", "sourceIp", "the client's address (default: this machine's)")
                .examples("-c DefaultCluster -u billing -a Sub -r Topic:orders -i 10.0.0.7")
                .runs(ExplainAccess::run);
    }

    private static void run(Invocation call) {
        String name = call.arguments().require("username");
        Action action = UserOptions.required(call, "action", Action::parse);
        Resource resource = UserOptions.required(call, "resource", Resource::parse);
        if (resource.isPrefix()) {
            throw new UsageProblem("--resource must name one topic, group or cluster, without *");
        }
        String from =
                UserOptions.optional(call, "sourceIp", IpAddress::parse)
                        .map(IpAddress::toString)
                        .orElse("");
        Targets targets = Targets.of(call, IfMissing.SHOW);
        Map<String, AccessExplanation> answers = new LinkedHashMap<>();
        targets.each(
                it ->
                        answers.put(
                                it,
                                call.admin().users().explain(it, name, action, resource, from)));
        targets.finish(
                call,
                json -> json.objectsByName("explanations", answers),
                out ->
                        answers.forEach(
                                (broker, answer) -> print(out, broker, name, action, answer)));
        if (!answers.values().stream().allMatch(AccessExplanation::isAllowed)) {
            call.exitWith(DENIED);
        }
    }

    private static void print(
            PrintStream out, String broker, String name, Action action, AccessExplanation answer) {
        out.println(
                broker
                        + ": "
                        + (answer.isAllowed() ? "ALLOWED " : "DENIED ")
                        + action
                        + " on "
                        + answer.resource()
                        + " for "
                        + name
                        + " from "
                        + answer.sourceIp());
        out.println("  because " + answer.reason());
        answer.overruled().forEach(rule -> out.println("  overruled: " + rule));
        answer.notes().forEach(note -> out.println("  note: " + note));
    }
}
