package io.apogeemq.admin.cli.metadata;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Context;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.cli.user.ChangeFollowUp;
import io.apogeemq.admin.cluster.ReplicaSetInventory;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.WaitProgress;
import io.apogeemq.admin.operations.metadata.ApplyFile;
import io.apogeemq.admin.operations.metadata.ApplyPlan;
import io.apogeemq.admin.operations.metadata.ImportPlan;
import io.apogeemq.admin.operations.metadata.InvalidFile;
import io.apogeemq.admin.operations.metadata.ReplicaSet;
import io.apogeemq.admin.operations.user.UserEdit;
import io.apogeemq.client.admin.ServerUnreachableException;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.NameServersUnreachableException;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.code.ResponseCode;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.cli.Option;

/**
 * Gives a cluster the settings, topics, groups and users of YAML files. Nothing is changed unless all files are valid and all masters answer.
 *
 * <p>Threads: the main thread, and one for each replica set, with more for its users.
 */
public final class Apply {
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Invocation call;
    private final long waitNanos;
    private final long beganNanos;
    private final ApplyFile file;
    private final Set<ImportPlan.Change> made = new LinkedHashSet<>(); // by all attempts
    private final Map<List<String>, ImportPlan.Change> unsure =
            new LinkedHashMap<>(); // of failed ones
    private final Set<String> warned = ConcurrentHashMap.newKeySet();
    private final WaitProgress progress;
    private OptionalLong disturbedNanos = OptionalLong.empty();

    private Apply(Invocation call) {
        this.call = call;
        waitNanos = TimeUnit.SECONDS.toNanos(call.arguments().intOr("wait", 0, 0, 86_400));
        file = new ApplyFile(call.arguments().all("filename"), call.environment());
        beganNanos = call.clock().nanoTime();
        progress = new WaitProgress(call.clock(), call::warn);
    }

    public static Command command() {
        return Command.named("apply", Subject.METADATA)
                .purpose("create or update the settings, topics, groups and users of YAML files")
                .with(
                        OptionTexts.repeatable(
                                OptionTexts.required(
                                        "f",
                                        "filename",
                                        "files, folders or patterns; queues and quotas count on each replica set")))
                .value("c", "clusterName", "name of the cluster, if there are several")
                .flag(null, "dryRun", "only show what would change")
                .value("wait", "seconds to wait for a cluster that is starting (default: 0)")
                .with(brokersOption())
                .examples(
                        "-f shop.yaml --dryRun",
                        "-f topics.yaml -f teams/*.yaml",
                        "-f shop.yaml --wait 120 --brokers broker-a,broker-b")
                .runs(call -> new Apply(call).run());
    }

    static Option brokersOption() {
        return OptionTexts.value(
                "brokers", "replica sets that must have a master (default: all known ones)");
    }

    static List<ReplicaSet> replicaSets(Invocation call, Duration patience) {
        Set<String> expected =
                call.arguments().text("brokers").stream()
                        .flatMap(it -> Stream.of(it.split("[,;\\s]+")))
                        .filter(it -> !it.isEmpty())
                        .collect(Collectors.toSet());
        Optional<String> cluster =
                call.arguments()
                        .text("clusterName")
                        .or(
                                () ->
                                        call.context()
                                                .filter(
                                                        it ->
                                                                it.nameServers()
                                                                        .equals(call.nameServers()))
                                                .flatMap(Context::clusterName));
        return AppliedSets.allOf(call, cluster, expected, patience);
    }

    private void run() {
        file.emptyFiles().forEach(it -> call.warn("'" + it + "' is empty"));
        try {
            while (!attempt()) {
                call.pause(PAUSE_NANOS);
            }
        } catch (InvalidFile e) {
            e.getMessage().lines().forEach(call::warn);
            call.answerMembers(json -> json.objects("mistakes", e.mistakes()), out -> {});
            throw new CommandFailed("the file was not applied; mistakes: " + e.mistakes().size());
        }
    }

    /** Returns false if it is worth another one. */
    private boolean attempt() {
        boolean isDryRun = call.arguments().has("dryRun");
        ApplyPlan plan;
        try {
            plan =
                    file.plan(
                            call.admin(),
                            replicaSets(call, Duration.ZERO),
                            call.credentials().accessKey());
            if (!isDryRun) {
                plan.fixOrders();
            }
        } catch (MqException e) {
            file.requireNoMistake();
            if (waitsAfter(e)) {
                return false;
            }
            throw e;
        }
        // Asked now, because the file may change the password that this run signs with.
        List<ApplyPlan.Undeclared> undeclared = plan.undeclared();
        Targets targets = Targets.ofAddresses(plan.addresses());
        if (!isDryRun) {
            targets.together(
                    call.fanout(), address -> plan.applyTo(address, call.fanout(), this::warnOnce));
            targets.together(call.fanout(), address -> plan.applyToSigner(address, this::warnOnce));
        }
        noteMade(plan, targets.done());
        boolean canStillSign = followUp(plan);
        if (canStillSign && targets.failures().values().stream().anyMatch(this::waitsAfter)) {
            return false;
        }
        report(plan, undeclared, targets, isDryRun);
        return true;
    }

