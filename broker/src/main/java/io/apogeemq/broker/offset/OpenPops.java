package io.apogeemq.broker.offset;

import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.commitlog.TopicNames;
import io.apogeemq.store.dledger.LogConversion;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the messages that were popped from RocketMQ's broker and are neither acknowledged nor in a
 * retry topic. RocketMQ's consumer offset lies behind them, and ours is the first of them.
 *
 * <p>RocketMQ writes a check-point for each pop and a record for each acknowledgement. Both wait in
 * the timer topic, and come again in a revive queue when they are due. The offset of that queue
 * names the last check-point that is done. Source: broker spec, "POP consumption".
 *
 * <p>Memory: the pops that were open at one time. Threads: confined to one.
 */
public final class OpenPops implements LogConversion.Visitor {
    private static final Logger log = LoggerFactory.getLogger(OpenPops.class);
    private static final String REVIVE_GROUP = "CID_RMQ_SYS_REVIVE_GROUP";
    private static final byte[] REAL_TOPIC =
            PropertyKeys.REAL_TOPIC.getBytes(StandardCharsets.US_ASCII);

    /** @param row "topic@group" */
    private record Pop(String row, int queueId, long startOffset, long popMillis) {}

    /** @param attempt differs in a check-point that is written again after a failed retry */
    private record Unacknowledged(String attempt, SortedSet<Long> queueOffsets) {}

    private final ConsumerOffsetTable offsets;
    private final TopicNames names = new TopicNames();
    private final Map<Pop, Unacknowledged> open = new HashMap<>();
    private long logBeginMillis = Long.MAX_VALUE;

    /** @param offsets as RocketMQ left them */
    public OpenPops(ConsumerOffsetTable offsets) {
        this.offsets = offsets;
    }

    @Override
    public void visit(RecordScanner source, ByteBuffer converted) {
        noteStored(source.storeTimestamp());
        String topic = names.of(source.topicArray(), source.topicBytes());
        boolean isWaiting = topic.equals(TopicName.TIMER_WHEEL);
        if ((isWaiting ? source.property(REAL_TOPIC) : topic)
                .startsWith(TopicName.REVIVE_LOG_PREFIX)) {
            add(converted, source.physicalOffset(), isWaiting);
        }
    }

    /** The log has a record of this time. */
    void noteStored(long millis) {
        logBeginMillis = Math.min(logBeginMillis, millis);
    }

    /** Takes the records in the order of the log, or those of the timer topic first. */
    void add(ByteBuffer record, long physicalOffset, boolean isWaiting) {
        try {
            apply(RecordDecoder.decode(record.duplicate()), isWaiting);
        } catch (RuntimeException e) { // any client can write there
            log.warn(
                    "not a record of a pop, ignored physicalOffset={} problem={}",
                    physicalOffset,
                    e.getMessage());
        }
    }

    private void apply(MessageExt record, boolean isWaiting) {
        JsonObject body = WireJson.object(record.body());
        Pop pop =
                new Pop(
                        body.requireString("t") + '@' + body.requireString("c"),
                        body.requireInt("q"),
                        body.requireLong("so"),
                        body.requireLong("pt"));
        String attempt = body.stringOr("rp", "");
        Unacknowledged known = open.get(pop);
        if (!record.tags().orElse("").equals("ck")) {
            if (known != null) {
                known.queueOffsets.remove(body.longOr("ao", -1));
                body.arrayOrEmpty("aol")
                        .toList(JsonValue::asLong)
                        .forEach(known.queueOffsets::remove);
            }
        } else if (!isWaiting && isDone(record)) {
            if (known != null && known.attempt.equals(attempt)) {
                known.queueOffsets.clear();
            }
        } else if (isWaiting || !hasSeenWaiting(record)) {
            SortedSet<Long> leased = leased(body);
            leased.addAll(known == null ? List.of() : known.queueOffsets);
            open.put(pop, new Unacknowledged(attempt, leased));
        }
        open.computeIfPresent(pop, (any, left) -> left.queueOffsets.isEmpty() ? null : left);
    }

    private boolean isDone(MessageExt checkPoint) {
        SortedMap<Integer, Long> done =
                offsets.offsetTable().get(checkPoint.topic() + '@' + REVIVE_GROUP);
        return done != null
                && checkPoint.queueOffset() <= done.getOrDefault(checkPoint.queueId(), -1L);
    }

    /** A short invisible time skips the timer topic, and the record there may have expired. */
    private boolean hasSeenWaiting(MessageExt checkPoint) {
        return checkPoint
                .property(PropertyKeys.TIMER_ENQUEUE_MS)
                .filter(millis -> Long.parseLong(millis) >= logBeginMillis)
                .isPresent();
    }

    private static SortedSet<Long> leased(JsonObject checkPoint) {
        List<Integer> distances = checkPoint.arrayOrEmpty("d").toList(JsonValue::asInt);
        int acknowledged = checkPoint.intOr("bm", 0);
        SortedSet<Long> leased = new TreeSet<>();
        for (int i = 0; i < Math.min(checkPoint.requireInt("n"), Integer.SIZE); i++) {
            if ((acknowledged >>> i & 1) == 0) {
                leased.add(
                        checkPoint.requireLong("so")
                                + (distances.isEmpty() ? i : distances.get(i)));
            }
        }
        return leased;
    }

    /** The offsets, each moved back to the first message of its queue that is not acknowledged. */
    public ConsumerOffsetTable movedBack() {
        Map<String, SortedMap<Integer, Long>> rows = new TreeMap<>();
        offsets.offsetTable().forEach((key, row) -> rows.put(key, new TreeMap<>(row)));
        open.forEach(
                (pop, left) ->
                        rows.computeIfAbsent(pop.row, any -> new TreeMap<>())
                                .merge(pop.queueId, left.queueOffsets.first(), Math::min));
        return new ConsumerOffsetTable(offsets.dataVersion(), rows, offsets.restartedGroups());
    }

    /** By how many messages {@link #movedBack} moves each "topic@group" that it changes. */
    public SortedMap<String, Long> distances() {
        SortedMap<String, Long> moved = new TreeMap<>();
        Map<String, SortedMap<Integer, Long>> now = movedBack().offsetTable();
        offsets.offsetTable()
                .forEach(
                        (key, row) ->
                                row.forEach(
                                        (id, before) ->
                                                moved.merge(
                                                        key,
                                                        before - now.get(key).get(id),
                                                        Long::sum)));
        moved.values().removeAll(Collections.singleton(0L));
        return moved;
    }
}
