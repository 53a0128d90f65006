package io.apogeemq.broker.group;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.broker.feature.RunsOn.IO;
import static io.apogeemq.common.access.Action.CREATE;
import static io.apogeemq.common.access.Action.DELETE;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.common.access.Action.SUB;
import static io.apogeemq.common.access.Action.UPDATE;
import static io.apogeemq.common.access.ResourceType.GROUP;
import static io.apogeemq.remoting.code.RequestCode.CHECK_CLIENT_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.CONSUME_MESSAGE_DIRECTLY;
import static io.apogeemq.remoting.code.RequestCode.DELETE_SUBSCRIPTIONGROUP;
import static io.apogeemq.remoting.code.RequestCode.GET_ALL_PRODUCER_INFO;
import static io.apogeemq.remoting.code.RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.GET_CONSUMER_CONNECTION_LIST;
import static io.apogeemq.remoting.code.RequestCode.GET_CONSUMER_LIST_BY_GROUP;
import static io.apogeemq.remoting.code.RequestCode.GET_CONSUMER_RUNNING_INFO;
import static io.apogeemq.remoting.code.RequestCode.GET_PRODUCER_CONNECTION_LIST;
import static io.apogeemq.remoting.code.RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.HEART_BEAT;
import static io.apogeemq.remoting.code.RequestCode.INVOKE_BROKER_TO_GET_CONSUMER_STATUS;
import static io.apogeemq.remoting.code.RequestCode.QUERY_ASSIGNMENT;
import static io.apogeemq.remoting.code.RequestCode.UNREGISTER_CLIENT;
import static io.apogeemq.remoting.code.RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP;
import static io.apogeemq.remoting.code.RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.broker.filter.FilterTable;
import io.apogeemq.broker.query.ViewMessageProcessor;
import io.apogeemq.broker.redelivery.Returns;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.topic.TopicFeature;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.group.QueryAssignmentRequestBody;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.protocol.heartbeat.UnregisterClientRequestHeader;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Groups of clients: their settings, connected members, filters and queue locks. */
public final class GroupFeature {
    private static final Lasting<Tables> TABLES = new Lasting<>();
    private static final Lasting<ConsumerGroups> CONSUMERS = Lasting.withPorts();
    private static final Lasting<ProducerGroups> PRODUCERS = Lasting.withPorts();
    private static final Permission ASSIGNMENT =
            Permission.using(
                    "Sub on the group, and Sub on the topic",
                    (request, rights) -> {
                        var asked =
                                WireJson.read(
                                        request.bodyBytes(), QueryAssignmentRequestBody.class);
                        rights.requireConsuming(asked.consumerGroup(), asked.topic());
                    });

    private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(10);
    private static final Duration CLEANING_INTERVAL = Duration.ofMinutes(1);

    private record Tables(
            GroupConfigs configs,
            ConsumerGroups consumers,
            ProducerGroups producers,
            QueueLocks locks,
            FilterTable filters,
            ConsumeModes modes,
            MemberTable lastMembers,
            BroadcastingGroups broadcasting,
            SenderTable senders,
            RebalanceNotice notice) {}

    private final Tables tables;
    private final HeartbeatProcessor clients;
    private final RetryRules retries;
    private final AbsentMembers absent;
    private final RemoteProducers remoteProducers;

