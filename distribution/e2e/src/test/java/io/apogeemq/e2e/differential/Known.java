package io.apogeemq.e2e.differential;

import java.util.List;
import java.util.Optional;

/**
 * A difference that "Answers to requests" in {@code internals/compatibility.md} documents. The last three
 * components are regular expressions.
 *
 * @param row the first cell of its row there
 * @param step the steps of a {@link Transcript} at which it may show
 */
record Known(String row, String step, String apache, String ours) {
    private static final String BROKERS_OWN =
            "(MIN_OFFSET|MAX_OFFSET|CONSUME_START_TIME|POP_CK_OFFSET|1ST_POP_TIME|INNER_\\w+|__CRC32#"
                    + "|TRAN_PREPARED_QUEUE_OFFSET|TRANSACTION_CHECK_TIMES|__RMQ\\.TRANSIENT\\.\\w+"
                    + "|TIMER_(ENQUEUE_MS|DEQUEUE_MS|ROLL_TIMES|OUT_MS|DEL_UNIQKEY|DELAY_\\w+))=.*";

    static final List<Known> ALL =
            List.of(
                    // Sends
                    new Known(
                            "A property that only brokers and consumers set, such as `MAX_OFFSET` or `TIMER_OUT_MS`",
                            ".* sends \\[.*, its properties",
                            BROKERS_OWN,
                            ""),
                    new Known(
                            "A property that only brokers and consumers set, such as `MAX_OFFSET` or `TIMER_OUT_MS`",
                            "send a count of inner messages",
                            "13",
                            "0"),
                    new Known(
                            "The messages of a batch",
                            ".* sends a batch .*, its properties",
                            "",
                            "(CLUSTER|MSG_REGION|TRACE_ON)=.*"),
                    new Known(
                            "A batch with a message that has a delay, a delivery time or `TRAN_MSG`",
                            "send a batch with (DELAY=1|TIMER_DELAY_SEC=9|TRAN_MSG=true)",
                            "0",
                            "13"),
                    new Known(
                            "An empty body, a delay that is no number, or a missing header field",
                            "send (an empty body|a delay level that is no number|without \\w+)",
                            "1",
                            "13|29"),
                    new Known(
                            "A send to a topic without write permission",
                            "send to a topic without write permission",
                            "0",
                            "16"),
                    new Known(
                            "A send to a queue that was just removed",
                            "send after fewer queues",
                            "29",
                            "0 queueId=0"),
                    new Known(
                            "A send to a topic named `rmq_sys_...`",
                            "send to rmq_sys_.*",
                            "0",
                            "16"),
                    new Known(
                            "A message for a light queue in a batch, with a delay or in a transaction",
                            "light queue (in a batch|with a delay)",
                            "0",
                            "13"),
                    new Known("A reply without `REPLY_TO_CLIENT`", "reply to nobody", "1", "13"),
                    // Transactions and retries
                    new Known(
                            "A half message with a delay, without `PGROUP` or without `TRAN_MSG`",
                            "half message with a delay|send (prepared bit alone|a half message without a group)",
                            "0",
                            "13"),
                    new Known(
                            "A commit after the transaction has ended",
                            "commit after a commit",
                            "0 stored 2",
                            "0 stored 1"),
                    new Known(
                            "A commit after the transaction has ended",
                            "commit after a rollback",
                            "0 stored 1",
                            "604 stored 0"),
                    new Known(
                            "A commit that names an ordinary message",
                            "commit of a plain message",
                            "0",
                            "1"),
                    new Known(
                            "A plain producer of another group sends on a committed message",
                            "send on the committed message",
                            "waits",
                            "arrives"),
                    new Known(
                            "The properties of a retry or dead letter",
                            "send on the retry",
                            "waits",
                            "arrives"),
                    new Known(
                            "The properties of a retry or dead letter",
                            "(retry|dead letter|it comes again).*, its properties",
                            "(DELAY|REAL_TOPIC|REAL_QID|ORIGIN_GROUP)=.*",
                            ""),
                    new Known(
                            "The properties of a retry or dead letter",
                            "(dead letter|it comes again).*, its properties",
                            "",
                            "(DLQ_)?ORIGIN_(TOPIC|MESSAGE_ID)=.*"),
                    new Known(
                            "The properties of a retry or dead letter",
                            "(retry|dead letter).*, its properties",
                            "WAIT=false",
                            "WAIT=true"),
                    new Known(
                            "A group sends back a message that it does not consume",
                            "send back another group's retry",
                            "0",
                            "1"),
                    new Known(
                            "A failed message of a group with `retryQueueNums=0`",
                            "dead letters of that group",
                            "17",
                            "0"),
                    // Pulls and offsets
                    new Known(
                            "A pull with a filter that does not parse",
                            "pull with (a bad expression|only bars)",
                            "0|20",
                            "23"),
                    new Known("A pull with a very low `maxMsgBytes`", "pull of 1 byte", "3", "1"),
                    new Known(
                            "Members of a push or POP group have different filters",
                            "pull of a member with an older filter",
                            "paid refunded paid",
                            "paid( paid)?"),
                    new Known(
                            "The same in a group that keeps an order or reads no retry topic",
                            "pull past what another member wants",
                            "paid paid",
                            "paid"),
                    new Known(
                            "The list of members (38), if they have a topic each",
                            "members with a topic each",
                            "2",
                            "1"),
                    new Known(
                            "A pull of a paused group (353)", "pull of a paused group", "0", "16"),
                    new Known(
                            "The offset of a new group in an empty queue",
                            "offset (in an empty queue|of queue \\d)",
                            "22",
                            "0 offset=0"),
                    new Known(
                            "A commit for one group of the offset that the connection was just shown for another (208), as in `cloneGroupOffset`",
                            "offset of a clone",
                            "0 offset=2",
                            "0 offset=0"),
                    new Known(
                            "The offset of a new group with `CONSUME_FROM_TIMESTAMP`",
                            "offset of a group that begins at a time",
                            "0 offset=0",
                            "22"),
                    new Known(
                            "A commit of a negative offset, beyond the end of a queue, or for a queue that never existed",
                            "commit (0@99|0@-1|5@1)",
                            "0, then .*",
                            "29, then .*"),
                    new Known(
                            "A push consumer begins at an offset that this broker did not give it, just after a start or in a new topic",
                            "first pull in the middle of a new topic",
                            "0",
                            "21"),
                    new Known(
                            "A pull carries an offset below the committed one",
                            "a pull commits [01]",
                            "0 offset=[01]",
                            "0 offset=2"),
                    new Known(
                            "A commit of an offset that a reset has just skipped",
                            "commit of what a reset has skipped",
                            "0 offset=2",
                            "0 offset=3"),
                    new Known(
                            "A commit of a group that does not exist",
                            "commit of an unknown group",
                            "26",
                            "0"),
                    new Known(
                            "A reset to a time with `isForce=false`",
                            "reset to the end without force",
                            "\\[3]",
                            "\\[1]"),
                    new Known(
                            "A lock of a queue that is neither readable nor writable",
                            "lock of a closed queue",
                            "1",
                            "0"),
                    // POP
                    new Known("A pop with an old `bornTime`", "pop with an old time", "210", "0"),
                    new Known(
                            "The committed offset of a group that pops",
                            "offset after pops",
                            "behind all that was popped",
                            "at the first open message"),
                    new Known(
                            "A new invisible time for a receipt that holds no message",
                            "change (too late|of an acknowledged orderly message)",
                            "0",
                            "30150"),
                    new Known(
                            "A retry in a [priority topic](../guide/special-topics.md#how-do-i-get-urgent-messages-first)",
                            "pop of an urgent retry and a new message",
                            "\\[low/0]",
                            "\\[urgent/1]"),
                    new Known(
                            "A popped message after `retryMaxTimes`",
                            "dead letters after retryMaxTimes",
                            "0",
                            "1"),
                    // Tools
                    new Known("A query by key", "query by key", "\\[one, other]", "\\[one]"),
                    new Known(
                            "A request (33) for an offset inside a message",
                            "view inside a message",
                            "0",
                            "1"),
                    new Known(
                            "The statistics (315) of a topic without traffic",
                            "statistics without traffic",
                            "1",
                            "0"),
                    // gRPC
                    new Known(
                            "The settings of a consumer",
                            "settings of a (SIMPLE|PUSH)_CONSUMER",
                            "(settings\\.)?subscription\\.(lite_subscription_quota|max_lite_topic_size)=\\d+",
                            ""),
                    new Known(
                            "The retry delays of a consumer in C++",
                            "whether the first retry delay comes twice in CPP",
                            "false",
                            "true"),
                    new Known(
                            "A topic without `message.type`",
                            "route of .*-untyped",
                            "",
                            ".*accept_message_types.*"),
                    new Known(
                            "A topic without `message.type`",
                            "send with a message group, to a topic without a type",
                            "MESSAGE_PROPERTY_CONFLICT_WITH_TYPE",
                            "OK"),
                    new Known(
                            "The answer to a send",
                            "send( that is due)?",
                            "entries.0.transaction_id=.*",
                            ""),
                    new Known("The answer to a send", "batch", "OK 1", "OK 2"),
                    new Known(
                            "A message that a remoting client gets from an SDK",
                            "as a remoting client gets it, its properties",
                            "(BORN_TIMESTAMP|PGROUP|RECONSUME_TIME)=.*",
                            ""),
                    new Known(
                            "A received message",
                            "received",
                            "",
                            "system_properties.invisible_duration.*"),
                    new Known(
                            "A received message",
                            "received",
                            "user_properties.__transactionId__=.*",
                            ""),
                    new Known(
                            "A property that steers the broker, such as `REDIRECT`, or a space in a message id",
                            "send with (a blank in the id|the property (REDIRECT|INNER_NUM))",
                            "OK|INTERNAL_SERVER_ERROR",
                            "ILLEGAL_MESSAGE_(ID|PROPERTY_KEY)"),
                    new Known(
                            "The property `__SHARDINGKEY` in a topic for normal messages",
                            "send with the property __SHARDINGKEY",
                            "MESSAGE_PROPERTY_CONFLICT_WITH_TYPE",
                            "OK"),
                    new Known(
                            "An invisible time below 10 s",
                            "receive with an invisible time of 1 s",
                            "ILLEGAL_INVISIBLE_TIME",
                            "OK"),
                    new Known(
                            "A missing topic, with `autoCreateTopicEnable=true`",
                            "(send|receive) with no topic",
                            "INTERNAL_SERVER_ERROR|MESSAGE_PROPERTY_CONFLICT_WITH_TYPE|TOPIC_NOT_FOUND",
                            "OK|MESSAGE_NOT_FOUND"),
                    new Known(
                            "A missing topic, with `autoCreateTopicEnable=true`",
                            "(route|assignment) of .*-none",
                            "|status.code=TOPIC_NOT_FOUND",
                            "(message_queues|assignments)\\..*|status.code=OK"),
                    new Known(
                            "A bad filter or a bad receipt",
                            "(receive|ack|change) with (a bad filter|no receipt)",
                            "INTERNAL_SERVER_ERROR|MESSAGE_PROPERTY_CONFLICT_WITH_TYPE",
                            "ILLEGAL_FILTER_EXPRESSION|INVALID_RECEIPT_HANDLE"));

    static Optional<Known> find(String step, String apache, String ours) {
        return ALL.stream()
                .filter(
                        it ->
                                step.matches(it.step)
                                        && apache.matches(it.apache)
                                        && ours.matches(it.ours))
                .findFirst();
    }
}
