package io.apogeemq.admin.cli.group;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Existence;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.group.GroupDeletion;
import io.apogeemq.admin.operations.group.GroupEdit;
import org.apache.commons.cli.Option;

/**
 * Deletes a consumer group with its offsets, and its retry and dead-letter topics. Deleting a missing group
 * succeeds.
 *
 * <p>Threads: confined to the main thread.
 */
public final class DeleteSubGroup {
    private DeleteSubGroup() {}

    public static Command command() {
        return Command.named("deleteSubGroup", Subject.GROUPS)
                .needsNamedTarget() // it can drop offsets
                .destructive()
                .purpose("delete a consumer group")
                .with(OptionTexts.brokerOrCluster())
                .required("g", "groupName", "name of the group")
                .with(
                        Option.builder("r")
                                .longOpt("removeOffset")
                                .hasArg()
                                .optionalArg(true)
                                .desc(
                                        "false: keep its offsets and unread messages for a new group of this name (default: true)")
                                .get())
                .flag(null, "dryRun", "only show how many messages it has yet to read")
                .flag(
                        null,
                        "dropUnconsumed",
                        "go on although it has unread messages, retries or open dead letters")
                .examples(
                        "-c DefaultCluster -g billing",
                        "-c DefaultCluster -g billing --dropUnconsumed")
                .runs(DeleteSubGroup::run);
    }

    private static void run(Invocation call) {
        String group = call.arguments().require("groupName");
        boolean removesOffsets = call.arguments().booleanOr("removeOffset", true);
        String clusterName = call.arguments().text("clusterName").orElse("");
        String suffix = clusterName.isEmpty() ? "" : " in cluster [" + clusterName + "]";
        String missing = "group '" + group + "'; 'mqadmin groupList' lists the names";
        var deletion = new GroupDeletion(call.admin(), group, removesOffsets);
        Targets targets = Targets.of(call);
        Existence before = Existence.on(targets, it -> GroupEdit.exists(call.admin(), it, group));
        if (call.has("dryRun")) {
            Asked<Long> asked = deletion.unreadOn(targets.addresses());
            long unread = asked.answer().orElseThrow(() -> new CommandFailed(untold(asked, group)));
            call.answerMembers(
                    json ->
                            before.write(
                                    json.member("dryRun", true)
                                            .member("groupName", group)
                                            .member("unread", unread)),
                    out ->
                            out.printf(
                                    "Unread messages, with retries and open dead letters: %d%nDry run: nothing was changed%n",
                                    unread));
            before.warnIfAbsent(call, missing);
            return;
        }
        if (removesOffsets && !call.arguments().has("dropUnconsumed")) {
            requireAllRead(deletion.unreadOn(targets.addresses()), group);
        }
        targets.each(
                address -> {
                    String warning = deletion.onBroker(address);
                    if (!warning.isEmpty()) {
                        call.warn(warning);
                    }
                    call.line(
                            "delete subscription group ["
                                    + group
                                    + "] from broker ["
                                    + address
                                    + "]"
                                    + suffix
                                    + " success.");
                });
        if (!clusterName.isEmpty()) { // with a single broker, the others keep the topics and routes
            deletion.deleteRoutes(clusterName, call::warn);
        }
        targets.finish(call, json -> before.write(json.member("groupName", group)));
        before.warnIfAbsent(call, missing);
    }

    private static String untold(Asked<Long> asked, String group) {
        return "broker %s does not tell what group '%s' has yet to read (%s)"
                .formatted(asked.server(), group, asked.problem());
    }

    private static void requireAllRead(Asked<Long> asked, String group) {
        long unread = asked.answer().orElseThrow(() -> refusal(untold(asked, group)));
        if (unread > 0) {
            throw refusal(
                    "group '%s' has %d unread message%s, counting retries and open dead letters"
                            .formatted(group, unread, unread == 1 ? "" : "s"));
        }
    }

    private static CommandFailed refusal(String why) {
        return new CommandFailed(
                "nothing was deleted: "
                        + why
                        + "; add --dropUnconsumed to give its messages up, or -r false to keep them for a new group of this name");
    }
}
