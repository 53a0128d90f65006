package io.apogeemq.broker;

import io.apogeemq.broker.admin.BrokerAdmin;
import io.apogeemq.broker.admin.ClientRelay;
import io.apogeemq.broker.admin.ConnectionAdmin;
import io.apogeemq.broker.admin.GroupAdmin;
import io.apogeemq.broker.admin.ProgressAdmin;
import io.apogeemq.broker.admin.RetentionAdmin;
import io.apogeemq.broker.admin.StatsAdmin;
import io.apogeemq.broker.admin.StoreAdmin;
import io.apogeemq.broker.backup.BackupProcessor;
import io.apogeemq.broker.delay.RecallProcessor;
import io.apogeemq.broker.delay.TimerAdmin;
import io.apogeemq.broker.delay.TimerProgress;
import io.apogeemq.broker.failover.EpochProcessor;
import io.apogeemq.broker.group.ConsumerListProcessor;
import io.apogeemq.broker.group.HeartbeatProcessor;
import io.apogeemq.broker.group.QueueLockProcessor;
import io.apogeemq.broker.group.ServerRebalance;
import io.apogeemq.broker.offset.OffsetProcessor;
import io.apogeemq.broker.offset.OffsetReset;
import io.apogeemq.broker.pull.PullProcessor;
import io.apogeemq.broker.query.QueryMessageProcessor;
import io.apogeemq.broker.query.ViewMessageProcessor;
import io.apogeemq.broker.redrive.RedriveProcessor;
import io.apogeemq.broker.replication.HaStatusProcessor;
import io.apogeemq.broker.replication.MasterTables;
import io.apogeemq.broker.replication.Replication;
import io.apogeemq.broker.retry.SendBackProcessor;
import io.apogeemq.broker.send.ReplyMessageProcessor;
import io.apogeemq.broker.send.SendProcessor;
import io.apogeemq.broker.topic.TopicProcessor;
import io.apogeemq.broker.transaction.EndTransactionProcessor;
import io.apogeemq.broker.transaction.TransactionAdmin;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.RequestRefused;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Maps request codes to processors and threads. Requests without an executor are handled on the io
 * thread and don't block. All other codes are unsupported.
 */
final class BrokerRequests {
    /** What every broker does. */
    record Processors(
            PullProcessor pull,
            HeartbeatProcessor heartbeat,
            ConsumerListProcessor consumerList,
            QueueLockProcessor locks,
            OffsetProcessor offsets,
            TopicProcessor topics,
            ServerRebalance rebalance,
            Replication replication,
            BooleanSupplier hasUnconfirmedTail,
            Runnable onRoleNotice,
            Administration administration) {
        /** For requests that would show messages which the next master may lack. */
        RequestProcessor ifConfirmed(RequestProcessor processor) {
            return (request, reply) -> {
                if (hasUnconfirmedTail.getAsBoolean()) {
                    throw new RequestRefused(
                            ResponseCode.SERVICE_NOT_AVAILABLE,
                            "the other replicas have not confirmed this broker's log yet, try again");
                }
                processor.process(request, reply);
            };
        }

        /** Only the answer to a heartbeat counts: a notice may be old, and from anybody. */
        void roleNotice(RemotingCommand request, Reply reply) {
            onRoleNotice.run();
            reply.send(RemotingCommand.response(ResponseCode.SUCCESS, null));
        }
    }

    record Administration(
            BrokerAdmin broker,
            GroupAdmin groups,
            ConnectionAdmin connections,
            ProgressAdmin progress,
            OffsetReset reset,
            ClientRelay relay,
            StatsAdmin stats,
            StoreAdmin store,
            RetentionAdmin retention,
            ViewMessageProcessor view,
            QueryMessageProcessor query,
            HaStatusProcessor haStatus,
            EpochProcessor epochs) {}

    /** What only a master does. */
    record MasterProcessors(
            SendProcessor send,
            SendBackProcessor sendBack,
            RecallProcessor recall,
            ReplyMessageProcessor replies,
            EndTransactionProcessor endTransaction,
            TimerAdmin timers,
            TransactionAdmin transactions,
            RedriveProcessor redrive,
            BackupProcessor backup,
            MasterTables tables) {}

    /**
     * What a slave tells about its tables.
     *
     * @param isFollowed it still has the id 0, so the other slaves copy from it
     */
    record SlaveProcessors(MasterTables tables, TimerProgress timers, boolean isFollowed) {}

