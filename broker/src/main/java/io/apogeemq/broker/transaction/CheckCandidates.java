package io.apogeemq.broker.transaction;

import io.apogeemq.broker.group.ProducerGroups;
import io.apogeemq.broker.group.ProducerMember;
import io.apogeemq.broker.group.TransactionSender;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.transport.Connection;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The connected producers of a group, ranked by how likely they are to know one transaction. Applications may share a
 * group, and a checker usually rolls back what it does not know.
 *
 * <p>Threads: confined to one; it describes one moment.
 */
final class CheckCandidates {
    private final String group;
    private final String topic;
    private final InetSocketAddress bornHost;
    private final boolean trustsBornHost;
    private final Optional<TransactionSender> sender;

    // Each member is in one of these, by what it has sent to this broker.
    private final List<ProducerMember> own = new ArrayList<>();
    private final List<ProducerMember> ofTopic = new ArrayList<>();
    private final List<ProducerMember> idle = new ArrayList<>();
    private final List<ProducerMember> ofOtherTopics = new ArrayList<>();

    private final ProducerGroups producers;

    CheckCandidates(ProducerGroups producers, HalfRecord half) {
        this(
                producers,
                half.producerGroup(),
                half.record().addressedTopic(),
                half.record().bornSocket(),
                half.record().queueOffset(),
                false);
    }

    /** @param mayHaveRelayed whether a member may have sent it through this broker, which leaves no note */
    CheckCandidates(
            ProducerGroups producers,
            String group,
            String topic,
            InetSocketAddress bornHost,
            long queueOffset,
            boolean mayHaveRelayed) {
        this.producers = producers;
        this.group = group;
        this.topic = topic;
        this.bornHost = bornHost;
        this.sender = producers.senders().find(bornHost, queueOffset, group, topic);
        this.trustsBornHost = mayHaveRelayed || sender.isPresent();
        for (ProducerMember member : producers.members(group)) {
            // Any user can join a producer group, but only one who may send to the topic sees the
            // message.
            if (member.connection().isOpen()
                    && member.connection().isWritable()
                    && member.rights().mayUse(topic, Rights.PUB)) {
                rank(member, producers.senders().topicsOf(member, group));
            }
        }
    }

    private void rank(ProducerMember member, Set<String> sentTo) {
        if (trustsBornHost && member.connection().remoteAddress().equals(bornHost)) {
            own.add(0, member);
        } else if (isOfOtherApplication(sentTo)) {
            ofOtherTopics.add(member);
        } else if (sender.isPresent() && sender.get().is(member)) {
            own.add(member);
        } else {
            (sentTo.contains(topic) ? ofTopic : idle).add(member);
        }
    }

    /** An application may have several topics, so those of the sender don't count. */
    private boolean isOfOtherApplication(Set<String> sentTo) {
        return !sentTo.isEmpty()
                && !sentTo.contains(topic)
                && sender.filter(it -> it.hasSentToAll(group, sentTo)).isEmpty();
    }

    boolean isEmpty() {
        return own.isEmpty() && ofTopic.isEmpty() && idle.isEmpty() && ofOtherTopics.isEmpty();
    }

    /** Whether anybody is known to have sent to the topic, connected or not. */
    boolean knowsSenders() {
        return sender.isPresent() || !own.isEmpty() || !ofTopic.isEmpty();
    }

    /** The sender, if it is known but is no member of the group here. */
    Optional<TransactionSender> missingSender() {
        return sender.filter(any -> own.isEmpty());
    }

    /** Whether the sender is connected, but has sent no heartbeat on that connection. */
    boolean hasNamelessSender() {
        return sender.filter(it -> it.clientId().isEmpty())
                .flatMap(it -> it.connectionFor(topic))
                .isPresent();
    }

    /** Whether this connection may belong to another application: it has not sent to the topic, and the group is shared. */
    boolean isStranger(Connection connection) {
        return others(0).stream().anyMatch(it -> it.connection().equals(connection)) && isShared();
    }

    /** Whether the group is known to have the application of this transaction, and another one. */
    boolean isShared() {
        return knowsSenders() && producers.senders().hasSender(group, this::isOfOtherApplication);
    }

    /** The sender, and then the others that have sent to the topic. The turn spreads questions among those. */
    List<ProducerMember> senders(long turn) {
        return joined(own, rotated(ofTopic, turn));
    }

    /** The idle members that may be the sender under another name. */
    List<ProducerMember> successors(long ageMillis, long turn) {
        // Apache's VIP channel and proxy send their heartbeats on another connection than their
        // messages. A relayed sender never has a name here.
        boolean isNameless =
                sender.filter(it -> it.clientId().isEmpty() && !it.isRelayed()).isPresent();
        return rotated(idle, turn).stream()
                .filter(
                        it ->
                                producers.millisInGroup(it) <= ageMillis
                                        || (isNameless && isAtBornHost(it)))
                .toList();
    }

    private boolean isAtBornHost(ProducerMember member) {
        return member.connection().remoteAddress().getAddress().equals(bornHost.getAddress());
    }

    /** Those that have not sent to the topic, the idle ones first. */
    List<ProducerMember> others(long turn) {
        return joined(rotated(idle, turn), rotated(ofOtherTopics, turn));
    }

    /** One of each kind among the others, so that no crowd of one kind delays the question to the right one. */
    List<ProducerMember> someOthers(long turn, List<ProducerMember> except) {
        return Stream.of(idle, ofOtherTopics)
                .map(kind -> kind.stream().filter(it -> !except.contains(it)).toList())
                .flatMap(kind -> oneOf(kind, turn).stream())
                .toList();
    }

    static List<ProducerMember> oneOf(List<ProducerMember> members, long turn) {
        return rotated(members, turn).stream().limit(1).toList();
    }

    private static List<ProducerMember> rotated(List<ProducerMember> members, long turn) {
        int first = members.isEmpty() ? 0 : Math.floorMod(turn, members.size());
        return joined(members.subList(first, members.size()), members.subList(0, first));
    }

    private static List<ProducerMember> joined(
            List<ProducerMember> first, List<ProducerMember> then) {
        List<ProducerMember> all = new ArrayList<>(first);
        all.addAll(then);
        return all;
    }
}
