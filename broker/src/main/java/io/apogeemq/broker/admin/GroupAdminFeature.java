package io.apogeemq.broker.admin;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.common.access.Action.DELETE;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.common.access.Action.SUB;
import static io.apogeemq.common.access.Action.UPDATE;
import static io.apogeemq.common.access.ResourceType.GROUP;
import static io.apogeemq.remoting.code.RequestCode.CLONE_GROUP_OFFSET;
import static io.apogeemq.remoting.code.RequestCode.CONSUME_MESSAGE_DIRECTLY;
import static io.apogeemq.remoting.code.RequestCode.DELETE_SUBSCRIPTIONGROUP;
import static io.apogeemq.remoting.code.RequestCode.GET_ALL_PRODUCER_INFO;
import static io.apogeemq.remoting.code.RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.GET_CONSUMER_CONNECTION_LIST;
import static io.apogeemq.remoting.code.RequestCode.GET_CONSUMER_RUNNING_INFO;
import static io.apogeemq.remoting.code.RequestCode.GET_PRODUCER_CONNECTION_LIST;
import static io.apogeemq.remoting.code.RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.INVOKE_BROKER_TO_GET_CONSUMER_STATUS;
import static io.apogeemq.remoting.code.RequestCode.INVOKE_BROKER_TO_RESET_OFFSET;
import static io.apogeemq.remoting.code.RequestCode.PREVIEW_CLONE_OFFSET;
import static io.apogeemq.remoting.code.RequestCode.PREVIEW_RESET_OFFSET;
import static io.apogeemq.remoting.code.RequestCode.QUERY_CONSUME_QUEUE;
import static io.apogeemq.remoting.code.RequestCode.QUERY_CONSUME_TIME_SPAN;
import static io.apogeemq.remoting.code.RequestCode.QUERY_SUBSCRIPTION_BY_CONSUMER;
import static io.apogeemq.remoting.code.RequestCode.QUERY_TOPICS_BY_CONSUMER;
import static io.apogeemq.remoting.code.RequestCode.QUERY_TOPIC_CONSUME_BY_WHO;
import static io.apogeemq.remoting.code.RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP;
import static io.apogeemq.remoting.code.RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.offset.OffsetFeature;
import io.apogeemq.broker.offset.OffsetReset;
import io.apogeemq.broker.pop.PopFeature;
import io.apogeemq.broker.pull.PullFeature;
import io.apogeemq.broker.query.ViewMessageProcessor;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.stats.StatsFeature;
import io.apogeemq.broker.topic.TopicFeature;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.store.MessageStore;

