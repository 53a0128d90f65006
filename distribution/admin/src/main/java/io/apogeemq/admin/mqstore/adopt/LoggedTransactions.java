package io.apogeemq.admin.mqstore.adopt;

import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.commitlog.RecordScanner;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The transactions of {@code transRocksDBEnable} that are still open, as the log shows them. They
 * have topics of their own, and an op record names the physical offset of its half message.
 *
 * <p>Source: a store of RocketMQ 5.5.1. Threads: confined to one.
 */
final class LoggedTransactions {
    private static final byte[] HALF_OFFSET = ascii("TRANS_OFFSET");
    private static final byte[] ID = ascii(PropertyKeys.UNIQUE_KEY);
    private static final byte[] GROUP = ascii(PropertyKeys.PRODUCER_GROUP);

    private final Map<String, String> open = new LinkedHashMap<>(); // by physical offset

    private static byte[] ascii(String name) {
        return name.getBytes(StandardCharsets.US_ASCII);
    }

    /** Takes the records in the order of the log. */
    void add(RecordScanner record) {
        if (record.hasTopic(TopicName.ROCKSDB_TRANSACTION_HALF)) {
            open.put(
                    Long.toString(record.physicalOffset()),
                    "message "
                            + record.property(ID)
                            + " of producer group '"
                            + record.property(GROUP)
                            + "'");
        } else if (record.hasTopic(TopicName.ROCKSDB_TRANSACTION_OP)) {
            open.remove(record.property(HALF_OFFSET));
        }
    }

    /** A few words about each, the oldest first. */
    Collection<String> open() {
        return open.values();
    }
}
