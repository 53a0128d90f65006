package io.apogeemq.admin.group;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Existence;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.Targets;
import io.apogeemq.admin.operation.GroupDeletion;
import io.apogeemq.admin.operation.GroupEdit;
import org.apache.commons.cli.Option;

/**
 * Deletes a consumer group with its retry and dead-letter topics. Deleting a missing group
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
                                .desc("true: also delete its offsets (default: false)")
                                .get())
                .examples("-c DefaultCluster -g billing -r true")
                .runs(DeleteSubGroup::run);
    }

    private static void run(Invocation call) {
        String group = call.arguments().require("groupName");
        boolean removesOffsets = call.arguments().booleanOr("removeOffset", false);
        String clusterName = call.arguments().text("clusterName").orElse("");
        String suffix = clusterName.isEmpty() ? "" : " in cluster [" + clusterName + "]";
        var deletion = new GroupDeletion(call.admin(), group, removesOffsets);
        Targets targets = Targets.of(call);
        Existence before = Existence.on(targets, it -> GroupEdit.exists(call.admin(), it, group));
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
        if (!removesOffsets && before != Existence.ABSENT) {
            call.warn(
                    "The offsets of group '%s' are kept, so a new group of that name goes on from them. Repeat the command with -r true to remove them."
                            .formatted(group));
        }
        before.warnIfAbsent(call, "group '" + group + "'; 'mqadmin groupList' lists the names");
    }
}
