package io.apogeemq.admin.operations.migrate;

import io.apogeemq.broker.offset.OffsetRow;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.timer.TimerCheckpoint;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Checks that a slave has what its master has.
 *
 * <p>The master may go on working. So each value of the slave must lie between what the master had
 * when the check began and what it has now. Once the master appends nothing, that means equal.
 */
final class Comparison {
    private static final int SAMPLED_FILES = 32;
    private static final int RECORDS_PER_FILE = 8;
    private static final String ABSENT = "nothing";

    /** A slave of 4.9 copies the tables every ten seconds. */
    private static final Duration APACHE_4_HAS_COPIED = Duration.ofSeconds(15);

    private final Member master;
    private final Member slave;
    private final Progress progress;

    private record Queue(String topic, int id) {
        @Override
        public String toString() {
            return "queue " + id + " of '" + topic + "'";
        }
    }

    private record Position(String group, Queue queue) {
        @Override
        public String toString() {
            return "group '" + group + "' in " + queue;
        }
    }

    Comparison(Member master, Member slave, Progress progress) {
        this.master = master;
        this.slave = slave;
        this.progress = progress;
    }

    /** The slave's log begins no later than the master's, and has caught up. */
    void log() {
        long before = master.logEnd();
        progress.await("log", () -> logProblem(before));
    }

    private Optional<String> logProblem(long before) {
        long end = slave.logEnd();
        if (end < before) {
            String state =
                    slave.isApache()
                            ? ""
                            : " (" + slave.cluster().haStatus(slave.address()).state() + ")";
            return Optional.of(slave + " is " + (master.logEnd() - end) + " bytes behind" + state);
        }
        return Progress.unless(
                end <= master.logEnd() && slave.logStart() <= master.logStart(),
                slave
                        + " lacks the start of the log or has a longer one; start it with an empty store");
    }

    /** Some records of files from all over the log are equal, byte for byte. */
    void records() {
        progress.await("records", this::recordProblem);
    }

    /** ApogeeMQ hides the bodies of its state records, and RocketMQ does not. The header has their checksum. */
    private static boolean isSame(byte[] one, byte[] other) {
        return Arrays.equals(one, other)
                || Arrays.mismatch(one, other) >= RecordLayout.BORN_HOST
                        && RecordDecoder.decode(ByteBuffer.wrap(one))
                                .topic()
                                .equals(TopicName.BROKER_STATE);
    }

    private Optional<String> recordProblem() {
        long fileBytes = master.logFileBytes();
        long start = master.logStart();
        long end = slave.logEnd();
        long step = ((end - start) / fileBytes / SAMPLED_FILES + 1) * fileBytes;
        for (long file = (end - 1) / fileBytes * fileBytes; file >= start; file -= step) {
            long at = file;
            for (int i = 0; i < RECORDS_PER_FILE && at < end; i++) {
                byte[] record = master.contents().record(at);
                if (!isSame(record, slave.contents().record(at))) {
                    return Optional.of(
                            "they differ at " + at + "; start " + slave + " with an empty store");
                }
                at += record.length;
                if (at - file > fileBytes / 2) {
                    break; // a filler may be next
                }
            }
        }
        return Optional.empty();
    }

    /** The slave has all topics and groups, with the settings that every release knows. */
    void tables() {
        compareSettings("topics", Comparison::topics, ABSENT);
        // A group that was created on first use is only copied once it has an offset.
        boolean createsGroups = "true".equals(slave.settings().get("autoCreateSubscriptionGroup"));
        compareSettings(
                "groups",
                Comparison::groups,
                createsGroups ? text(SubscriptionGroupConfig.named("any")) : ABSENT);
    }

    private static Map<String, String> topics(Member broker) {
        Map<String, String> all = new HashMap<>();
        for (TopicConfig topic : broker.contents().topics().values()) {
            if (!TopicName.isSystem(topic.topicName())) {
                all.put(
                        "'" + topic.topicName() + "'",
                        "queues="
                                + topic.readQueueNums()
                                + '/'
                                + topic.writeQueueNums()
                                + " perm="
                                + topic.perm());
            }
        }
        return all;
    }

    private static Map<String, String> groups(Member broker) {
        Map<String, String> all = new HashMap<>();
        for (SubscriptionGroupConfig group : broker.contents().groups().values()) {
            all.put("'" + group.groupName() + "'", text(group));
        }
        return all;
    }

    private static String text(SubscriptionGroupConfig group) {
        return "consumeEnable=" + group.consumeEnable() + " retryMaxTimes=" + group.retryMaxTimes();
    }

    /** All queues end at the same offsets. */
    void queueEnds() {
        boolean isApache = slave.isApache();
        Map<Queue, Long> before = new HashMap<>();
        Set<String> restarting = new TreeSet<>();
        queues(master)
                .forEach(
                        (queue, range) -> {
                            if (!isApache || range.minOffset() < range.maxOffset()) {
                                before.put(queue, range.maxOffset());
                            } else if (range.maxOffset() > 0
                                    && end(slave, queue) < range.maxOffset()) {
                                restarting.add(queue.topic());
                            }
                        });
        compareOffsets("queue ends", before, broker -> ends(broker, before));
        if (!restarting.isEmpty()) {
            progress.warn(
                    "on Apache's broker, queues whose messages have all expired begin at 0 again;"
                            + " reset the offsets of the groups that consume "
                            + restarting);
        }
    }

