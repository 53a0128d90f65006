package io.apogeemq.broker.copyjob.redrive;

import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.redrive.RedriveStatus;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.file.MappedSlice;
import java.util.Collection;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The topic rmq_sys_REDRIVE, where releases without copy jobs recorded their redrives. The last
 * record of a redrive counts.
 *
 * <p>Threads: safe for any thread.
 */
final class RedriveJournal {
    private static final Logger log = LoggerFactory.getLogger(RedriveJournal.class);

    private static final byte[] NO_PROPERTIES = {};

    private final MessageStore store;
    private final HostAddress host;

    /**
     * @param host this broker
     */
    RedriveJournal(MessageStore store, HostAddress host) {
        this.store = store;
        this.host = host;
    }

    /** Appends a record. If it is not stored, the receipt says why. */
    AppendReceipt append(RedriveStatus status) {
        AppendReceipt receipt = new AppendReceipt();
        store.append(
                AppendRequest.internal(
                        TopicName.REDRIVE, host, store.now(), status.toJson(), NO_PROPERTIES),
                receipt);
        return receipt;
    }

    /** The last record of each redrive, oldest redrive first. */
    Collection<RedriveStatus> read() {
        TreeMap<Long, RedriveStatus> latest = new TreeMap<>();
        store.readToEnd(
                TopicName.REDRIVE,
                0,
                store.minOffset(TopicName.REDRIVE, 0),
                slice -> read(slice, latest));
        return latest.values();
    }

    private static void read(MappedSlice slice, TreeMap<Long, RedriveStatus> latest) {
        for (MessageExt message : RecordDecoder.decodeAll(slice.buffer().duplicate())) {
            try {
                RedriveStatus status = WireJson.read(message.body(), RedriveStatus.class);
                latest.put(status.id(), status);
            } catch (MqException e) {
                log.warn(
                        "record of a redrive can't be read and is skipped queueOffset={}",
                        message.queueOffset(),
                        e);
            }
        }
    }
}
