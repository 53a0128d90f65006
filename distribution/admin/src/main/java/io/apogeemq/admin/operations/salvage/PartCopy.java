package io.apogeemq.admin.operations.salvage;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.JobContext;
import io.apogeemq.admin.operations.salvage.Members.Member;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateRecords;
import io.apogeemq.client.admin.Salvage;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.message.RecordEncoder;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.protocol.salvage.LogPositionHeader;
import io.apogeemq.remoting.protocol.salvage.LossRangeHeader;
import io.apogeemq.remoting.protocol.salvage.MessageKeys;
import io.apogeemq.remoting.protocol.salvage.SalvageList.Part;
import io.apogeemq.remoting.protocol.salvage.SalvageOutcome;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One attempt to copy the records of a loss. It reads the keys of their messages, strikes out those in the master's
 * log, and reads the records again to send the rest. So it needs no key index, and little memory.
 *
 * <p>Threads: confined to the main thread. Errors: {@link MqException}, after which a new attempt begins.
 */
final class PartCopy {
    /** Their keys take 40 MB. The master's log is read once for so many messages. */
    private static final int MESSAGES_PER_ROUND = 500_000;

    private static final int MESSAGES_PER_NOTE = 100_000;
    private static final int BYTES_PER_APPEND = 1 << 20;
    private static final String TOPICS_TABLE = "topics";

    private record Stored(MessageExt message, ByteBuffer record) {}

    private final JobContext call;
    private final Salvage requests;
    private final Members members;
    private final Member member;
    private final Part part;
    private final Counts counts;
    private final Runnable onProgress;
    private final boolean isDryRun;

    // What the records say.
    private final StateRecords journal = new StateRecords(TOPICS_TABLE);
    private final Map<String, Optional<TopicConfig>> topics = new HashMap<>(); // empty: deleted
    private final Map<Long, UUID> halves = new HashMap<>(); // by queue offset
    private final Set<UUID> open = new HashSet<>();
    private final Set<String> recalled = new HashSet<>();
    private boolean hasDamage;

    // Of the current round.
    private final Set<UUID> missing = new HashSet<>();
    private final Map<String, SalvageOutcome> obstacles = new TreeMap<>(); // by topic
    private final Map<String, Long> heldUp = new HashMap<>(); // messages, by topic
    private long from;
    private long to;

    private final SortedSet<String> refusals = new TreeSet<>();

    PartCopy(
            JobContext call,
            Members members,
            Member member,
            Part part,
            Counts counts,
            Runnable onProgress) {
        this.call = call;
        this.requests = call.admin().salvage();
        this.members = members;
        this.member = member;
        this.part = part;
        this.counts = counts;
        this.onProgress = onProgress;
        this.isDryRun = call.has("dryRun");
    }

    /** Returns when the copies are confirmed. */
    void to(String master) {
        counts.readable = 0;
        counts.ofDeletedTopics.clear();
        if (isDryRun) {
            counts.copied.clear();
        }
        for (from = part.from(); from < part.to(); from = to) {
            missing.clear();
            to = read(part.to(), () -> missing.size() < MESSAGES_PER_ROUND, it -> note(it.message));
            counts.readable += missing.size();
            new Target(master, true).send(topic -> true);
            avoidObstacles(master);
            counts.readable -= missing.size();
        }
        counts.openTransactions = open.size();
    }

    /** Whether a master has refused messages that it may take later. */
    boolean hasRefusals() {
        return !refusals.isEmpty();
    }

    /** Why the loss has to stay reported. */
    List<String> leftBehind() {
        List<String> reasons = new ArrayList<>(refusals);
        if (hasDamage || !part.isWhole()) {
            reasons.add(
                    "has missing or damaged records. The intact ones are salvaged; acknowledge the loss of the others");
        }
        return reasons;
    }

    /** Reads the round's messages, and returns the physical offset behind them. */
    private long read(long end, BooleanSupplier wantsMore, Consumer<Stored> reader) {
        long at = from;
        while (at < end && wantsMore.getAsBoolean()) {
            Salvage.Page page =
                    requests.read(
                            member.address(),
                            new LossRangeHeader(part.loss(), part.folder(), at, end));
            hasDamage |= page.range().hasDamage();
            for (ByteBuffer bytes = page.bytes(); bytes.hasRemaining(); ) {
                int begin = bytes.position();
                MessageExt record = RecordDecoder.decode(bytes);
                for (MessageExt message : MessageKeys.unpack(record)) {
                    ByteBuffer own =
                            record.isPacked()
                                    ? ByteBuffer.wrap(RecordEncoder.encode(message))
                                    : bytes.slice(begin, bytes.position() - begin);
                    reader.accept(new Stored(message, own));
                }
            }
            at = page.range().isLast() ? end : page.range().to();
        }
        return at;
    }