    private static Map<Queue, TopicOffset> queues(Member broker) {
        Map<Queue, TopicOffset> all = new HashMap<>();
        BrokerContents contents = broker.contents();
        for (String topic : contents.topics().keySet()) {
            contents.queues(topic)
                    .forEach((queue, range) -> all.put(new Queue(topic, queue.queueId()), range));
        }
        return all;
    }

    private static Map<Queue, Long> ends(Member broker, Map<Queue, Long> expected) {
        Map<Queue, Long> ends = new HashMap<>();
        queues(broker).forEach((queue, range) -> ends.put(queue, range.maxOffset()));
        expected.forEach(
                (queue, end) -> {
                    if (end > 0 && ends.getOrDefault(queue, 0L) == 0) { // it has no files there
                        ends.put(queue, end(broker, queue));
                    }
                });
        return ends;
    }

    private static long end(Member broker, Queue queue) {
        return broker.contents().nextOffset(queue.topic(), queue.id());
    }

    /**
     * Consumers, delay levels and timers would go on where they are.
     *
     * @param isFinal the master is read-only, and the slave may be changed
     */
    void deliveries(boolean isFinal) {
        Map<String, Long> levels = levels(master);
        Map<Position, Long> positions = positions(master);
        Map<Queue, TopicOffset> queues = queues(master);
        // Apache's broker keeps offsets outside of their queues, ours corrects them.
        positions
                .entrySet()
                .removeIf(it -> !isWithin(it.getValue(), queues.get(it.getKey().queue())));
        if (isFinal && slave.isApache()) {
            send(positions); // it would take up to a minute to copy them
        }
        compareOffsets("consumer offsets", positions, Comparison::positions);
        if (!slave.isApache4()) {
            compareOffsets("delay levels", levels, Comparison::levels);
        } else if (levels.values().stream().anyMatch(next -> next > 0)) {
            progress.say("  not checked: delay levels; a 4.x slave does not show its copy of them");
            if (isFinal) {
                Progress.pause(APACHE_4_HAS_COPIED);
            }
        }
        // Between two of our brokers the log itself proves which timers are delivered.
        if ((master.isApache() || slave.isApache()) && !slave.isApache4() && master.hasTimers()) {
            compareOffsets("timers", timers(master), Comparison::timers);
        }
    }

    private void send(Map<Position, Long> positions) {
        Map<Position, Long> copied = positions(slave);
        BrokerContents contents = slave.contents();
        for (Map.Entry<Position, Long> offset : positions.entrySet()) {
            Position at = offset.getKey();
            try {
                if (!offset.getValue().equals(copied.get(at))) {
                    contents.commit(
                            at.group(), at.queue().topic(), at.queue().id(), offset.getValue());
                }
            } catch (BrokerRefusedException e) {
                progress.say("  the offset of " + at + " has to be copied: " + e.remark());
            }
        }
    }

    private static boolean isWithin(long offset, TopicOffset range) {
        return range != null && offset >= 0 && offset <= range.maxOffset();
    }

    private static Map<Position, Long> positions(Member broker) {
        Map<Position, Long> all = new HashMap<>();
        for (var row : broker.contents().consumerOffsets().entrySet()) {
            String topic = OffsetRow.topicIn(row.getKey());
            String group = row.getKey().substring(topic.length() + 1);
            row.getValue()
                    .forEach(
                            (id, offset) ->
                                    all.put(new Position(group, new Queue(topic, id)), offset));
        }
        return all;
    }

    private static Map<String, Long> levels(Member broker) {
        Map<String, Long> all = new HashMap<>();
        broker.contents().delayOffsets().forEach((level, next) -> all.put("level " + level, next));
        return all;
    }

    private static Map<String, Long> timers(Member broker) {
        TimerCheckpoint timers = broker.contents().timerProgress();
        return Map.of("the next second", timers.second(), "the next timer", timers.queueOffset());
    }

    private void compareSettings(
            String subject, Function<Member, Map<String, String>> read, String absent) {
        Rule<String> isEither = (before, copy, now) -> copy.equals(before) || copy.equals(now);
        Map<String, String> before = read.apply(master);
        progress.await(subject, () -> difference(before, read, absent, isEither));
    }

    private <K> void compareOffsets(
            String subject, Map<K, Long> before, Function<Member, Map<K, Long>> read) {
        Rule<Long> isBetween =
                (first, copy, now) -> Math.min(first, now) <= copy && copy <= Math.max(first, now);
        progress.await(subject, () -> difference(before, read, 0L, isBetween));
    }

    private interface Rule<V> {
        boolean accepts(V before, V copy, V now);
    }

    private <K, V> Optional<String> difference(
            Map<K, V> before, Function<Member, Map<K, V>> read, V absent, Rule<V> rule) {
        Map<K, V> copies = read.apply(slave); // first, or it could be ahead
        Map<K, V> originals = read.apply(master);
        for (Map.Entry<K, V> row : before.entrySet()) {
            V copy = copies.getOrDefault(row.getKey(), absent);
            V now = originals.get(row.getKey());
            if (now != null && !rule.accepts(row.getValue(), copy, now)) {
                return Optional.of(
                        "for %s the master has %s, the slave %s"
                                .formatted(row.getKey(), now, copy));
            }
        }
        return Optional.empty();
    }
}
