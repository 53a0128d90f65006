package io.apogeemq.broker.metrics;

import static io.apogeemq.broker.metrics.Metric.Type.COUNTER;
import static io.apogeemq.broker.metrics.Metric.Type.GAUGE;
import static io.apogeemq.broker.metrics.Metric.Type.HISTOGRAM;

import java.util.List;

/**
 * All metrics of a broker. Those that begin with {@code rocketmq_} have the names and labels of
 * RocketMQ 5.5, as scraped from its broker. The reference page is generated from this list.
 */
enum Metric {
    MESSAGES_IN("rocketmq_messages_in_total", COUNTER, Keys.IN, "Messages stored for producers."),
    BYTES_IN("rocketmq_throughput_in_total", COUNTER, Keys.IN, "Bytes of their records."),
    MESSAGE_SIZE("rocketmq_message_size", HISTOGRAM, Keys.IN, "Sizes of their records in bytes."),
    MESSAGES_OUT("rocketmq_messages_out_total", COUNTER, Keys.OUT, "Messages given to consumers."),
    BYTES_OUT("rocketmq_throughput_out_total", COUNTER, Keys.OUT, "Bytes given to consumers."),
    PAGE_CACHE_MISSES(
            "apogee_page_cache_miss_total",
            COUNTER,
            "",
            "Pulls of messages that are too old to be expected in the page cache."),

    LAG(
            "rocketmq_consumer_lag_messages",
            GAUGE,
            Keys.LAG,
            "Messages that are ready, in flight, or waiting for a retry."),
    READY("rocketmq_consumer_ready_messages", GAUGE, Keys.LAG, "Messages that are not pulled yet."),
    IN_FLIGHT(
            "rocketmq_consumer_inflight_messages",
            GAUGE,
            Keys.LAG,
            "Messages that are pulled, but not committed."),
    LAG_LATENCY(
            "rocketmq_consumer_lag_latency_milliseconds",
            GAUGE,
            Keys.LAG,
            "Age of the oldest message that is not committed."),
    QUEUEING_LATENCY(
            "rocketmq_consumer_queueing_latency_milliseconds",
            GAUGE,
            Keys.LAG,
            "Age of the oldest message that is not pulled."),
    LOST(
            "apogee_consumer_lost_messages",
            GAUGE,
            Keys.LAG,
            "Messages that retention deleted unconsumed; absent if 0."),
    UNREADABLE(
            "apogee_consumer_unreadable_messages",
            GAUGE,
            Keys.LAG,
            "Unconsumed messages in queues that nobody may read; absent if 0."),
    GROUP_IN_TROUBLE(
            "apogee_consumer_in_trouble",
            GAUGE,
            "consumer_group symptom",
            "1 for a group whose messages don't flow, with its worst symptom; absent otherwise."),
    QUEUE_LAG(
            "apogee_queue_lag_messages",
            GAUGE,
            Keys.LAG + " queue_id",
            "Uncommitted messages in a queue; needs metricsPerQueue."),
    PRIORITY_LAG(
            "apogee_priority_lag_messages",
            GAUGE,
            Keys.LAG + " priority",
            "Unfinished messages in one level of a priority topic."),
    PRIORITY_LAG_LATENCY(
            "apogee_priority_lag_latency_milliseconds",
            GAUGE,
            Keys.LAG + " priority",
            "Age of the oldest of them. It keeps rising while a level starves."),
    SENT_TO_DLQ(
            "rocketmq_send_to_dlq_messages_total",
            COUNTER,
            Keys.OUT,
            "Messages that became dead letters."),
    DEAD_LETTERS("apogee_dead_letters", GAUGE, "consumer_group", "Dead letters that are stored."),
    OPEN_DEAD_LETTERS(
            "apogee_open_dead_letters",
            GAUGE,
            "consumer_group",
            "Dead letters that are neither redriven nor dismissed."),

    PRODUCERS(
            "rocketmq_producer_connections",
            GAUGE,
            "language version protocol_type",
            "Connected producers, once for each of their groups."),
    CONSUMERS(
            "rocketmq_consumer_connections",
            GAUGE,
            "consumer_group language version consume_mode protocol_type is_system",
            "Connected consumers."),

    RPC_LATENCY(
            "rocketmq_rpc_latency_milliseconds",
            HISTOGRAM,
            "protocol_type request_code response_code is_long_polling result",
            "Time from the arrival of a request to its answer."),
    PUT_LATENCY(
            "apogee_put_latency_seconds", HISTOGRAM, "", "The same for sends, with finer buckets."),
    REFUSED(
            "apogee_refused_total",
            COUNTER,
            "reason",
            "Sends that were refused, by response code."),
    ACCESS_REFUSALS(
            "apogee_access_refusals_total",
            COUNTER,
            "",
            "Requests that access control has refused, or would have in log-only mode."),
    CLIENT_REFUSED(
            "apogee_client_refused",
            GAUGE,
            "",
            "1 if access control has refused a producer or consumer in the last 30 seconds."),