    private void note(MessageExt message) {
        UUID key = MessageKeys.of(message);
        switch (message.topic()) {
            case TopicName.BROKER_STATE -> noteTopics(message.body());
            case TopicName.TRANSACTION_HALF -> {
                halves.put(message.queueOffset(), key);
                open.add(key);
            }
            case TopicName.TRANSACTION_CHECK_EXHAUSTED -> {
                halves.values().remove(key); // or its op record would pass for a rollback
                open.add(key);
            }
            case TopicName.TRANSACTION_OP ->
                    noteEnds(new String(message.body(), StandardCharsets.UTF_8));
            default -> {
                if (MessageKeys.isDeliverable(message)) {
                    message.property(PropertyKeys.TIMER_DELETE_UNIQUE_KEY).ifPresent(recalled::add);
                    missing.add(key);
                    open.remove(key);
                }
            }
        }
    }

    private void noteEnds(String queueOffsets) {
        for (String number : queueOffsets.split(",", -1)) {
            UUID key = number.matches("\\d{1,18}") ? halves.remove(Long.valueOf(number)) : null;
            if (key != null
                    && !halves.containsValue(key)) { // a half message that was moved is still open
                open.remove(key);
            }
        }
    }

    private void noteTopics(byte[] body) {
        try {
            for (StateEntry entry : journal.accept(body)) {
                if (entry.table().equals(TOPICS_TABLE)) {
                    topics.put(
                            entry.key(),
                            entry.isRemoval()
                                    ? Optional.empty()
                                    : Optional.of(TopicConfigJson.fromJson(entry.value())));
                }
            }
        } catch (IOException e) {
            throw new CommandFailed(
                    "the journal of '"
                            + member.address()
                            + "' is newer than this tool: upgrade it");
        }
    }

    /** Creates the topics that only the lost history had, and follows those that have moved. */
    private void avoidObstacles(String master) {
        Map<String, Set<String>> byMaster = new TreeMap<>();
        obstacles.forEach(
                (topic, why) -> {
                    Optional<TopicConfig> lost =
                            why == SalvageOutcome.NO_TOPIC ? settingsOf(topic) : Optional.empty();
                    Optional<String> target =
                            lost.isPresent() || why == SalvageOutcome.TOPIC_REPLACED
                                    ? lost.map(it -> master)
                                    : members.otherMasterOf(topic, member.node().brokerName());
                    lost.ifPresent(it -> create(master, it));
                    if (lost.isPresent() && isDryRun) {
                        counts.copied.merge(topic, heldUp.get(topic), Long::sum);
                        counts.readable += heldUp.get(topic);
                    } else if (target.isPresent()) {
                        byMaster.computeIfAbsent(target.get(), any -> new HashSet<>()).add(topic);
                    } else {
                        leave(topic, why);
                    }
                });
        byMaster.forEach(
                (address, wanted) -> {
                    new Target(address, address.equals(master)).send(wanted::contains);
                    obstacles.forEach((topic, why) -> leave(topic, SalvageOutcome.READ_ONLY));
                });
    }

    /** A member that follows its master has that one's tables, so the journal comes first. */
    private Optional<TopicConfig> settingsOf(String topic) {
        return topics.computeIfAbsent(
                topic, it -> call.admin().cluster().contents(member.address()).topic(it));
    }

    private void create(String master, TopicConfig topic) {
        if (!isDryRun) {
            call.admin()
                    .topics()
                    .update(master, topic.withPerm(topic.perm() | QueuePermission.WRITE));
        }
        counts.createdTopics.add(topic.topicName());
    }

    private void leave(String topic, SalvageOutcome why) {
        if (why == SalvageOutcome.READ_ONLY) {
            refusals.add(
                    "has messages for topic '"
                            + topic
                            + "', which no master takes: make it writable, or let its move end");
        } else {
            counts.ofDeletedTopics.merge(topic, heldUp.get(topic), Long::sum);
        }
    }

