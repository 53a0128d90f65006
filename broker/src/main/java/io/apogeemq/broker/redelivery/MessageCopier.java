package io.apogeemq.broker.redelivery;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.common.topic.QueueLayout;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageAppends;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.append.RefusalReason;
import io.apogeemq.store.append.SourceOffset;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends copies of stored messages. Each names its source. The body goes from the mapped log to
 * the append buffer and keeps its checksum.
 *
 * <p>A topic can change while a message waits for it. The copy goes to a queue that the topic has
 * now, and is refused if the topic was deleted meanwhile.
 *
 * <p>Threads: safe for any thread.
 */
public final class MessageCopier {
    private static final Logger log = LoggerFactory.getLogger(MessageCopier.class);

    private final MessageAppends store;
    private final HostAddress storeHost;
    private final ToIntFunction<String> queuesInUse;
    private final Function<String, QueueLayout> layouts;
    private final LogThrottle warnings = new LogThrottle(Duration.ofMinutes(1), Clock.SYSTEM);

    /**
     * @param storeHost this broker, as clients know it
     * @param queuesInUse number of queues of a topic that are read and written; 0 if it is missing
     */
    public MessageCopier(
            MessageAppends store,
            HostAddress storeHost,
            ToIntFunction<String> queuesInUse,
            Function<String, QueueLayout> layouts) {
        this.store = store;
        this.storeHost = storeHost;
        this.queuesInUse = queuesInUse;
        this.layouts = layouts;
    }

    /**
     * Stages a copy. As with other messages, it counts after {@link MessageAppends#publish}.
     *
     * @param receipt filled in
     */
    public void stage(Copy copy, AppendReceipt receipt) {
        if (isWanted(copy, receipt)) {
            store.stage(request(copy), receipt);
        }
    }

    /**
     * Stages and publishes a copy.
     *
     * @param receipt filled in
     */
    public void append(Copy copy, AppendReceipt receipt) {
        if (isWanted(copy, receipt)) {
            store.append(request(copy), receipt);
        }
    }

    /**
     * Stages a copy for exactly its queue, with a mark in place of its source, which may be in another log.
     *
     * @param receipt filled in
     */
    public void stageMarked(Copy copy, long mark, AppendReceipt receipt) {
        store.stage(request(copy, copy.queueId(), mark), receipt);
    }

    /** Whether a record is one of the {@link Orphans}. */
    public boolean isOrphan(SourceRecord source) {
        return !TopicName.isSendable(source.topic()) && Orphans.contains(store, source);
    }

    private boolean isWanted(Copy copy, AppendReceipt receipt) {
        if (!isOrphan(copy.source())) {
            return true;
        }
        receipt.refused(
                RefusalReason.BAD_ADDRESS,
                "topic '"
                        + copy.source().property(PropertyKeys.REAL_TOPIC)
                        + "' was deleted after the message was sent: send it again");
        return false;
    }

    private int queueOf(Copy copy) {
        if (!TopicName.isSendable(copy.topic())) {
            return copy.queueId();
        }
        int queues = queuesInUse.applyAsInt(copy.topic());
        if (queues == 0) {
            warnOfMissingTopic(copy.topic());
            return 0; // the only queue that it will have for sure
        }
        return Math.floorMod(copy.queueId(), queues);
    }

    private AppendRequest request(Copy copy) {
        return request(copy, queueOf(copy), SourceOffset.encode(copy.source().physicalOffset()));
    }

    private AppendRequest request(Copy copy, int queueId, long sourceField) {
        SourceRecord source = copy.source();
        return new AppendRequest(
                copy.topic(),
                queueId,
                source.flag(),
                sysFlag(copy),
                source.bornTimestamp(),
                source.bornHost(),
                storeHost,
                copy.reconsumeTimes(),
                sourceField,
                source.body(),
                source.bodyCrc(),
                copy.properties(),
                0,
                copy.properties().length);
    }

    /** A copy is a single message, also that of a batch which could not be unpacked. */
    private int sysFlag(Copy copy) {
        return SysFlag.ofSingleMessage(copy.sysFlag(), layouts.apply(copy.topic()));
    }

    private void warnOfMissingTopic(String topic) {
        long suppressed = warnings.pass();
        if (suppressed != LogThrottle.SUPPRESSED) {
            log.warn(
                    "a message is delivered to a topic that is missing; create the topic to consume"
                            + " it topic={} suppressed={}",
                    topic,
                    suppressed);
        }
    }
}