    PERMISSION("rocketmq_broker_permission", GAUGE, "", "2: write, 4: read, 6: both."),
    TOPICS("rocketmq_topic_number", GAUGE, "", "Topics, including those of the system."),
    GROUPS("rocketmq_consumer_group_number", GAUGE, "", "Groups, including those of the system."),
    WATERMARK(
            "rocketmq_processor_watermark",
            GAUGE,
            "processor",
            "Requests that wait: send for the disk, slaves or a quota, pull and admin for a thread."),
    PARKED_PULLS("apogee_parked_pulls", GAUGE, "", "Pulls and pops that wait for a message."),
    POP_LEASES("apogee_pop_leases", GAUGE, "", "Messages that are popped and not acknowledged."),
    POP_EXPIRED(
            "apogee_pop_leases_expired_total",
            COUNTER,
            "",
            "Popped messages whose invisible time has ended without an acknowledgement."),
    POP_AT_LIMIT(
            "apogee_pop_at_limit_total",
            COUNTER,
            "",
            "Times that a pop had to wait for maxPopLeasesPerGroup or maxPopLeases."),
    BROADCAST_CLIENTS(
            "apogee_broadcast_clients",
            GAUGE,
            "",
            "gRPC clients of broadcasting groups whose place is kept."),
    BROADCAST_DROPPED(
            "apogee_broadcast_dropped_total",
            COUNTER,
            "",
            "Messages that such a client has failed on until its retries were used up."),

    STORAGE_SIZE("rocketmq_storage_size_bytes", GAUGE, Keys.STORE, "Bytes in the log."),
    FLUSH_BEHIND(
            "rocketmq_storage_flush_behind_bytes",
            GAUGE,
            Keys.STORE,
            "Bytes of the log that are not flushed."),
    DISPATCH_BEHIND(
            "rocketmq_storage_dispatch_behind_bytes",
            GAUGE,
            Keys.STORE,
            "Bytes of the log that consumers can't see yet."),
    RESERVE_TIME(
            "rocketmq_storage_message_reserve_time_milliseconds",
            GAUGE,
            Keys.STORE,
            "Age of the oldest message."),
    FSYNC_LATENCY("apogee_fsync_latency_seconds", HISTOGRAM, "", "Time of a flush of the log."),
    VOLUME_FREE(
            "apogee_volume_free_bytes", GAUGE, "dir", "Free space for a directory of the store."),
    VOLUME_SIZE("apogee_volume_size_bytes", GAUGE, "dir", "Size of that directory's file system."),
    WRITABLE(
            "apogee_store_writable",
            GAUGE,
            "",
            "0 if a master's disk is full or has failed, otherwise 1."),
    UNREAD_ROOM(
            "apogee_unread_room_bytes",
            GAUGE,
            "topic consumer_group",
            "Bytes that the log can take before sends are refused, unless this group reads on. It has the oldest unread message. Missing while only the newest log file has unread messages."),
    REFUSED_TOPICS(
            "apogee_refused_topics",
            GAUGE,
            "",
            "Topics that a master refuses because its disk is short of space, and they add the most unread bytes."),

    LOG_REPAIRS(
            "apogee_log_repairs_total",
            COUNTER,
            "",
            "Damaged parts of the log that were repaired from another member."),
    LOG_REPAIRED_BYTES("apogee_log_repaired_bytes_total", COUNTER, "", "Bytes of these parts."),
    LOG_REPAIR_TIME(
            "apogee_log_repair_seconds",
            GAUGE,
            "",
            "Time from finding the last of them until it was repaired and flushed."),
    LOG_UNREPAIRED_BYTES(
            "apogee_log_unrepaired_bytes",
            GAUGE,
            "",
            "Damaged bytes of the log that no member could repair."),
    TIMER_ENQUEUE_LAG(
            "rocketmq_timer_enqueue_lag",
            GAUGE,
            Keys.STORE,
            "Timed messages that are stored, but not scheduled yet."),
    TIMER_ENQUEUE_LATENCY(
            "rocketmq_timer_enqueue_latency_milliseconds",
            GAUGE,
            Keys.STORE,
            "Age of the oldest of them."),
    TIMER_DEQUEUE_LAG(
            "rocketmq_timer_dequeue_lag",
            GAUGE,
            Keys.STORE,
            "Scheduled messages that wait, due or not."),
    TIMER_DEQUEUE_LATENCY(
            "rocketmq_timer_dequeue_latency_milliseconds",
            GAUGE,
            Keys.STORE,
            "For how long the earliest of them is overdue, in whole seconds."),
    TIMERS_ENQUEUED(
            "rocketmq_timer_enqueue_total",
            COUNTER,
            Keys.STORE + " topic",
            "Timed messages that were scheduled."),
    TIMERS_DEQUEUED(
            "rocketmq_timer_dequeue_total",
            COUNTER,
            Keys.STORE + " topic",
            "Timed messages that were delivered."),
    TIMING_MESSAGES(
            "rocketmq_timing_messages",
            GAUGE,
            Keys.STORE + " topic",
            "Timed messages that wait, all under the topic rmq_sys_wheel_timer."),