/** What administrators see and change of groups: settings, connected clients, offsets. */
public final class GroupAdminFeature {
    public GroupAdminFeature(
            FeatureHost host,
            StateFeature state,
            TopicFeature topics,
            GroupFeature groups,
            OffsetFeature offsets,
            PullFeature pulls,
            PopFeature pops,
            StatsFeature stats) {
        MessageStore store = host.store();
        ConsumerGroups consumers = groups.consumers();

        var admin =
                new GroupAdmin(
                        groups.configs(),
                        state.confirmations(),
                        stats.counters(),
                        it -> pops.entriesForDeletedGroup(it.groupName(), it.cleanOffset()));
        host.serve(
                UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                admin::createOrUpdate,
                GroupAdmin.CREATE_ONE,
                ADMIN,
                MASTER);
        host.serve(
                UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST,
                admin::createOrUpdateAll,
                GroupAdmin.CREATE_ALL,
                ADMIN,
                MASTER);
        host.serve(
                DELETE_SUBSCRIPTIONGROUP,
                admin::delete,
                Permission.group("groupName", DELETE),
                ADMIN,
                MASTER);
        host.serve(
                GET_SUBSCRIPTIONGROUP_CONFIG,
                admin::show,
                Permission.group("group", SUB, GET),
                ADMIN,
                ANY_ROLE);
        host.serve(
                GET_ALL_SUBSCRIPTIONGROUP_CONFIG,
                admin::showAll,
                Permission.listing(GROUP).orServer(),
                ADMIN,
                ANY_ROLE);

        var clients = new ConnectionAdmin(consumers, groups.producers());
        host.serve(
                GET_CONSUMER_CONNECTION_LIST,
                clients::consumers,
                Permission.group("consumerGroup", SUB, GET),
                ADMIN,
                ANY_ROLE);
        host.serve(
                GET_PRODUCER_CONNECTION_LIST,
                clients::producers,
                Permission.cluster(GET),
                ADMIN,
                ANY_ROLE);
        host.serve(
                GET_ALL_PRODUCER_INFO,
                clients::allProducers,
                Permission.cluster(GET),
                ADMIN,
                ANY_ROLE);

        var relay =
                new ClientRelay(
                        consumers, groups.configs(), topics.configs(), store, host.identity());
        host.serve(
                GET_CONSUMER_RUNNING_INFO,
                relay::runningInfo,
                Permission.group("consumerGroup", SUB, GET),
                ADMIN,
                ANY_ROLE);
        host.serve(
                CONSUME_MESSAGE_DIRECTLY,
                relay::consumeDirectly,
                Permission.group("consumerGroup", UPDATE).and(ViewMessageProcessor.PERMISSION),
                ADMIN,
                ANY_ROLE);
        host.serve(
                INVOKE_BROKER_TO_GET_CONSUMER_STATUS,
                relay::offsetsOfMembers,
                Permission.group("group", SUB, GET),
                ADMIN,
                ANY_ROLE);

        var progress = new ProgressAdmin(consumers, offsets.committed(), host.identity());
        host.serve(
                QUERY_TOPIC_CONSUME_BY_WHO,
                progress::groupsOfTopic,
                Permission.topic(SUB, GET),
                ADMIN,
                ANY_ROLE);
        host.serve(
                QUERY_TOPICS_BY_CONSUMER,
                progress::topicsOfGroup,
                Permission.group("group", SUB, GET),
                ADMIN,
                ANY_ROLE);
        host.serve(
                QUERY_SUBSCRIPTION_BY_CONSUMER,
                progress::subscription,
                Permission.group("group", SUB, GET),
                ADMIN,
                ANY_ROLE);

        var queues =
                new QueueAdmin(
                        topics.configs(),
                        consumers,
                        offsets.committed(),
                        store,
                        host.identity().brokerName(),
                        host.clock());
        host.serve(
                QUERY_CONSUME_TIME_SPAN,
                queues::timeSpans,
                offsets.progressOf("group"),
                ADMIN,
                ANY_ROLE);
        host.serve(
                QUERY_CONSUME_QUEUE, queues::entries, Permission.topic(SUB, GET), ADMIN, ANY_ROLE);

        var reset =
                new OffsetReset(
                        offsets.committed(),
                        state.journal(),
                        state.confirmations(),
                        groups.configs(),
                        topics.configs(),
                        store,
                        host.identity().brokerName(),
                        consumers,
                        pulls.longPolls()::wakeGroup);
        host.serve(
                INVOKE_BROKER_TO_RESET_OFFSET,
                reset::reset,
                Permission.group("group", UPDATE).and(Permission.topic(SUB, GET, UPDATE)),
                ADMIN,
                MASTER);
        host.serve(
                PREVIEW_RESET_OFFSET,
                reset::previewReset,
                offsets.progressOf("group"),
                ADMIN,
                MASTER);
        host.serve(
                CLONE_GROUP_OFFSET,
                reset::cloneGroup,
                Permission.group("destGroup", UPDATE)
                        .and(Permission.group("srcGroup", SUB, GET))
                        .describedAs(
                                "Update on the target group, and Sub or Get on the source group"),
                ADMIN,
                MASTER);
        host.serve(
                PREVIEW_CLONE_OFFSET,
                reset::previewClone,
                Permission.group("srcGroup", SUB, GET),
                ADMIN,
                MASTER);
    }
}
