package io.apogeemq.common.message;

import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The property names that brokers act on. Each needs a row in {@link Trait}. Source: store spec, "CommitLog" section 4. */
public final class PropertyKeys {
    // set by applications through Message
    /** Message keys, separated by a space. */
    public static final String KEYS = "KEYS";

    public static final String TAGS = "TAGS";

    /** {@code false}: the producer does not wait for flush or replication. */
    public static final String WAIT = "WAIT";

    /** Delay level, 1 to 18 by default. */
    public static final String DELAY = "DELAY";

    public static final String TIMER_DELAY_SEC = "TIMER_DELAY_SEC";
    public static final String TIMER_DELAY_MS = "TIMER_DELAY_MS";

    /** Due time in milliseconds since 1970. */
    public static final String TIMER_DELIVER_MS = "TIMER_DELIVER_MS";

    /** The same in the clients of Aliyun's and Tencent's clouds. It counts only without those above, and is not reserved. */
    public static final String START_DELIVER_TIME = "__STARTDELIVERTIME";

    public static final String SHARDING_KEY = "__SHARDINGKEY";

    /** See {@link Priority}. */
    public static final String PRIORITY = "_SYS_MSG_PRIORITY_";

    public static final String BUYER_ID = "BUYER_ID";
    public static final String INSTANCE_ID = "INSTANCE_ID";
    public static final String CHECK_IMMUNITY_TIME_IN_SECONDS = "CHECK_IMMUNITY_TIME_IN_SECONDS";

    /** The same in Aliyun's client. It is not reserved. */
    public static final String CHECK_IMMUNITY_OF_CLOUDS = "CheckImmunityTimeInSeconds";

    // identity
    /** The message id assigned by the producer. */
    public static final String UNIQUE_KEY = "UNIQ_KEY";

    public static final String EXTEND_UNIQUE_INFO = "EXTEND_UNIQ_INFO";
    public static final String DUPLICATE_INFO = "DUP_INFO";
    public static final String CLUSTER = "CLUSTER";
    public static final String REGION = "MSG_REGION";
    public static final String TRACE_ON = "TRACE_ON";
    public static final String TRACE_CONTEXT = "TRACE_CONTEXT";
    public static final String BORN_HOST = "__BORNHOST";
    public static final String BORN_TIMESTAMP = "BORN_TIMESTAMP";

    // retry and dead letters
    public static final String RETRY_TOPIC = "RETRY_TOPIC";
    public static final String ORIGIN_MESSAGE_ID = "ORIGIN_MESSAGE_ID";
    public static final String RECONSUME_TIME = "RECONSUME_TIME";
    public static final String MAX_RECONSUME_TIMES = "MAX_RECONSUME_TIMES";
    public static final String CONSUME_START_TIME = "CONSUME_START_TIME";
    public static final String DLQ_ORIGIN_TOPIC = "DLQ_ORIGIN_TOPIC";
    public static final String DLQ_ORIGIN_MESSAGE_ID = "DLQ_ORIGIN_MESSAGE_ID";

    /** Marks a dead letter that waited in vain for a member that subscribes to it; ApogeeMQ only. */
    public static final String DLQ_MEMBERS_DIFFER = "DLQ_MEMBERS_DIFFER";

    /** Why our consumer or a gateway has given up the message of a dead letter; ApogeeMQ only. */
    public static final String DLQ_REASON = "DLQ_REASON";

    /** Dead-letter topic that an administrator sent the message from; ApogeeMQ only. */
    public static final String REDRIVEN_FROM = "REDRIVEN_FROM";

    /** Offset id of that dead letter; ApogeeMQ only. */
    public static final String REDRIVEN_MESSAGE_ID = "REDRIVEN_MESSAGE_ID";

    /** Marks a copy that {@code mqadmin salvage} has made, with the offset id of its original; ApogeeMQ only. */
    public static final String SALVAGED_FROM = "SALVAGED_FROM";

    /** See {@link CarriedFrom}; ApogeeMQ only. */
    public static final String CARRIED_FROM = "CARRIED_FROM";

    // original destination of a message that is parked in another topic
    public static final String REAL_TOPIC = "REAL_TOPIC";
    public static final String REAL_QUEUE_ID = "REAL_QID";
    public static final String FORWARD_QUEUE_ID = "PROPERTY_FORWARD_QUEUE_ID";
    public static final String REDIRECT = "REDIRECT";
    public static final String MIN_OFFSET = "MIN_OFFSET";
    public static final String MAX_OFFSET = "MAX_OFFSET";
    public static final String TRANSFER_FLAG = "TRANSFER_FLAG";
    public static final String CORRECTION_FLAG = "CORRECTION_FLAG";
    public static final String MQ2_FLAG = "MQ2_FLAG";

