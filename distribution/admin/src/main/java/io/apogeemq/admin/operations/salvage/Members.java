package io.apogeemq.admin.operations.salvage;

import io.apogeemq.admin.operations.JobContext;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.salvage.SalvageList;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/** Finds the running members of a cluster's replica sets, at both sites. Threads: confined to the main thread. */
public final class Members {
    /** A member that is away for longer has stopped. It is missed only if it has something to salvage. */
    private static final Duration ROLE_CHANGE = Duration.ofSeconds(15);

    /** A member, and what it has answered. */
    record Member(BrokerNode node, SalvageList has) {
        String address() {
            return node.address();
        }
    }

    /** @param silent why members that are registered have not answered */
    record Survey(List<Member> members, List<String> silent) {
        /** Empty also while two members take themselves for the master. */
        Optional<Member> master() {
            List<Member> active = members.stream().filter(it -> it.has.isActive()).toList();
            return active.size() == 1 ? Optional.of(active.get(0)) : Optional.empty();
        }
    }

    /** @param missedNanos since when it has not answered */
    private record Seen(Member member, int openParts, OptionalLong missedNanos) {}

    private final JobContext call;
    private final String cluster;
    private final Set<String> silentNameServers = new HashSet<>();

    /** Asked again even if no NameServer names them: a member is not registered while it changes its role or its log. */
    private final Map<String, Seen> expected = new TreeMap<>(); // by address

    public Members(JobContext call, String cluster) {
        this.call = call;
        this.cluster = cluster;
    }

    Survey of(String brokerName) {
        var survey = new Survey(new ArrayList<>(), new ArrayList<>());
        Set<String> asked = new HashSet<>();
        ask(call.admin().cluster().brokers(cluster), brokerName, asked, survey);
        List<String> otherSite =
                survey.members.stream()
                        .flatMap(it -> it.has.otherNameServers().stream())
                        .distinct()
                        .toList();
        for (String nameServer : otherSite) {
            ask(brokersAt(nameServer), brokerName, asked, survey);
        }
        long now = call.clock().nanoTime();
        expected.values()
                .removeIf(
                        it ->
                                it.openParts == 0
                                        && now - it.missedNanos.orElse(now)
                                                > ROLE_CHANGE.toNanos());
        ask(
                expected.values().stream().map(it -> it.member.node).toList(),
                brokerName,
                asked,
                survey);
        expected.replaceAll(
                (address, it) ->
                        asked.contains(address)
                                ? new Seen(
                                        it.member,
                                        it.openParts,
                                        OptionalLong.of(it.missedNanos.orElse(now)))
                                : it);
        survey.members.forEach(
                it ->
                        expected.put(
                                it.address(),
                                new Seen(it, it.has.parts().size(), OptionalLong.empty())));
        return survey;
    }

    /** One of its parts is salvaged. After the last, a member that the plan has moved leaves at once. */
    void ended(Member holder) {
        expected.computeIfPresent(
                holder.address(),
                (address, it) -> new Seen(it.member, it.openParts - 1, it.missedNanos));
    }

    private void ask(
            List<BrokerNode> brokers, String brokerName, Set<String> asked, Survey survey) {
        for (BrokerNode broker : brokers) {
            if (broker.brokerName().equals(brokerName) && asked.add(broker.address())) {
                try {
                    survey.members.add(
                            new Member(broker, call.admin().salvage().list(broker.address())));
                } catch (MqException e) {
                    requireAllowed(e);
                    survey.silent.add(e.getMessage());
                }
            }
        }
    }

    /** No repeat helps a user who lacks the right. */
    static void requireAllowed(MqException failure) {
        if (failure instanceof BrokerRefusedException it
                && it.code() == ResponseCode.NO_PERMISSION) {
            throw failure;
        }
    }

    /** The other site may be gone for good. */
    private List<BrokerNode> brokersAt(String nameServer) {
        try {
            return silentNameServers.contains(nameServer)
                    ? List.of()
                    : call.admin().salvage().brokersAt(nameServer, cluster);
        } catch (MqException e) {
            silentNameServers.add(nameServer);
            call.warn("a NameServer of the other site is left out: " + e.getMessage());
            return List.of();
        }
    }

    /** The master of another replica set that takes messages for a topic. Each run finds the same one. */
    Optional<String> otherMasterOf(String topic, String ownName) {
        return call.admin().topics().findRoute(topic).stream()
                .flatMap(it -> it.queueDatas().stream())
                .filter(
                        it ->
                                QueuePermission.isWritable(it.perm())
                                        && !it.brokerName().equals(ownName))
                .map(QueueData::brokerName)
                .sorted()
                .map(this::of)
                .filter(
                        it ->
                                !it.members.isEmpty()
                                        || !it.silent.isEmpty()) // else of another cluster
                .findFirst()
                .map(it -> it.master().orElseThrow(() -> noMasterFor(topic)).address());
    }

    private static MqException noMasterFor(String topic) {
        return new MqException(
                ErrorCategory.BUSY, "the replica set that has topic '" + topic + "' has no master");
    }
}