    private void warnOnce(String text) {
        if (warned.add(text)) {
            call.warn(text);
        }
    }

    /** A failed attempt has made those of its changes that the next plan lacks. */
    private void noteMade(ApplyPlan plan, List<String> done) {
        List<ImportPlan.Change> changes = plan.changes();
        changes.forEach(it -> unsure.remove(plan.keyOf(it)));
        made.addAll(unsure.values());
        unsure.clear();
        for (ImportPlan.Change change : changes) {
            if (done.contains(change.broker())) {
                made.add(change);
            } else {
                unsure.put(plan.keyOf(change), change);
            }
        }
    }

    /** Without {@code --wait}, the command still outlasts a hand-over or an election. */
    private boolean hasTimeFor(MqException failure) {
        long now = call.clock().nanoTime();
        if (call.arguments().has("wait")) {
            return now - beganNanos < waitNanos;
        }
        disturbedNanos = OptionalLong.of(disturbedNanos.orElse(now));
        boolean mayPass =
                failure instanceof AppliedSets.NoMaster
                        || failure instanceof ServerUnreachableException
                        || (failure instanceof BrokerRefusedException
                                && failure.category() == ErrorCategory.BUSY);
        return mayPass && now - disturbedNanos.getAsLong() < ReplicaSetInventory.PATIENCE.toNanos();
    }

    /** Does for changed super users what updateUser does. Returns whether this run's password is still valid. */
    private boolean followUp(ApplyPlan plan) {
        Set<UserEdit> edits = new HashSet<>();
        for (String address : plan.addresses()) {
            for (UserEdit edit : plan.editedSuperUsers(address)) {
                if (edits.add(edit)) {
                    new ChangeFollowUp(call, edit).run(address);
                }
            }
        }
        return edits.stream().noneMatch(it -> it.name().equals(call.credentials().accessKey()));
    }

    private boolean waitsAfter(MqException failure) {
        boolean isFinal =
                failure instanceof BrokerRefusedException refused
                        && refused.code() == ResponseCode.INVALID_PARAMETER;
        if (isFinal || !hasTimeFor(failure)) {
            return false;
        }
        String stage =
                failure instanceof NameServersUnreachableException
                        ? "no NameServer answers yet"
                        : "not all replica sets are ready yet";
        progress.report(WaitProgress.Step.of(stage, 0), call.withAdvice(failure.getMessage()));
        return true;
    }

    private void report(
            ApplyPlan plan,
            List<ApplyPlan.Undeclared> undeclared,
            Targets targets,
            boolean isDryRun) {
        plan.notes().forEach(call::warn);
        List<String> kept = plan.undeclaredValues();
        targets.finish(
                call,
                json ->
                        json.objects("changes", made)
                                .member("dryRun", isDryRun)
                                .strings("notes", plan.notes())
                                .member(
                                        "undeclared",
                                        lists -> {
                                            lists.beginObject();
                                            undeclared.forEach(
                                                    it -> lists.strings(it.kind(), it.names()));
                                            lists.endObject();
                                        })
                                .strings("undeclaredValues", kept),
                out -> ChangeTable.print(out, made, plan.addresses()));
        if (plan.hasSeveralSets() && made.stream().anyMatch(it -> !it.kind().equals("setting"))) {
            call.line("queues and quotas count on each replica set");
        }
        undeclared.stream()
                .filter(it -> !it.names().isEmpty())
                .forEach(it -> call.line(it.sentence()));
        kept.forEach(call::line);
        if (!kept.isEmpty()) {
            call.line(
                    "add those values to the file, or change them; 'mqadmin updateTopic' and 'mqadmin updateSubGroup' remove a quota or another attribute with --attributes -NAME");
        }
        int staying = plan.notes().size() + kept.size();
        String result = isDryRun ? "dry run, nothing was changed" : "applied";
        call.line(
                (made.isEmpty()
                                ? "nothing to change"
                                : result + "; changes: " + ChangeTable.count(made))
                        + (staying == 0 ? "" : "; differences that stay: " + staying));
        if (!plan.isComplete()) {
            throw new CommandFailed(
                    "the cluster still differs from the file; follow the notes above, or change the file");
        }
    }
}