    // transactions
    public static final String TRANSACTION_PREPARED = "TRAN_MSG";
    public static final String PRODUCER_GROUP = "PGROUP";
    public static final String TRANSACTION_ID = "__transactionId__";
    public static final String TRANSACTION_CHECK_TIMES = "TRANSACTION_CHECK_TIMES";
    public static final String TRANSACTION_PREPARED_QUEUE_OFFSET = "TRAN_PREPARED_QUEUE_OFFSET";

    // batches and multi-queue dispatch
    public static final String INNER_NUM = "INNER_NUM";
    public static final String INNER_BASE = "INNER_BASE";
    public static final String INNER_MULTI_DISPATCH = "INNER_MULTI_DISPATCH";
    public static final String INNER_MULTI_QUEUE_OFFSET = "INNER_MULTI_QUEUE_OFFSET";

    /** The channel of a message, within its topic. */
    public static final String LITE_TOPIC = "__LITE_TOPIC";

    // request-reply
    public static final String CORRELATION_ID = "CORRELATION_ID";
    public static final String REPLY_TO_CLIENT = "REPLY_TO_CLIENT";
    public static final String TTL = "TTL";
    public static final String ARRIVE_TIME = "ARRIVE_TIME";
    public static final String PUSH_REPLY_TIME = "PUSH_REPLY_TIME";
    public static final String MESSAGE_TYPE = "MSG_TYPE";

    // pop
    public static final String POP_CHECKPOINT = "POP_CK";
    public static final String POP_CHECKPOINT_OFFSET = "POP_CK_OFFSET";
    public static final String FIRST_POP_TIME = "1ST_POP_TIME";

    // timer
    public static final String TIMER_ENQUEUE_MS = "TIMER_ENQUEUE_MS";
    public static final String TIMER_DEQUEUE_MS = "TIMER_DEQUEUE_MS";
    public static final String TIMER_ROLL_TIMES = "TIMER_ROLL_TIMES";

    /** Marks a waiting message that was copied out of an old log file; ApogeeMQ only. */
    public static final String TIMER_CARRIED = "TIMER_CARRIED";

    public static final String TIMER_OUT_MS = "TIMER_OUT_MS";
    public static final String TIMER_DELETE_UNIQUE_KEY = "TIMER_DEL_UNIQKEY";
    public static final String TIMER_DELAY_LEVEL = "TIMER_DELAY_LEVEL";

    /** Checksum of the record; always the last property. */
    public static final String RECORD_CRC = "__CRC32#";

    /** Prefix of properties that a client adds to received messages; never stored. */
    public static final String TRANSIENT_PREFIX = "__RMQ.TRANSIENT.";

    /** The classification of properties: who may set one, whether it makes a message distinct, and which copies keep it. */
    public enum Trait {
        /** Applications may set it by name. */
        FREE,
        /** Only brokers write it, and they remove what a producer has sent. */
        STRIPPED,
        /** Messages that differ in it are no repeats. */
        DISTINCT,
        /** It belongs to the message and not to one delivery, so a message that is sent on keeps it. */
        SENT_ON,
        /** A message that is sent on keeps it only within its topic. */
        OF_TOPIC,
        /** It enters a message in further queues, so that message can't be in a batch. */
        ADDRESS,
        /** It holds a message back. A batch is refused for it, or loses it if the wait is over. */
        WAITS,
        /** It means the same in a batch as alone. */
        BATCHED,
        /** It makes a message a transaction, a request or a reply, so interceptors can't change it. */
        OF_EXCHANGE,
        /** The copy that a consumer sends for a retry loses it. */
        NOT_RETRIED,
        /** It is only true of a message that has failed, so a redrive removes it. */
        NOT_REDRIVEN;

        private static final Set<Trait> OF_APPLICATIONS =
                EnumSet.of(FREE, DISTINCT, SENT_ON, BATCHED);
        private static final Map<String, Set<Trait>> TABLE = new LinkedHashMap<>();