    /** A master, and how far this attempt has read its log. */
    private final class Target {
        private final String address;
        private final long partedAt;
        private final Map<UUID, Stored> batch = new LinkedHashMap<>();
        private final Set<UUID> held = new HashSet<>(); // by an obstacle
        private long batchBytes;
        private LogPositionHeader known;

        /** @param isOfSet false if its log has nothing in common with the member's, and is searched as a whole */
        Target(String address, boolean isOfSet) {
            this.address = address;
            this.partedAt = isOfSet ? part.sharedEnd() : -1;
            this.known = new LogPositionHeader(partedAt, part.sharedCrc(), partedAt, isDryRun);
        }

        void send(Predicate<String> isWanted) {
            obstacles.clear();
            heldUp.clear();
            catchUp(true);
            read(
                    to,
                    () -> !missing.isEmpty(),
                    it -> {
                        if (isWanted.test(it.message.addressedTopic())) {
                            add(it);
                        }
                    });
            append(); // also without records: what the master had must be confirmed too
        }

        private void add(Stored next) {
            UUID key = MessageKeys.of(next.message);
            if (MessageKeys.isDeliverable(next.message)
                    && !isRecalled(next.message)
                    && missing.contains(key)
                    && !held.contains(key)
                    && batch.putIfAbsent(key, next) == null) {
                batchBytes += next.record.remaining();
                if (batchBytes >= BYTES_PER_APPEND) {
                    append();
                }
            }
        }

        /** A timer that is overdue would be delivered before its recall arrives. */
        private boolean isRecalled(MessageExt message) {
            return message.topic().equals(TopicName.TIMER_WHEEL)
                    && (recalled.contains(message.addressedTopic() + '+' + message.msgId())
                            || recalled.contains(message.msgId()));
        }

        private void catchUp(boolean isFirst) {
            Salvage.Page page;
            do {
                page = requests.scan(address, known);
                if (!isFirst && page.range().from() != known.offset()) {
                    throw new MqException(
                            ErrorCategory.BUSY, "the log of '" + address + "' has changed");
                }
                isFirst = false;
                for (ByteBuffer keys = page.bytes(); keys.hasRemaining(); ) {
                    var key = new UUID(keys.getLong(), keys.getLong());
                    missing.remove(key);
                    open.remove(key);
                }
                known =
                        new LogPositionHeader(
                                page.range().to(), page.range().crc(), partedAt, isDryRun);
            } while (!page.range().isLast());
        }

        private void append() {
            catchUp(false);
            batch.keySet().retainAll(missing);
            var records =
                    ByteBuffer.allocate(
                            batch.values().stream().mapToInt(it -> it.record.remaining()).sum());
            batch.values().forEach(it -> records.put(it.record));
            Salvage.Receipt receipt = requests.append(address, known, records.array());
            Iterator<SalvageOutcome> outcomes = receipt.outcomes().iterator();
            batch.forEach(
                    (key, sent) -> count(key, sent.message, outcomes.next(), receipt.remark()));
            batch.clear();
            batchBytes = 0;
            if (Reason.TOO_FEW_REPLICAS.begins(receipt.remark())) {
                throw new MqException(ErrorCategory.BUSY, receipt.remark());
            }
        }

        private void count(UUID key, MessageExt message, SalvageOutcome outcome, String remark) {
            String topic = message.addressedTopic();
            if (outcome == SalvageOutcome.COPIED) {
                if (counts.copied.merge(topic, 1L, Long::sum) % MESSAGES_PER_NOTE == 0) {
                    call.warn(counts.copied.get(topic) + " messages of '" + topic + "' so far");
                }
                if (!isDryRun) { // which would count them again in each attempt
                    onProgress.run();
                }
            } else if (outcome == SalvageOutcome.REFUSED) {
                counts.readable--;
                if (refusals.isEmpty()) {
                    refusals.add(
                            "has message '"
                                    + message.msgId()
                                    + "', which the master refuses: "
                                    + remark);
                }
            } else if (outcome != SalvageOutcome.KNOWN) {
                obstacles.put(topic, outcome);
                heldUp.merge(topic, 1L, Long::sum);
                held.add(key);
                return;
            }
            missing.remove(key);
        }
    }
}
