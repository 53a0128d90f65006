package io.apogeemq.admin.operations.migrate;

import static io.apogeemq.admin.operations.migrate.Progress.unless;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.Controllers;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.controller.ElectionReason;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Group;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Replica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gives a replica set its first master at new controllers. No store shows whether it has every
 * confirmed message; only the old controllers know that. So the master comes from their in-sync set.
 *
 * <p>All of that set must run, because Apache's master by default acknowledges messages that the
 * others lack. The new controllers refuse a member whose log is behind another's. Keeps no state.
 */
public final class ControllerChange {
    private final Controllers controllers;
    private final String from;
    private final String to;
    private final String brokerName;
    private final Progress progress;

    public ControllerChange(
            Controllers controllers, String from, String to, String brokerName, Progress progress) {
        this.controllers = controllers;
        this.from = from;
        this.to = to;
        this.brokerName = brokerName;
        this.progress = progress;
    }

    /** Waits until an election is safe, and returns the address of the likely master. */
    public String check() {
        return isDone() ? master() : candidates().get(0).brokerAddress();
    }

    /** Returns the address of the master. */
    public String run() {
        if (!isDone()) {
            List<Replica> candidates = candidates();
            progress.say("Step 2: elect the master");
            progress.await("election", () -> isDone() ? Optional.empty() : elect(candidates));
        }
        progress.await("master", () -> unless(!master().isEmpty(), "see getSyncStateSet"));
        return master();
    }

    private boolean isDone() {
        Optional<Group> group = at(to).filter(it -> it.masterEpoch() > 0);
        if (group.filter(it -> it.reason() == ElectionReason.FIRST).isPresent()) {
            throw new CommandFailed(
                    ("controller '%s' has taken '%s' for a new replica set, because a broker with an"
                                    + " empty store came first. Stop all its brokers, run cleanBrokerMetadata"
                                    + " there, and start the last master first")
                            .formatted(to, brokerName));
        }
        return group.isPresent();
    }

    /** The old in-sync set under its new ids, the last master first. */
    private List<Replica> candidates() {
        progress.say("Step 1: find the brokers that have every confirmed message");
        progress.await(
                "old brokers stopped",
                () -> {
                    List<String> running = addresses(old().members().filter(Replica::alive));
                    return unless(
                            running.isEmpty(),
                            running + " still report to '" + from + "'; stop them");
                });
        Group old = old();
        List<Replica> inSync = new ArrayList<>(old.recordedSet());
        inSync.sort(Comparator.comparing(it -> it.brokerId() != old.masterBrokerId()));
        List<Replica> found = new ArrayList<>();
        progress.await(
                "in-sync set " + addresses(inSync.stream()) + " started",
                () -> find(inSync, old, found));
        return found;
    }

    private Optional<String> find(List<Replica> inSync, Group old, List<Replica> found) {
        found.clear();
        List<Replica> running =
                at(to).stream().flatMap(Group::members).filter(Replica::alive).toList();
        for (Replica member : inSync) {
            Optional<Replica> same =
                    running.stream().filter(it -> isSame(member, it, old)).findFirst();
            if (same.isEmpty()) {
                return Optional.of(
                        ("start the broker on the store of '%s' (id %d), with '%s' in its controllerAddr."
                                        + " If that store is lost, name another broker with electMaster")
                                .formatted(member.brokerAddress(), member.brokerId(), to));
            }
            found.add(same.get());
        }
        return Optional.empty();
    }

    /** A broker that has lost its identity file may get another's id, so a known address counts more. */
    private static boolean isSame(Replica member, Replica now, Group old) {
        return addresses(old.members()).contains(now.brokerAddress())
                ? now.brokerAddress().equals(member.brokerAddress())
                : now.brokerId() == member.brokerId();
    }

    private Optional<String> elect(List<Replica> candidates) {
        String refusal = "";
        for (Replica candidate : candidates) {
            try {
                controllers.electMaster(to, "", brokerName, candidate.brokerId());
                return Optional.empty();
            } catch (BrokerRefusedException e) {
                if (e.code() != ResponseCode.CONTROLLER_ELECT_MASTER_FAILED) {
                    throw new CommandFailed(e.getMessage());
                }
                refusal = e.remark();
            }
        }
        return Optional.of(refusal);
    }

    private String master() {
        return at(to).map(Group::masterAddress).orElse("");
    }

    private Group old() {
        return at(from).filter(it -> !it.recordedSet().isEmpty())
                .orElseThrow(
                        () ->
                                new CommandFailed(
                                        "controller '%s' knows no in-sync set of '%s'; --from must name one that has led it"
                                                .formatted(from, brokerName)));
    }

    private Optional<Group> at(String controller) {
        return Optional.ofNullable(
                controllers
                        .groups(controller, List.of(brokerName))
                        .replicasInfoTable()
                        .get(brokerName));
    }

    private static List<String> addresses(Stream<Replica> members) {
        return members.map(Replica::brokerAddress).toList();
    }
}