        static {
            row(KEYS, DISTINCT, SENT_ON, BATCHED);
            row(TAGS, DISTINCT, SENT_ON, BATCHED);
            row(WAIT, BATCHED);
            row(DELAY, DISTINCT, WAITS, NOT_RETRIED, NOT_REDRIVEN);
            row(TIMER_DELAY_SEC, DISTINCT, WAITS, NOT_RETRIED);
            row(TIMER_DELAY_MS, DISTINCT, WAITS, NOT_RETRIED);
            row(TIMER_DELIVER_MS, DISTINCT, WAITS, NOT_RETRIED);
            row(START_DELIVER_TIME, FREE, DISTINCT, SENT_ON);
            row(SHARDING_KEY, DISTINCT, SENT_ON, BATCHED);
            row(PRIORITY, DISTINCT, SENT_ON);
            row(LITE_TOPIC, ADDRESS, FREE, DISTINCT, OF_TOPIC);
            row(BUYER_ID, DISTINCT, SENT_ON);
            row(INSTANCE_ID, DISTINCT);
            row(CHECK_IMMUNITY_TIME_IN_SECONDS, OF_EXCHANGE);
            row(CHECK_IMMUNITY_OF_CLOUDS, FREE, DISTINCT, SENT_ON, BATCHED);
            row(UNIQUE_KEY, SENT_ON, BATCHED);
            row(EXTEND_UNIQUE_INFO);
            row(DUPLICATE_INFO);
            row(CLUSTER, STRIPPED, BATCHED);
            row(REGION, STRIPPED, BATCHED);
            row(TRACE_ON, STRIPPED, BATCHED);
            row(TRACE_CONTEXT, SENT_ON);
            row(BORN_HOST);
            row(BORN_TIMESTAMP);
            row(RETRY_TOPIC, BATCHED, NOT_REDRIVEN);
            row(ORIGIN_MESSAGE_ID, BATCHED, NOT_REDRIVEN);
            row(RECONSUME_TIME, NOT_REDRIVEN);
            row(MAX_RECONSUME_TIMES, NOT_REDRIVEN);
            row(CONSUME_START_TIME, STRIPPED, NOT_REDRIVEN);
            row(DLQ_ORIGIN_TOPIC, BATCHED, NOT_REDRIVEN);
            row(DLQ_ORIGIN_MESSAGE_ID, BATCHED, NOT_REDRIVEN);
            row(DLQ_MEMBERS_DIFFER, BATCHED, NOT_REDRIVEN);
            row(DLQ_REASON, BATCHED, NOT_REDRIVEN);
            row(REDRIVEN_FROM, BATCHED);
            row(REDRIVEN_MESSAGE_ID, BATCHED);
            row(SALVAGED_FROM, STRIPPED, BATCHED);
            row(CARRIED_FROM, STRIPPED, BATCHED);
            row(REAL_TOPIC, BATCHED, NOT_REDRIVEN);
            row(REAL_QUEUE_ID, BATCHED, NOT_REDRIVEN);
            row(FORWARD_QUEUE_ID);
            row(REDIRECT);
            row(MIN_OFFSET, STRIPPED, BATCHED);
            row(MAX_OFFSET, STRIPPED, BATCHED);
            row(TRANSFER_FLAG);
            row(CORRECTION_FLAG);
            row(MQ2_FLAG);
            row(TRANSACTION_PREPARED, WAITS, OF_EXCHANGE, NOT_RETRIED);
            row(PRODUCER_GROUP, DISTINCT, BATCHED, OF_EXCHANGE);
            row(TRANSACTION_ID, BATCHED);
            row(TRANSACTION_CHECK_TIMES, STRIPPED);
            row(TRANSACTION_PREPARED_QUEUE_OFFSET, STRIPPED);
            row(INNER_NUM, STRIPPED);
            row(INNER_BASE, STRIPPED);
            row(INNER_MULTI_DISPATCH, ADDRESS, STRIPPED);
            row(INNER_MULTI_QUEUE_OFFSET, STRIPPED);
            row(CORRELATION_ID, DISTINCT, SENT_ON, OF_EXCHANGE);
            row(REPLY_TO_CLIENT, SENT_ON, OF_EXCHANGE);
            row(TTL, SENT_ON, OF_EXCHANGE);
            row(ARRIVE_TIME);
            row(PUSH_REPLY_TIME);
            row(MESSAGE_TYPE, OF_EXCHANGE, NOT_RETRIED);
            row(POP_CHECKPOINT, STRIPPED);
            row(POP_CHECKPOINT_OFFSET, STRIPPED);
            row(FIRST_POP_TIME, STRIPPED, NOT_REDRIVEN);
            row(TIMER_ENQUEUE_MS, STRIPPED);
            row(TIMER_DEQUEUE_MS, STRIPPED);
            row(TIMER_ROLL_TIMES, STRIPPED);
            row(TIMER_CARRIED, STRIPPED);
            row(TIMER_OUT_MS, STRIPPED);
            row(TIMER_DELETE_UNIQUE_KEY, STRIPPED);
            row(TIMER_DELAY_LEVEL, STRIPPED);
            row(RECORD_CRC, STRIPPED, NOT_RETRIED);
        }

        private static void row(String name, Trait... traits) {
            TABLE.put(name, Set.of(traits));
        }

        /** Whether a property has this trait. Hot: no allocation. */
        public boolean isOf(String name) {
            return name.startsWith(TRANSIENT_PREFIX)
                    ? this == STRIPPED
                    : TABLE.getOrDefault(name, OF_APPLICATIONS).contains(this);
        }

        /** The properties in the table that have it. */
        public List<String> names() {
            return TABLE.keySet().stream().filter(this::isOf).toList();
        }
    }

    private PropertyKeys() {}

    /** Whether the name is reserved. */
    public static boolean isReserved(String name) {
        return !Trait.FREE.isOf(name);
    }
}
