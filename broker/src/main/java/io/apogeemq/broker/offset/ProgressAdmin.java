package io.apogeemq.broker.offset;

import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.SubscriptionOfGroup;
import io.apogeemq.remoting.protocol.group.GroupHeader;
import io.apogeemq.remoting.protocol.group.GroupList;
import io.apogeemq.remoting.protocol.group.GroupTopicHeader;
import io.apogeemq.remoting.protocol.namesrv.TopicList;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.remoting.server.Reply;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/**
 * Who consumes what: groups of a topic (300), topics of a group (343), a group's subscription to a
 * topic (345). Read-only.
 *
 * <p>Threads: the admin executor.
 */
final class ProgressAdmin {
    private final ConsumerGroups consumers;
    private final Progress progress;
    private final BrokerIdentity identity;

    ProgressAdmin(ConsumerGroups consumers, Progress progress, BrokerIdentity identity) {
        this.consumers = requireNonNull(consumers, "consumers");
        this.progress = requireNonNull(progress, "progress");
        this.identity = requireNonNull(identity, "identity");
    }

    /** Handles QUERY_TOPIC_CONSUME_BY_WHO (300). */
    void groupsOfTopic(RemotingCommand request, Reply reply) {
        String topic = request.fields().as(TopicHeader.class).topic();
        reply.succeedWith(
                new GroupList(
                        progress.readersOf(topic).stream()
                                .filter(reply.rights().sightIn(request).groups())
                                .toList()));
    }

    /** Handles QUERY_TOPICS_BY_CONSUMER (343). */
    void topicsOfGroup(RemotingCommand request, Reply reply) {
        String group = request.fields().as(GroupHeader.class).group();
        SortedSet<String> found = progress.topicsOf(group);
        found.addAll(consumers.find(group).subscriptions().keySet());
        reply.succeedWith(new TopicList(List.copyOf(found), identity.address()));
    }

    /** Handles QUERY_SUBSCRIPTION_BY_CONSUMER (345). */
    void subscription(RemotingCommand request, Reply reply) {
        var header = request.fields().as(GroupTopicHeader.class);
        reply.succeedWith(
                new SubscriptionOfGroup(
                        header.group(),
                        header.topic(),
                        Optional.ofNullable(
                                consumers
                                        .find(header.group())
                                        .subscriptionOrNull(header.topic()))));
    }
}