    HALF_MESSAGES("rocketmq_half_messages", GAUGE, "topic", "Open transactions."),
    HALF_AGE("apogee_half_message_age_seconds", GAUGE, "", "Age of the oldest open transaction."),
    COMMITS("rocketmq_commit_messages_total", COUNTER, "topic", "Committed transactions."),
    ROLLBACKS(
            "rocketmq_rollback_messages_total",
            COUNTER,
            "topic",
            "Transactions that their producer rolled back."),
    FINISH_LATENCY(
            "rocketmq_finish_message_latency_milliseconds",
            HISTOGRAM,
            "topic",
            "Time from a half message to its commit: in seconds, as in RocketMQ."),

    ARCHIVE_WORKING(
            "apogee_archive_working",
            GAUGE,
            "",
            "1 while the archive has no problem; mqadmin archiveStatus names them."),
    ARCHIVE_OBJECTS("apogee_archive_objects", GAUGE, "", "Objects of this broker in the archive."),
    ARCHIVE_SIZE("apogee_archive_size_bytes", GAUGE, "", "Size of those objects."),
    ARCHIVE_WAITING(
            "apogee_archive_waiting_messages", GAUGE, "", "Messages that are not archived yet."),
    ARCHIVE_LAG("apogee_archive_lag_seconds", GAUGE, "", "Age of the oldest of those messages."),
    ARCHIVE_WRITTEN(
            "apogee_archive_written_bytes_total", COUNTER, "", "Bytes written to the archive."),
    ARCHIVE_READ("apogee_archive_read_bytes_total", COUNTER, "", "Bytes read from the archive."),
    ARCHIVE_SKIPPED(
            "apogee_archive_skipped_messages_total",
            COUNTER,
            "",
            "Messages that were damaged or deleted before they could be archived."),
    ARCHIVE_FOREIGN(
            "apogee_archive_foreign_objects",
            GAUGE,
            "",
            "Objects under this broker's name that belong to none of its topics."),
    MASTER("apogee_broker_master", GAUGE, "", "1 while the broker serves as master."),
    EPOCH("apogee_broker_epoch", GAUGE, "", "Epoch of the master; 0 without a controller."),
    NAME_SERVERS("apogee_registered_nameservers", GAUGE, "", "NameServers that know the broker."),
    FAILING_TASKS(
            "apogee_failing_tasks",
            GAUGE,
            "",
            "Background tasks that fail; mqadmin brokerStatus names them."),
    RECOVERY(
            "apogee_recovery_seconds", GAUGE, "", "Time that opening the store took at the start."),
    REPLICAS_IN_SYNC("apogee_replicas_in_sync", GAUGE, "", "Slaves of a master that are in sync."),
    REPLICA_IN_SYNC(
            "apogee_replica_in_sync", GAUGE, "replica", "1 if a connected slave is in sync."),
    REPLICA_LAG_BYTES("apogee_replica_lag_bytes", GAUGE, "replica", "Bytes that a slave lacks."),
    REPLICA_LAG_SECONDS(
            "apogee_replica_lag_seconds",
            GAUGE,
            "replica",
            "Time since a slave last had all of the log."),
    SLAVE_CONNECTED("apogee_slave_connected", GAUGE, "", "1 while a slave follows its master."),
    STANDBY_LAG_BYTES(
            "apogee_standby_lag_bytes", GAUGE, "", "Log that a standby is known to lack."),
    STANDBY_LAG_SECONDS(
            "apogee_standby_lag_seconds",
            GAUGE,
            "",
            "Age of the moment up to which a standby has everything. It grows while the link is down."),
    DROPPED(
            "apogee_metrics_series_dropped_total",
            COUNTER,
            "metric",
            "Series above metricsOtelCardinalityLimit, summed over all scrapes.");

    enum Type {
        COUNTER,
        GAUGE,
        HISTOGRAM
    }

    private static final class Keys {
        static final String IN = "topic message_type is_system";
        static final String OUT = "topic consumer_group is_system";
        static final String LAG = "topic consumer_group is_retry is_system";
        static final String STORE = "storage_type storage_medium";
    }

    /** As scraped. */
    final String fullName;

    final Type type;
    final String help;
    private final String labels;

    Metric(String fullName, Type type, String labels, String help) {
        this.fullName = fullName;
        this.type = type;
        this.labels = labels;
        this.help = help;
    }

    /** The names of its own labels, in the order in which their values are given. */
    List<String> labels() {
        return labels.isEmpty() ? List.of() : List.of(labels.split(" "));
    }
}
