package io.apogeemq.e2e.failover;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** A way to send, or a group with its way to consume. Each application has its own topics and groups. */
public enum Way {
    SYNC("sync", 0, "spread"),
    ASYNC("async", 0, "spread"),
    ONE_WAY("oneWay", 0, "spread"),
    SELECTOR("selector", 0, "keyed"),
    ONE_SET("oneSet", 0, "single"),
    DELAYED("delayed", 0, "delayed"),
    TRANSACTIONAL("transactional", 0, "halves"),
    TIMER("timer", 0, "delayed"),
    LONG_TIMER("longTimer", 0, "delayed"),
    CHECKED("checked", 0, "halves"),
    ROLLED_BACK("rolledBack", 0, "halves"),
    REQUEST("request", 0, "requests"),
    BATCH("batch", 0, "packed"),
    /** Each message goes twice to a topic that de-duplicates. */
    TWICE("twice", 0, "unique"),
    PRIORITY("priority", 0, "ranked"),
    /** The group {@code failing} fails them until they are dead letters. */
    DOOMED("doomed", 0, "doomed"),
    /** Each key has a lite topic. */
    CHAT("chat", 0, "chats"),
    PUSH("push", 2, "spread", "single", "delayed", "halves"),
    PULL("pull", 2, "spread"),
    ORDERLY("orderly", 2, "keyed"),
    POP("pop", 2, "spread"),
    ORDERLY_POP("orderlyPop", 2, "keyed"),
    SIMPLE("simple", 1, "spread"),
    SEND_BACK("sendBack", 1, "single"),
    REPLIER("replier", 1, "requests"),
    SPECIAL("special", 1, "packed", "unique"),
    BROADCAST("broadcast", 1, "packed"),
    RANKING("ranking", 1, "ranked"),
    DEAD_LETTERS("deadLetters", 1, "doomed"),
    LITE("lite", 1, "chats"),
    SET_A("broker-a", 0, "broker-a"),
    SET_B("broker-b", 0, "broker-b"),
    SET_C("broker-c", 0, "broker-c"),
    ALL_SETS("allSets", 1, "broker-a", "broker-b", "broker-c");

    /** Each topic is only on the replica set of its name, so no retry elsewhere hides that set. */
    static final Set<Way> BY_SET = Set.of(SET_A, SET_B, SET_C, ALL_SETS);

    /** Those that an application has only at a site {@link Application.Site#withAllKinds}. */
    static final Set<Way> OTHER_KINDS =
            Set.of(
                    TIMER,
                    CHECKED,
                    ROLLED_BACK,
                    BATCH,
                    TWICE,
                    PRIORITY,
                    DOOMED,
                    CHAT,
                    SPECIAL,
                    BROADCAST,
                    RANKING,
                    DEAD_LETTERS,
                    LITE);

    /** For {@code mqadmin apply}; the argument is the application's prefix. */
    static final String TOPICS =
            """
              %1$sspread: {queues: 2}
              %1$ssingle: {queues: 2, replicaSets: 1}
              %1$skeyed: {queues: 2, replicaSets: all, message.type: FIFO}
              %1$sdelayed: {queues: 1, message.type: DELAY}
              %1$shalves: {queues: 1, message.type: TRANSACTION}
              %1$srequests: {queues: 1}
            """;

    static final String GROUPS =
            """
              %1$spop: {consumeModes: {%1$sspread: POP}}
              %1$sorderly: {consumeMessageOrderly: true}
            """;

    static final String OTHER_TOPICS =
            """
              %1$spacked: {queues: 1, queue.type: BatchCQ}
              %1$sunique: {queues: 1, replicaSets: 1, dedup.window: 2m, dedup.by: key}
              %1$sranked: {queues: 2, message.type: PRIORITY}
              %1$sdoomed: {queues: 1}
              %1$schats: {queues: 1, replicaSets: 1, message.type: LITE}
            """;

    static final String OTHER_GROUPS =
            """
              %1$sranking: {consumeModes: {%1$sranked: POP}}
              %1$sfailing: {retryMaxTimes: 1, retryPolicy: 500ms}
              %1$slite: {lite.bind.topic: %1$schats, consumeMessageOrderly: true}
            """;

    private final String word;
    private final int members;
    private final List<String> topics;

    Way(String word, int members, String... topics) {
        this.word = word;
        this.members = members;
        this.topics = List.of(topics);
    }

    static Way named(String word) {
        return Stream.of(values()).filter(it -> it.word.equals(word)).findFirst().orElseThrow();
    }

    boolean sends() {
        return members == 0;
    }

    int members() {
        return members;
    }

    List<String> topics() {
        return topics;
    }

    boolean reads(Way sender) {
        return !sends() && sender != ROLLED_BACK && topics.containsAll(sender.topics);
    }

    /** Its members share the queues, so one of them may get everything. */
    boolean pops() {
        return this == POP || this == ORDERLY_POP || this == RANKING;
    }

    boolean keepsOrder() {
        return topics.contains("keyed") || topics.contains("chats");
    }

    /** Its messages wait at the broker, so a late one is the pause of this way and not of a group. */
    boolean isHeldBack() {
        return topics.equals(DELAYED.topics) || topics.equals(TRANSACTIONAL.topics);
    }

    boolean isTimer() {
        return this == TIMER || this == LONG_TIMER;
    }

    /** The client never repeats its sends, or the topic de-duplicates. So a second copy is a fault. */
    boolean isStoredOnce() {
        return isTimer() || this == CHECKED || this == TWICE;
    }

    /** What the application has asked for, and so is no pause. */
    long delayMillis() {
        return switch (this) {
            case DELAYED, SEND_BACK -> 1000;
            case TIMER -> 2000;
            case LONG_TIMER -> 150_000;
            default -> 0;
        };
    }

    @Override
    public String toString() {
        return word;
    }
}