    /** Requests that a slave refuses. */
    private static final List<Integer> MASTER_ONLY =
            List.of(
                    RequestCode.SEND_MESSAGE,
                    RequestCode.SEND_MESSAGE_V2,
                    RequestCode.SEND_BATCH_MESSAGE,
                    RequestCode.CONSUMER_SEND_MSG_BACK,
                    RequestCode.RECALL_MESSAGE,
                    RequestCode.SEND_REPLY_MESSAGE,
                    RequestCode.SEND_REPLY_MESSAGE_V2,
                    RequestCode.END_TRANSACTION,
                    RequestCode.UPDATE_AND_CREATE_TOPIC,
                    RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
                    RequestCode.DELETE_TOPIC_IN_BROKER,
                    RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                    RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST,
                    RequestCode.DELETE_SUBSCRIPTIONGROUP,
                    RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
                    RequestCode.BEGIN_BACKUP,
                    RequestCode.READ_BACKUP_TABLES,
                    RequestCode.READ_BACKUP_LOG,
                    RequestCode.MARK_BACKUP_LOG,
                    RequestCode.LIST_TIMERS,
                    RequestCode.LIST_TRANSACTIONS,
                    RequestCode.RESUME_CHECK_HALF_MESSAGE,
                    RequestCode.REDRIVE_DEAD_LETTERS);

    private BrokerRequests() {}

    /**
     * @param publish writes the messages staged by sends
     */
    static ProcessorTable ofMaster(
            Processors p, MasterProcessors master, Executor admin, Runnable publish) {
        ProcessorTable.Builder table = ProcessorTable.builder().beforeAnswers(publish);
        serve(table, p, admin);
        administer(table, p, admin);
        accept(table, master, admin);
        change(table, p, admin);
        return table.build();
    }

    static ProcessorTable ofSlave(Processors p, SlaveProcessors slave, Executor admin) {
        ProcessorTable.Builder table = ProcessorTable.builder();
        serve(table, p, admin);
        administer(table, p, admin);
        for (int code : MASTER_ONLY) {
            table.on(code, BrokerRequests::refuseAsSlave);
        }
        show(table, slave.tables, admin);
        table.on(RequestCode.GET_TIMER_CHECK_POINT, slave.timers::show, admin)
                .on(
                        RequestCode.COPY_TABLES,
                        slave.isFollowed ? slave.tables::copy : BrokerRequests::refuseAsSlave,
                        admin);
        return table.build();
    }

    private static void refuseAsSlave(RemotingCommand request, Reply reply) {
        reply.fail(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                "this broker is a slave: only its master takes this request");
    }

    private static void accept(
            ProcessorTable.Builder table, MasterProcessors master, Executor admin) {
        table.on(RequestCode.SEND_MESSAGE, master.send)
                .on(RequestCode.SEND_MESSAGE_V2, master.send)
                .on(RequestCode.SEND_BATCH_MESSAGE, master.send)
                .on(RequestCode.CONSUMER_SEND_MSG_BACK, master.sendBack)
                .on(RequestCode.RECALL_MESSAGE, master.recall)
                .on(RequestCode.SEND_REPLY_MESSAGE, master.replies)
                .on(RequestCode.SEND_REPLY_MESSAGE_V2, master.replies)
                .on(RequestCode.END_TRANSACTION, master.endTransaction)
                .on(RequestCode.LIST_TIMERS, master.timers::list, admin)
                .on(RequestCode.LIST_TRANSACTIONS, master.transactions::list, admin)
                .on(RequestCode.RESUME_CHECK_HALF_MESSAGE, master.transactions::resume, admin)
                .on(RequestCode.REDRIVE_DEAD_LETTERS, master.redrive::redrive, admin)
                .on(RequestCode.BEGIN_BACKUP, master.backup::begin, admin)
                .on(RequestCode.READ_BACKUP_TABLES, master.backup::readTables, admin)
                .on(RequestCode.READ_BACKUP_LOG, master.backup::readLog, admin)
                .on(RequestCode.MARK_BACKUP_LOG, master.backup::markLog, admin)
                .on(RequestCode.COPY_TABLES, master.tables::copy, admin)
                .on(RequestCode.GET_TIMER_CHECK_POINT, master.timers::progress, admin);
        show(table, master.tables, admin);
    }

    private static void show(ProcessorTable.Builder table, MasterTables tables, Executor admin) {
        table.on(RequestCode.GET_ALL_CONSUMER_OFFSET, tables::consumerOffsets, admin)
                .on(RequestCode.GET_ALL_DELAY_OFFSET, tables::delayOffsets, admin)
                .on(RequestCode.GET_TIMER_METRICS, tables::timerMetrics, admin)
                .on(RequestCode.GET_ALL_MESSAGE_REQUEST_MODE, tables::requestModes, admin);
    }

    /** Changes of the tables, which slaves copy. */
    private static void change(ProcessorTable.Builder table, Processors p, Executor admin) {
        Administration a = p.administration;
        table.on(RequestCode.UPDATE_AND_CREATE_TOPIC, p.topics::createOrUpdate, admin)
                .on(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, p.topics::createOrUpdateAll, admin)
                .on(RequestCode.DELETE_TOPIC_IN_BROKER, p.topics::delete, admin)
                .on(
                        RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                        a.groups::createOrUpdate,
                        admin)
                .on(
                        RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST,
                        a.groups::createOrUpdateAll,
                        admin)
                .on(RequestCode.DELETE_SUBSCRIPTIONGROUP, a.groups::delete, admin)
                .on(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, a.reset::reset, admin);
    }

