package io.apogeemq.admin.operations.migrate;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.ArrayList;
import java.util.List;

/** What could be lost if one of Apache's brokers were stopped. Threads: confined to one. */
public final class Leftovers {

    /** A leftover that is no topic's or group's, with the flag that gives it up. */
    public enum Kind {
        SENDERS("senders", "ignoreSenders", "don't demand that the old brokers refuse all sends"),
        UNSEEN(
                "unseen",
                "ignoreUnseenConsumers",
                "don't wait for broadcasting consumers that are stopped, or for groups without offsets"),
        LIGHT_QUEUES(
                "lightQueues",
                "ignoreLightQueues",
                "don't count light queues and lite topics in which no group has an offset"),
        TIMERS("timers", "ignoreTimers", "don't count messages that wait for a time or a level"),
        POPS("retries", "ignorePops", "don't count pops that may be unacknowledged"),
        TRANSACTIONS("transactions", "ignoreTransactions", "don't count open transactions"),
        DEAD_LETTERS(
                "deadLetters",
                "ignoreDeadLetters",
                "don't count dead letters and given-up transactions"),
        PROXY(
                "proxy",
                "ignoreProxy",
                "don't wait for Apache's proxies, which lose the order of FIFO groups without their brokers"),
        ROCKS_DB(
                "rocksDb",
                "ignoreRocksDb",
                "take the pops, timers and transactions in RocksDB as ended");

        final String word;
        public final String flag;
        public final String meaning;

        Kind(String word, String flag, String meaning) {
            this.word = word;
            this.flag = flag;
            this.meaning = meaning;
        }
    }

    /**
     * One thing that keeps a broker alive.
     *
     * @param kind topic, unread, retries, or the word of a {@link Kind}
     * @param option the one that gives it up
     */
    public record Leftover(
            String brokerName,
            String kind,
            @Wire.Sparse String topic,
            @Wire.Sparse String group,
            long count,
            String text,
            @Wire.Sparse String option)
            implements BoundBody {}

    private final String brokerName;
    private final List<Leftover> found = new ArrayList<>();

    public Leftovers(String brokerName) {
        this.brokerName = brokerName;
    }

    /** Nothing is added for a count of 0. */
    public void add(Kind kind, long count, String text) {
        add(kind, "", "", count, text);
    }

    public void add(Kind kind, String topic, String group, long count, String text) {
        add(kind.word, topic, group, count, text, "--" + kind.flag);
    }

    public void add(
            String kind, String topic, String group, long count, String text, String option) {
        if (count > 0) {
            found.add(new Leftover(brokerName, kind, topic, group, count, text, option));
        }
    }

    public List<Leftover> all() {
        return found;
    }
}
