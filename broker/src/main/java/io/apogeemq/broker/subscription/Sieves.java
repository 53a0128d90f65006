package io.apogeemq.broker.subscription;

import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.ConsumerMember;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.common.group.ClientGroup;
import io.apogeemq.common.group.GroupKind;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.transport.Connection;
import java.util.List;

/**
 * Tells pulls and pops whether the members of their group differ, and gives them a {@link Sieve} if so.
 *
 * <p>Threads: safe for any thread. Hot: for a group that agrees, it takes no lock and allocates nothing.
 */
public final class Sieves {

    private final Disputes disputes;
    private final GroupFeature groups;
    private final ConsumerOffsets offsets;
    private final Sieve.Parts parts;

    Sieves(Disputes disputes, GroupFeature groups, ConsumerOffsets offsets, Sieve.Parts parts) {
        this.disputes = disputes;
        this.groups = groups;
        this.offsets = offsets;
        this.parts = parts;
    }

    /** Whether it matters which member a pull comes from. */
    public boolean isDisputed(PullMessageRequestHeader pull) {
        Dispute dispute = disputes.findOrNull(pull.consumerGroup(), pull.topic());
        return dispute != null
                && (dispute.isOpen() || dispute.isOfRetries() || !dispute.departed().isEmpty());
    }

    /** Call when a pull arrives. */
    public void onPull(PullMessageRequestHeader pull, Connection reader) {
        Dispute dispute = disputes.findOrNull(pull.consumerGroup(), pull.topic());
        Interest own = dispute == null ? null : interestOrNull(dispute, pull, reader);
        if (own != null && dispute.interestOrNull(reader) != null) {
            dispute.stretches.onPull(pull, reader, own, parts.clock().nanoTime());
        }
    }

    /** Call when a pull has read from one offset to another. */
    public void onRead(PullMessageRequestHeader pull, Connection reader, long from, long to) {
        Dispute dispute = disputes.findOrNull(pull.consumerGroup(), pull.topic());
        Interest own = dispute == null ? null : interestOrNull(dispute, pull, reader);
        if (own != null) {
            dispute.stretches.onRead(pull.queueId(), reader, own, from, to);
        }
    }

    void onQuery(String group, String topic, int queueId, Connection reader) {
        Dispute dispute = disputes.findOrNull(group, topic);
        if (dispute != null) {
            dispute.stretches.onQuery(queueId, reader);
        }
    }

    void onCommit(UpdateConsumerOffsetRequestHeader commit, Connection reader) {
        Dispute dispute = disputes.findOrNull(commit.consumerGroup(), commit.topic());
        Interest own = dispute == null ? null : dispute.interestOrNull(reader);
        if (own != null) {
            dispute.stretches.onCommit(commit.queueId(), reader, own, commit.commitOffset());
        }
    }

    /** Null if the pull reads as usual. */
    public Sieve ofPullOrNull(PullMessageRequestHeader pull, Connection reader) {
        String group = pull.consumerGroup();
        Dispute dispute = disputes.findOrNull(group, pull.topic());
        Interest own =
                dispute == null || !isDisputed(pull) ? null : interestOrNull(dispute, pull, reader);
        if (own == null) {
            return null;
        }
        var sieve =
                new Sieve(
                        parts,
                        dispute,
                        own,
                        takesCopies(dispute) ? Pile.Kind.PULLED : Pile.Kind.OVERDUE);
        if (dispute.interestOrNull(reader) != null
                || PullSysFlag.has(pull.sysFlag(), PullSysFlag.COMMIT_OFFSET)) {
            return sieve;
        }
        // It is a tool, or has its queues assigned. With a member's filter, it may be that member
        // on a new connection.
        return dispute.interests().contains(own)
                ? sieve.doneBelow(offsets.committed(group, pull.topic(), pull.queueId()))
                : null;
    }

