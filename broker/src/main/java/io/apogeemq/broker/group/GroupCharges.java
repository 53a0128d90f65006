package io.apogeemq.broker.group;

import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.budget.Ledger;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.group.GroupRetryPolicy;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.server.Reply;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Charges users for the groups that they create, and for each topic that they begin to consume. A group
 * that has offsets in a topic is never refused there, unless it changes from pulls to pops.
 *
 * <p>Threads: safe for any thread. Errors: {@code MqException} (busy) if the user has no room.
 */
public final class GroupCharges {
    /** With its retry topic. */
    public static final int GROUP_BYTES = 1024;

    public static final int OFFSET_BYTES = 128;

    /** The counters of one group in one topic. */
    public static final int COUNTERS_BYTES = 2048;

    private static final int POPPED_TOPIC_BYTES = 1024;
    private static final int POPPED_QUEUE_BYTES = 320;

    /** With its queue in the retry topic. */
    private static final int POPPED_LEVEL_BYTES = 3 * POPPED_QUEUE_BYTES + OFFSET_BYTES;

    private static final int PAUSE_BYTES = 512;

    /** With the offsets and ledgers of eight queues. */
    private static final int BROADCAST_TOPIC_BYTES =
            POPPED_TOPIC_BYTES + 8 * (POPPED_QUEUE_BYTES + OFFSET_BYTES);

    /** An offset in a light queue, with the two names and the maps that lead to it. */
    private static final int LIGHT_OFFSET_BYTES = 1024;

    private enum Part {
        SETTINGS,
        PAUSES,
        OFFSETS,
        POPS
    }

    /** @param topic empty: of the whole group */
    private record Row(String group, String topic, Part part) {
        /** Hot. The generated one asks the JVM for the identity hash of the part. */
        @Override
        @SuppressWarnings("EnumOrdinal") // never stored
        public int hashCode() {
            return (31 * group.hashCode() + topic.hashCode()) * 31 + part.ordinal();
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Row row
                    && part == row.part
                    && group.equals(row.group)
                    && topic.equals(row.topic);
        }
    }

    private final Ledger<Row> ledger = new Ledger<>(Holding.GROUPS);
    private volatile BiPredicate<String, String> hasOffsets = (group, topic) -> false;

    /** Tells whether a group has offsets in a topic. */
    public void neverRefuse(BiPredicate<String, String> consumers) {
        hasOffsets = consumers;
    }

    void creating(String group, Account payer) {
        long price = payer.priceOfOneIn(GroupConfigs.MAX_GROUPS, Holding.GROUPS);
        ledger.charge(new Row(group, "", Part.SETTINGS), payer, Math.max(GROUP_BYTES, price), true);
    }

    /** For a request of an administrator. Super users have no limit. */
    void saving(SubscriptionGroupConfig group, Reply reply) {
        if (!reply.rights().isSuperUser()) {
            creating(group.groupName(), reply.account());
            ledger.charge(
                    new Row(group.groupName(), "", Part.SETTINGS),
                    reply.account(),
                    bytes(group),
                    true);
        }
    }

    /** For so many pauses at a time. The topic of a pause need not exist. */
    void pausing(String group, int pauses, Reply reply) {
        if (!reply.rights().isSuperUser()) {
            creating(group, reply.account());
            ledger.charge(
                    new Row(group, "", Part.PAUSES),
                    reply.account(),
                    (long) pauses * PAUSE_BYTES,
                    true);
        }
    }

    /** The heap of a group's settings. */
    public static long bytes(SubscriptionGroupConfig group) {
        long bytes = GROUP_BYTES;
        for (var attribute : group.attributes().entrySet()) {
            bytes += 128 + 2L * (attribute.getKey().length() + attribute.getValue().length());
        }
        bytes += group.start().topics().stream().mapToLong(it -> 64 + 2L * it.length()).sum();
        boolean hasOwnDelays = !group.groupRetryPolicy().equals(GroupRetryPolicy.DEFAULT);
        return hasOwnDelays && group.groupRetryPolicy() instanceof GroupRetryPolicy.Customized own
                ? bytes + 24L * own.nextMillis().size()
                : bytes;
    }

    /** Hot: one lookup. */
    public void pulling(String group, TopicConfig topic, Reply reply) {
        String name = topic.topicName();
        // Every group pulls its retry topic, and few get anything from it.
        long bytes =
                (TopicName.isRetry(name) ? COUNTERS_BYTES / 4 : COUNTERS_BYTES)
                        + queues(topic) * OFFSET_BYTES;
        Row row = new Row(group, name, Part.OFFSETS);
        if (ledger.paid(row) < bytes) {
            ledger.charge(row, reply.account(), bytes, !hasOffsets.test(group, name));
        }
    }

    /** Hot: two lookups. */
    public void popping(String group, TopicConfig topic, Reply reply) {
        String name = topic.topicName();
        long bytes =
                POPPED_TOPIC_BYTES
                        + queues(topic)
                                * (topic.hasPriorities() ? POPPED_LEVEL_BYTES : POPPED_QUEUE_BYTES);
        Row row = new Row(group, name, Part.POPS);
        long paid = ledger.paid(row);
        if (paid < bytes) {
            boolean hasOnlyPulled =
                    paid == 0 && ledger.paid(new Row(group, name, Part.OFFSETS)) > 0;
            boolean mayRefuse = hasOnlyPulled || !hasOffsets.test(group, name);
            ledger.charge(row, reply.account(), bytes, mayRefuse);
        }
        pulling(group, topic, reply);
    }

    /** For the hidden group of a broadcasting client, with so many topics. */
    public void broadcasting(String group, int topics, Reply reply) {
        creating(group, reply.account());
        ledger.charge(
                new Row(group, "", Part.POPS),
                reply.account(),
                (long) topics * BROADCAST_TOPIC_BYTES,
                true);
    }

    /** Before a commit in a light queue, which has no counters of its own. */
    public void committingLight(String group, String queue, Reply reply) {
        Row row = new Row(group, queue, Part.OFFSETS);
        if (ledger.paid(row) < LIGHT_OFFSET_BYTES) {
            ledger.charge(row, reply.account(), LIGHT_OFFSET_BYTES, !hasOffsets.test(group, queue));
        }
    }

    private static long queues(TopicConfig topic) {
        return topic.maxQueueNums();
    }

    /** See {@link Ledger#settle}. */
    public void settle(
            MemoryBudget budget,
            Predicate<String> isGroup,
            Predicate<String> isTopic,
            long bytesOfAll) {
        ledger.forget(
                row ->
                        !isGroup.test(row.group)
                                || (!row.topic.isEmpty() && !isTopic.test(row.topic)));
        ledger.settle(budget, bytesOfAll);
    }

    public void close() {
        ledger.close();
    }
}