    private static void serve(ProcessorTable.Builder table, Processors p, Executor admin) {
        table
                // pull
                .on(RequestCode.PULL_MESSAGE, p.pull)
                .on(RequestCode.LITE_PULL_MESSAGE, p.pull)
                // group
                .on(RequestCode.HEART_BEAT, p.heartbeat::heartbeat)
                .on(RequestCode.UNREGISTER_CLIENT, p.heartbeat::unregister)
                .on(RequestCode.GET_CONSUMER_LIST_BY_GROUP, p.consumerList::list)
                .on(RequestCode.CHECK_CLIENT_CONFIG, p.consumerList::checkConfig)
                .on(RequestCode.LOCK_BATCH_MQ, p.locks::lock)
                .on(RequestCode.UNLOCK_BATCH_MQ, p.locks::unlock)
                .on(RequestCode.QUERY_ASSIGNMENT, p.rebalance::assign)
                // replication
                .on(RequestCode.ATTACH_REPLICA, p.replication::attach, admin)
                .on(RequestCode.NOTIFY_BROKER_ROLE_CHANGED, p::roleNotice)
                // offset
                .on(RequestCode.QUERY_CONSUMER_OFFSET, p.offsets::query)
                .on(RequestCode.UPDATE_CONSUMER_OFFSET, p.offsets::update)
                .on(RequestCode.GET_MAX_OFFSET, p.ifConfirmed(p.offsets::max))
                .on(RequestCode.GET_MIN_OFFSET, p.offsets::min)
                .on(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, p.ifConfirmed(p.offsets::search), admin)
                .on(RequestCode.GET_EARLIEST_MSG_STORETIME, p.offsets::earliest, admin)
                // topic
                .on(RequestCode.GET_TOPIC_CONFIG, p.topics::config, admin)
                .on(RequestCode.GET_ALL_TOPIC_CONFIG, p.topics::all, admin)
                .on(RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_BROKER, p.topics::systemTopics, admin)
                .on(RequestCode.GET_TOPIC_STATS_INFO, p.topics::stats, admin);
    }

    private static void administer(ProcessorTable.Builder table, Processors p, Executor admin) {
        Administration a = p.administration;
        table
                // broker
                .on(RequestCode.GET_BROKER_RUNTIME_INFO, a.broker::runtimeInfo, admin)
                .on(RequestCode.GET_BROKER_CONFIG, a.broker::show, admin)
                .on(RequestCode.UPDATE_BROKER_CONFIG, a.broker::update, admin)
                .on(RequestCode.VIEW_BROKER_STATS_DATA, a.stats::view, admin)
                .on(RequestCode.VERIFY_STORE, a.store::verify, admin)
                .on(RequestCode.DELETE_EXPIRED_COMMITLOG, a.retention::deleteExpiredLog)
                .on(RequestCode.CLEAN_EXPIRED_CONSUMEQUEUE, a.retention::cleanQueues)
                // groups
                .on(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG, a.groups::show, admin)
                .on(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG, a.groups::showAll, admin)
                // clients
                .on(RequestCode.GET_CONSUMER_CONNECTION_LIST, a.connections::consumers, admin)
                .on(RequestCode.GET_PRODUCER_CONNECTION_LIST, a.connections::producers, admin)
                .on(RequestCode.GET_ALL_PRODUCER_INFO, a.connections::allProducers, admin)
                .on(RequestCode.GET_CONSUMER_RUNNING_INFO, a.relay::runningInfo, admin)
                .on(RequestCode.CONSUME_MESSAGE_DIRECTLY, a.relay::consumeDirectly, admin)
                // progress
                .on(RequestCode.GET_CONSUME_STATS, a.progress::consumeStats, admin)
                .on(RequestCode.GET_BROKER_CONSUME_STATS, a.progress::consumeStatsOfAll, admin)
                .on(RequestCode.QUERY_TOPIC_CONSUME_BY_WHO, a.progress::groupsOfTopic, admin)
                .on(RequestCode.QUERY_TOPICS_BY_CONSUMER, a.progress::topicsOfGroup, admin)
                .on(RequestCode.QUERY_SUBSCRIPTION_BY_CONSUMER, a.progress::subscription, admin)
                // messages
                .on(RequestCode.VIEW_MESSAGE_BY_ID, p.ifConfirmed(a.view::view), admin)
                .on(RequestCode.QUERY_MESSAGE, p.ifConfirmed(a.query::query), admin)
                .on(RequestCode.GET_BROKER_HA_STATUS, a.haStatus, admin)
                .on(RequestCode.GET_BROKER_EPOCH_CACHE, a.epochs, admin);
    }
}