    public GroupFeature(
            FeatureHost host,
            StateFeature state,
            TopicFeature topics,
            int delayLevels,
            Supplier<List<String>> otherMembers) {
        Caller toMembers = host.machine().client();
        host.onStop("calls to producers", toMembers);
        remoteProducers = new RemoteProducers(toMembers, otherMembers);

        tables = TABLES.in(host, () -> open(host, state.journal()));

        retries = new RetryRules(delayLevels, configs(), locks());
        topics.planDeadLettersBy(
                group ->
                        Optional.ofNullable(configs().findOrNull(group))
                                .map(Returns::deadLetterTopic));
        clients =
                new HeartbeatProcessor(
                        consumers(),
                        producers(),
                        configs(),
                        topics.configs(),
                        filters(),
                        host.admin());
        absent =
                new AbsentMembers(
                        host, state.journal(), tables.lastMembers, consumers(), tables.notice);
        state.holdings().in(MemberTable.NAME).nothing("its rows end soon after their connections");
        state.holdings().in(BroadcastingGroups.NAME).forgetsGroup(broadcasting()::forget);
        state.holdings().in(SenderTable.NAME).nothing("its oldest rows give way to new ones");
        host.onStop("watchers of groups", consumers()::removeWatchers);
        if (host.isMaster()) {
            consumers().watch(broadcasting()::update);
            tables.senders.lead(host);
        }

        var members = new ConsumerListProcessor(consumers(), absent, filters());
        var rebalance =
                new ServerRebalance(
                        consumers(),
                        absent,
                        modes(),
                        host.live(),
                        TopicRoutes.ofNameServers(host::nameServers, host.client()));
        host.serve(HEART_BEAT, clients::heartbeat, HeartbeatProcessor.HEARTBEAT, IO, ANY_ROLE);
        host.serve(
                UNREGISTER_CLIENT,
                (request, reply) -> {
                    absent.left(request.fields().as(UnregisterClientRequestHeader.class));
                    clients.unregister(request, reply);
                },
                HeartbeatProcessor.UNREGISTER,
                IO,
                ANY_ROLE);
        host.serve(
                GET_CONSUMER_LIST_BY_GROUP,
                members::list,
                Permission.group("consumerGroup", SUB, GET),
                IO,
                ANY_ROLE);
        host.serve(
                CHECK_CLIENT_CONFIG,
                members::checkConfig,
                ConsumerListProcessor.CHECK_CONFIG,
                IO,
                ANY_ROLE);
        host.serve(QUERY_ASSIGNMENT, rebalance::assign, ASSIGNMENT, IO, ANY_ROLE);

        var unused =
                new UnusedGroups(
                        configs(),
                        consumers(),
                        topics.configs(),
                        state.holdings()::groupDeleted,
                        host.store()::hasQueue);
        host.every(CLEANING_INTERVAL, "unused-groups", unused::clean, host.admin());
        host.every(EXPIRY_INTERVAL, "client-expiry", this::expire);
        host.onStop("memory of locks", locks()::stopCharging);
        host.onDisconnect(consumers()::connectionClosed);
        host.onDisconnect(producers()::connectionClosed);
        var admin = new GroupAdmin(configs(), state.confirmations(), state.holdings());
        state.holdings()
                .in(configs().name())
                .settings(Setting.GROUP, admin::settings, admin::set)
                .settings(Setting.GROUP_QUOTA, admin::quotas, admin::setAttributes)
                .settings(Setting.GROUP_ATTRIBUTES, admin::attributes, admin::setAttributes);
        serveSettings(host, admin);
        serveMembers(host, topics);
    }

    private static void serveSettings(FeatureHost host, GroupAdmin admin) {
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
                Permission.group("group", SUB, GET, CREATE),
                IO, // gRPC consumers ask every few seconds
                ANY_ROLE);
        host.serve(
                GET_ALL_SUBSCRIPTIONGROUP_CONFIG,
                admin::showAll,
                Permission.listing(GROUP).orVisiblePart().orServer(),
                ADMIN,
                ANY_ROLE);
    }

    private void serveMembers(FeatureHost host, TopicFeature topics) {
        var clients = new ConnectionAdmin(consumers(), producers());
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

        var relay = new ClientRelay(host, consumers(), configs(), topics.configs());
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
    }

    private static Tables open(FeatureHost host, StateJournal journal) {
        LiveConfig live = host.live();
        Clock clock = host.clock();
        Duration timeout = live.values().duration(BrokerConfigKeys.CHANNEL_EXPIRED_TIMEOUT);
        var configs = GroupConfigs.open(journal, live::autoCreateGroups, clock);
        var notice = new RebalanceNotice(configs, live::notifiesGroupChanges);
        ConsumeModes modes = journal.open(new ConsumeModes());

        ConsumerGroups consumers =
                CONSUMERS.in(host, () -> new ConsumerGroups(timeout, clock, notice));
        consumers.setListener(notice);
        ProducerGroups producers = PRODUCERS.in(host, () -> new ProducerGroups(timeout, clock));
        return new Tables(
                configs,
                consumers,
                producers,
                new QueueLocks(clock),
                new FilterTable(),
                modes,
                journal.open(new MemberTable(journal)),
                journal.open(new BroadcastingGroups(journal, consumers)),
                journal.open(new SenderTable(journal, producers.senders())),
                notice);
    }

    /** Sets who is told the group and connection of a consumer that says it leaves. Must not block. */
    public void onConsumerLeft(BiConsumer<String, Connection> listener) {
        clients.onLeft(listener);
    }

    public GroupConfigs configs() {
        return tables.configs;
    }

    public ConsumerGroups consumers() {
        return tables.consumers;
    }

    public AbsentMembers absent() {
        return absent;
    }

    public BroadcastingGroups broadcasting() {
        return tables.broadcasting;
    }

    /** Call when a client commits an offset in a request of its own. Hot. */
    public void committed(String group, Connection client) {
        absent.heard(group, client);
        broadcasting().committed(group);
    }

    public ProducerGroups producers() {
        return tables.producers;
    }

    public RemoteProducers remoteProducers() {
        return remoteProducers;
    }

    public QueueLocks locks() {
        return tables.locks;
    }

    public RetryRules retries() {
        return retries;
    }

    public FilterTable filters() {
        return tables.filters;
    }

    public ConsumeModes modes() {
        return tables.modes;
    }

    /** Makes the members of a group ask for their queues now. */
    public void rebalance(String group) {
        tables.notice.onChange(consumers().find(group));
    }

    private void expire() {
        consumers().expire();
        producers().expire();
        locks().expire();
    }
}
