package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.Quorum;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Slaves that are behind, disconnected or gone. A master that never had one is in order. */
final class SlavesOutOfSync implements Check {
    private static final Pattern LEFT =
            Pattern.compile("^(\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\dZ) slave (\\S+) left: ");

    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        Set<String> reported = new HashSet<>(); // addresses of slaves
        for (List<BrokerFacts> members : cluster.byName()) {
            BrokerFacts master = members.get(0);
            if (master.isStandby()) {
                continue; // it reports its master, not its slaves
            }
            if (master.node().isMaster() && (members.size() > 1 || needsSlave(master))) {
                master.replication()
                        .neededFor(Kind.SLAVE_OUT_OF_SYNC, findings)
                        .ifPresent(status -> compare(members, status, reported, findings));
            }
            if (master.node().isMaster() && !master.isElected()) {
                master.replication().answer().ifPresent(status -> left(members, status, findings));
            }
        }
        for (Quorum controllers : cluster.controllers()) {
            controllers
                    .elections()
                    .neededFor(Kind.SLAVE_OUT_OF_SYNC, findings)
                    .ifPresent(
                            it ->
                                    unelectable(
                                            cluster,
                                            it,
                                            controllers.elections().server(),
                                            reported,
                                            findings));
        }
    }

    private static boolean needsSlave(BrokerFacts master) {
        return !master.isElected()
                && master.setting(BrokerConfigKeys.BROKER_ROLE).equalsIgnoreCase("SYNC_MASTER");
    }

    private static void compare(
            List<BrokerFacts> members, HaStatus status, Set<String> reported, Findings findings) {
        BrokerFacts master = members.get(0);
        for (HaStatus.Replica replica : status.replicas()) {
            if (!replica.isInSync()) {
                reported.add(replica.address());
                findings.add(
                        finding(master, Severity.WARNING)
                                .text("slave", replica.address())
                                .bytes("bytesBehind", replica.bytesBehind()));
            }
        }
        List<BrokerFacts> slaves = members.subList(1, members.size());
        if (slaves.size() > status.replicas().size()) {
            disconnected(master, slaves, status, reported, findings);
        } else if (status.replicas().isEmpty()) {
            findings.add(finding(master, Severity.CRITICAL).variant("alone"));
        }
    }

    /** RocketMQ's master knows a slave by the port that it connects from, so all are suspects. */
    private static void disconnected(
            BrokerFacts master,
            List<BrokerFacts> slaves,
            HaStatus status,
            Set<String> reported,
            Findings findings) {
        List<String> suspects =
                slaves.stream()
                        .map(it -> it.node().address())
                        .filter(
                                address ->
                                        status.replicas().stream()
                                                .noneMatch(it -> it.address().equals(address)))
                        .toList();
        reported.addAll(suspects);
        boolean failsSends = needsSlave(master) && status.replicas().isEmpty();
        Finding.Builder finding =
                finding(master, failsSends ? Severity.CRITICAL : Severity.WARNING)
                        .variant("disconnected")
                        .count("count", slaves.size() - status.replicas().size())
                        .names("slaves", suspects);
        // A tail with only changes of tables keeps a slave from following too, but is no loss.
        if (slaves.stream()
                .flatMap(it -> it.replication().answer().stream())
                .anyMatch(it -> it.state().contains(HaStatus.LACKS_CONFIRMED))) {
            finding.command("salvage", "-c", master.node().cluster());
        }
        findings.add(finding);
    }

    /** Nothing says whether it failed or was retired, so the warning ends after a day. */
    private static void left(List<BrokerFacts> members, HaStatus status, Findings findings) {
        BrokerFacts master = members.get(0);
        Matcher left = LEFT.matcher(status.lastChange());
        if (!left.find() || (needsSlave(master) && status.replicas().isEmpty())) {
            return;
        }
        String slave = left.group(2);
        boolean isGone =
                members.stream().noneMatch(it -> it.node().address().equals(slave))
                        && status.replicas().stream().noneMatch(it -> it.address().equals(slave));
        if (isGone) {
            long leftMillis = Instant.parse(left.group(1)).toEpochMilli();
            Severity severity =
                    master.status()
                            .answer()
                            .map(it -> Severity.ofEvent(it.since(leftMillis)))
                            .orElse(Severity.WARNING);
            findings.add(finding(master, severity).variant("left").text("slave", slave));
        }
    }

    /** Only the controller remembers members that are down. */
    private static void unelectable(
            ClusterSnapshot cluster,
            SyncStateData elections,
            String controller,
            Set<String> reported,
            Findings findings) {
        elections
                .replicasInfoTable()
                .forEach(
                        (name, group) ->
                                Stream.concat(
                                                group.notInSyncReplicas().stream(),
                                                group.inSyncReplicas().stream()
                                                        .filter(it -> !it.alive()))
                                        .filter(it -> cluster.isRegistered(name))
                                        .filter(it -> reported.add(it.brokerAddress()))
                                        .forEach(
                                                it -> findings.add(member(it, group, controller))));
    }

    private static Finding.Builder member(
            SyncStateData.Replica member, SyncStateData.Group group, String controller) {
        String name = member.brokerName();
        String address = member.brokerAddress();
        Finding.Builder finding =
                Finding.of(Kind.SLAVE_OUT_OF_SYNC, Severity.WARNING, About.broker(name, address));
        if (!member.alive()
                && group.inSyncReplicas().stream()
                        .anyMatch(it -> it.alive() && it.brokerAddress().equals(address))) {
            return finding.variant("emptied")
                    .command(
                            "cleanBrokerMetadata",
                            "-a",
                            controller,
                            "-bn",
                            name,
                            "-b",
                            Long.toString(member.brokerId()));
        }
        return finding.variant("member").command("getSyncStateSet", "-a", controller, "-b", name);
    }

    private static Finding.Builder finding(BrokerFacts master, Severity severity) {
        return Finding.of(Kind.SLAVE_OUT_OF_SYNC, severity, master.about())
                .command("haStatus", "-b", master.node().address());
    }
}