    private boolean takesCopies(Dispute dispute) {
        if (dispute.isOfRetries()) {
            return true;
        }
        if (groups.locks().isLocked(dispute.group, dispute.topic)) {
            dispute.keepOrder();
        }
        String retries = GroupName.retryTopic(dispute.group);
        return !dispute.keepsOrder()
                && groups.consumers().find(dispute.group).subscriptionOrNull(retries) != null
                && isPlain(dispute);
    }

    private Interest interestOrNull(
            Dispute dispute, PullMessageRequestHeader pull, Connection reader) {
        ConsumerMember member = groups.consumers().find(dispute.group).memberOrNull(reader);
        boolean isCarried =
                PullSysFlag.has(pull.sysFlag(), PullSysFlag.SUBSCRIPTION)
                        && !dispute.isOfRetries()
                        && (member == null || !member.isBroadcasting());
        return isCarried
                ? carried(pull.topic(), pull.expressionType(), pull.subscription())
                : dispute.interestOrNull(reader);
    }

    /** Call when a pop arrives, with its valid filter. */
    public void onPop(PopMessageRequestHeader pop, Connection reader) {
        String group = pop.consumerGroup();
        if ((!isAsAnnounced(pop) || disputes.findOrNull(group, pop.topic()) != null)
                && !TopicName.isRetry(pop.topic())) {
            disputes.popsWith(
                    group, pop.topic(), reader, carried(pop.topic(), pop.expType(), pop.exp()));
        }
    }

    private boolean isAsAnnounced(PopMessageRequestHeader pop) {
        ConsumerGroup group = groups.consumers().find(pop.consumerGroup());
        SubscriptionData announced = group.subscriptionOrNull(pop.topic());
        return announced == null
                || pop.exp().isEmpty()
                || announced.subString().equals(pop.exp())
                || Interest.normal(announced)
                        .equals(
                                Interest.normal(
                                        Interest.subscription(
                                                pop.topic(), pop.expType(), pop.exp())));
    }

    /** Null if the pop reads as usual. Close it when the pop has leased what it found. */
    public Sieve ofPopOrNull(PopMessageRequestHeader pop, Connection reader) {
        Dispute dispute = disputes.findOrNull(pop.consumerGroup(), pop.topic());
        if (dispute == null
                && !isAsAnnounced(pop)) { // the subscription has changed during its wait
            disputes.expect(pop.consumerGroup(), pop.topic(), List.of(), false);
            dispute = disputes.findOrNull(pop.consumerGroup(), pop.topic());
        }
        if (dispute == null) {
            return null;
        }
        if (dispute.isOfRetries()) {
            Interest own = dispute.interestOrNull(reader);
            return own == null ? null : new Sieve(parts, dispute, own, Pile.Kind.POPPED).inTurn();
        }
        return ofPop(pop, dispute).inTurn();
    }

    /** For the retries of a pop that has a filter and no sieve: an earlier filter may have got their messages. */
    public Sieve ofRetriesOrNull(PopMessageRequestHeader pop) {
        return TopicName.isRetry(pop.topic()) || ClientGroup.is(pop.consumerGroup())
                ? null
                : ofPop(
                        pop,
                        new Dispute(pop.consumerGroup(), pop.topic(), parts.clock().nanoTime()));
    }

    private Sieve ofPop(PopMessageRequestHeader pop, Dispute dispute) {
        Pile.Kind kind = !pop.order() && isPlain(dispute) ? Pile.Kind.POPPED : Pile.Kind.OVERDUE;
        return new Sieve(parts, dispute, carried(pop.topic(), pop.expType(), pop.exp()), kind);
    }

    private Interest carried(String topic, String type, String expression) {
        return new Interest(
                List.of(Interest.subscription(topic, type, expression)), groups.filters());
    }

    private boolean isPlain(Dispute dispute) {
        SubscriptionGroupConfig config = groups.configs().findOrNull(dispute.group);
        return config != null
                && config.retryQueueNums() > 0
                && GroupKind.of(config, dispute.topic) == GroupKind.PLAIN
                && !LightQueueName.isLight(dispute.topic);
    }
}
