package io.apogeemq.admin.cli.user;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.ReplicaSetInventory;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.WaitProgress;
import io.apogeemq.admin.operations.user.OldPasswordUse;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.concurrent.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What the commands say and await about the clients that have a user's previous password. Threads: confined to the main thread. */
final class Rotations {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Invocation call;
    private final String user;

    Rotations(Invocation call, String user) {
        this.call = call;
        this.user = user;
    }

    /** Asks the masters and slaves of the sets that the command names. */
    OldPasswordUse ask(Duration quiet) {
        Optional<String> one = call.arguments().text("brokerAddr");
        if (one.isPresent() && !call.hasNameServers()) {
            return OldPasswordUse.ask(
                    call.admin(), call.fanout(), List.of(one.get()), List.of(), user, quiet);
        }
        ReplicaSetInventory all = ReplicaSetInventory.take(call.admin(), call.fanout());
        ReplicaSetInventory named =
                call.arguments().text("clusterName").map(all::inCluster).orElse(all);
        List<String> sets =
                named.brokers().stream()
                        .filter(it -> one.map(it.address()::equals).orElse(true))
                        .map(BrokerNode::brokerName)
                        .toList();
        List<String> addresses =
                Stream.concat(
                                one.stream(),
                                named.brokers().stream()
                                        .filter(it -> sets.contains(it.brokerName()))
                                        .map(BrokerNode::address))
                        .distinct()
                        .toList();
        List<String> missing =
                one.isPresent()
                        ? List.of()
                        : named.missing().stream().map(ReplicaSetInventory.Missing::text).toList();
        return OldPasswordUse.ask(call.admin(), call.fanout(), addresses, missing, user, quiet);
    }

    /** For a command that must go on without the answer. */
    Optional<OldPasswordUse> tryAsk() {
        return Asked.of(user, () -> ask(OldPasswordUse.QUIET_TIME)).answer();
    }

    /** So that the quiet time counts from now. A later question would begin it too. */
    void beginWatch() {
        tryAsk();
    }

    /** Returns when no client has used the previous password for the quiet time, or fails after the wait. */
    void awaitUnused() {
        Duration quiet =
                Duration.ofSeconds(
                        call.arguments()
                                .intOr(
                                        "quiet",
                                        (int) OldPasswordUse.QUIET_TIME.toSeconds(),
                                        1,
                                        604_800));
        Duration wait = Duration.ofSeconds(call.arguments().intOr("wait", 0, 0, 604_800));
        Deadline deadline = Deadline.after(wait, call.clock());
        var progress = new WaitProgress(call.clock(), call::warn);
        for (OldPasswordUse use = ask(quiet); !use.isUnused(); use = ask(quiet)) {
            if (deadline.hasPassed()) {
                throw new CommandFailed(
                        "both passwords stay valid, because "
                                + use.obstacle()
                                + "; try again, or add --wait SECONDS");
            }
            progress.report(
                    WaitProgress.Step.of("the old password may be in use", use.clients().size()),
                    use.obstacle());
            call.pause(PAUSE.toNanos());
        }
    }
}
