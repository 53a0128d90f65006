package io.apogeemq.admin.cli.metadata;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.metadata.ImportPlan;
import io.apogeemq.admin.operations.metadata.Metadata;
import io.apogeemq.admin.operations.metadata.MetadataFile;
import io.apogeemq.admin.operations.metadata.UsersFile;
import io.apogeemq.admin.operations.topic.TopicSpread;
import io.apogeemq.client.admin.Users;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Applies a file of exportMetadata to a cluster or broker, as {@link ImportPlan} decides. Nothing is
 * changed unless the whole file is valid and all masters answer.
 *
 * <p>Threads: confined to the main thread.
 */
public final class ImportMetadata {
    private ImportMetadata() {}

    public static Command command() {
        return Command.named("importMetadata", Subject.METADATA)
                .needsNamedTarget() // it could spread an ordered topic
                .destructive()
                .purpose("create or update the topics and groups, or the users, of an export")
                .with(OptionTexts.brokerOrCluster())
                .required(
                        "f",
                        "filename",
                        "a file that exportMetadata wrote, ours or RocketMQ's; or a plain_acl.yml")
                .flag(null, "dryRun", "only show what would change")
                .flag(
                        null,
                        "dropUnconsumed",
                        "shorten retentions although unconsumed messages expire")
                .examples(
                        "-c DefaultCluster -f export/metadata.json --dryRun",
                        "-c DefaultCluster -f export/metadata.json")
                .runs(ImportMetadata::run);
    }

    private static void run(Invocation call) {
        String name = call.arguments().require("filename");
        if (name.matches("(?is).*\\.ya?ml")) {
            importUsers(call, accountsIn(call, Path.of(name)));
            return;
        }
        var file = new MetadataFile(name, call::warn);
        Optional<UsersFile> users = file.users();
        if (users.isPresent()) {
            importUsers(call, users.get());
            return;
        }
        Metadata wanted = file.export();
        Targets targets = Targets.of(call);
        Map<String, Metadata> present = new LinkedHashMap<>();
        for (String address : targets.addresses()) {
            present.put(address, Metadata.of(call.admin(), address));
        }
        var plan = new ImportPlan(wanted, present);
        TopicSpread spread = plan.letGroupsFollowTopics(call.admin(), call.hasNameServers());
        plan.notes().forEach(call::warn);
        boolean isDryRun = call.arguments().has("dryRun");
        boolean drops = call.arguments().has("dropUnconsumed");
        if (!drops) {
            targets.addresses().forEach(it -> plan.of(it).requireHarmless(call.admin(), it));
        }
        Set<String> reached = new HashSet<>();
        targets.each(
                address -> {
                    if (!isDryRun) {
                        spread.bringTo(address, call::warn);
                        plan.of(address).applyTo(call.admin(), address, Integer.MAX_VALUE, drops);
                    }
                    reached.add(address);
                });
        List<ImportPlan.Change> changes =
                plan.changes().stream().filter(it -> reached.contains(it.broker())).toList();
        if (!call.isJson()) {
            ChangeTable.print(call.out(), changes, targets.addresses());
        }
        targets.finish(
                call,
                json ->
                        json.objects("changes", changes)
                                .member("dryRun", isDryRun)
                                .strings("notes", plan.notes()));
        call.line(
                changes.isEmpty()
                        ? "nothing to change"
                        : isDryRun
                                ? "dry run, nothing was changed; changes: "
                                        + ChangeTable.count(changes)
                                : "import success; changes: " + ChangeTable.count(changes));
    }

    /** An account that is named like the administrator could lock that one out. */
    private static UsersFile accountsIn(Invocation call, Path file) {
        String first = Targets.of(call).addresses().get(0);
        String cluster = call.admin().cluster().brokerConfig(first).get("brokerClusterName");
        UsersFile all = UsersFile.ofAccounts(file, cluster, call::warn);
        String signer = call.credentials().accessKey();
        if (all.names().contains(signer)) {
            call.warn(
                    "warning: the account '"
                            + signer
                            + "' is left out, since this command signs as that user");
        }
        return new UsersFile(
                all.users().stream().filter(it -> !it.username().equals(signer)).toList(),
                all.acls());
    }

    /** Creates or updates the users on every target. */
    private static void importUsers(Invocation call, UsersFile file) {
        boolean isDryRun = call.arguments().has("dryRun");
        Users brokers = call.admin().users();
        Targets targets = Targets.of(call);
        if (!isDryRun) {
            // The signer comes last everywhere, because sets learn its new password from each
            // other.
            String signer = call.credentials().accessKey();
            targets.together(
                    call.fanout(),
                    address -> file.put(brokers, address, call::warn, it -> !it.equals(signer)));
            targets.together(
                    call.fanout(),
                    address -> file.put(brokers, address, call::warn, signer::equals));
        }
        List<String> names = file.names();
        targets.finish(
                call, json -> json.member("dryRun", isDryRun).strings(UsersFile.USERS, names));
        call.line(
                (isDryRun ? "dry run, nothing was changed" : "import success")
                        + "; users: "
                        + names.size());
    }
}
