package io.apogeemq.broker.send.dedup;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.store.MessageStore;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a master remembers of recent messages. The keys are loaded at the start of its term, or at the
 * first send to a topic that de-duplicates; without such a topic it takes no memory and no thread.
 *
 * <p>Threads: safe for any thread. Owns the thread {@code dedup}, where sends wait behind the loading.
 */
public final class Deduplicator implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Deduplicator.class);

    /** Limit of the requests that wait for the thread {@code dedup}. */
    public static final int MAX_WAITING_REQUESTS = 4096;

    private static final int MIN_KEYS = 1 << 16;
    private static final int MAX_KEYS = 1 << 24;
    private static final int HEAP_SHARE = 6;
    private static final int RECORDS_READ_PER_KEY = 4;

    private final MessageStore store;
    private final Supplier<Collection<TopicConfig>> topics;
    private final Predicate<SourceRecord> isCommitted;
    private final Workers thread;
    private final Clock clock;
    private final long seed = ThreadLocalRandom.current().nextLong(); // nobody can aim at a bucket
    private final TopicRules rules = new TopicRules(seed);
    private final WaitingConnections waiting = new WaitingConnections();
    private final AtomicLong repeats = new AtomicLong();

    private volatile RecentKeys keys; // null until it is loaded; written by: dedup
    private volatile long loadMillis; // written by: dedup
    private volatile boolean isClosed;
    private volatile int maxKeys; // written by: the scheduler
    private FirstCopies firstCopies; // confined to the thread dedup
    private long reportedForgotten; // confined to the scheduler

    /**
     * @param isCommitted of a half message
     * @param maxKeys a power of two
     * @param thread a single one
     */
    public Deduplicator(
            MessageStore store,
            Supplier<Collection<TopicConfig>> topics,
            Predicate<SourceRecord> isCommitted,
            int maxKeys,
            Workers thread,
            Clock clock) {
        this.store = store;
        this.topics = topics;
        this.isCommitted = isCommitted;
        this.maxKeys = maxKeys;
        this.thread = thread;
        this.clock = clock;
    }

    /** The largest power of two that fits into a sixth of the heap: 2^20 keys for 256 MiB. */
    public static int maxKeysFor(long heapBytes) {
        long keys = Long.highestOneBit(heapBytes / HEAP_SHARE / RecentKeys.BYTES_PER_KEY);
        return (int) Math.max(MIN_KEYS, Math.min(MAX_KEYS, keys));
    }

    /** Begins to load the keys if any are needed. The whole log must be in the queues. */
    public void start() {
        if (!currentRules().isEmpty()) {
            thread.execute(this::load);
        }
    }

    /** For the requests of one thread. */
    public Claim newClaim() {
        return new Claim(this);
    }

    /** Whether a send must be handed over so as not to overtake an earlier one of its connection. Hot. */
    public boolean mustWait(TopicConfig topic, Connection connection) {
        return waiting.contains(connection) && rules.of(topic) != null;
    }

    /** Whether so many sends of a connection wait that no more should come. */
    public boolean hasPaused(Connection connection) {
        return waiting.isPaused(connection);
    }

    /**
     * Continues a request on the thread {@code dedup}, when the keys are loaded if its topic needs them.
     *
     * @return false if too many requests wait and this one is one-way: it can't be refused, so the
     *     caller stores it without a comparison
     * @throws RequestRefused if too many requests wait
     */
    public boolean handOver(
            TopicConfig topic,
            RemotingCommand request,
            Reply reply,
            boolean isOnIoThread,
            RequestProcessor next) {
        Connection connection = reply.connection();
        RequestProcessor whenLoaded =
                (kept, same) -> {
                    try {
                        if (rules.of(topic) != null) {
                            load();
                        }
                        if (isClosed && keys == null) {
                            same.fail(
                                    ResponseCode.SERVICE_NOT_AVAILABLE, "this master is stopping");
                        } else {
                            next.process(kept, same);
                        }
                    } finally {
                        waiting.leave(connection);
                    }
                };
        waiting.enter(connection);
        if (!reply.handOver(request, thread, whenLoaded)) {
            waiting.leave(connection);
            if (!reply.isWanted()) {
                return false;
            }
            throw RequestRefused.busy(
                    "[OVERLOAD]system busy: too many sends wait to be compared with earlier ones,"
                            + " try again later");
        }
        if (isOnIoThread) {
            waiting.pauseIfMany(connection);
        }
        return true;
    }

    /** On the thread {@code dedup}. */
    void load() {
        if (keys != null || isClosed) {
            return;
        }
        long begin = clock.nanoTime();
        RecentKeys loaded = new RecentKeys(maxKeys, clock);
        boolean isComplete = false;
        try {
            isComplete =
                    new KeyLoader(store, currentRules(), clock, () -> isClosed)
                            .load(loaded, (long) RECORDS_READ_PER_KEY * maxKeys);
        } catch (UncheckedIOException e) {
            log.error("recent messages can't be read, their repeats will be stored", e);
        }
        if (isClosed) {
            return;
        }
        Recalls recalls = new Recalls(store, loaded, rules, ~seed);
        firstCopies = new FirstCopies(store, recalls::isRecalled, isCommitted);
        loadMillis = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - begin);
        keys = loaded;
        log.info(
                "keys for de-duplication loaded wholeWindow={} maxKeys={} millis={}",
                isComplete,
                maxKeys,
                loadMillis);
    }

    private Map<String, TopicRule> currentRules() {
        Map<String, TopicRule> byTopic = new HashMap<>();
        for (TopicConfig topic : topics.get()) {
            TopicRule rule = rules.of(topic);
            if (rule != null) {
                byTopic.put(topic.topicName(), rule);
            }
        }
        return byTopic;
    }

    /** A topic was deleted. Its keys stay, but match nothing. */
    public void forget(String topic) {
        rules.forget(topic);
    }

    /** Its rows of {@code mqadmin brokerStatus}; none until a topic de-duplicates. */
    public Map<String, String> statusRows() {
        RecentKeys loaded = keys;
        return loaded == null
                ? Map.of()
                : Map.of(
                        "apogee.dedupRepeats", Long.toString(repeats.get()),
                        "apogee.dedupMaxKeys", Integer.toString(maxKeys),
                        "apogee.dedupForgottenEarly", Long.toString(loaded.forgottenEarly()),
                        "apogee.dedupLoadMillis", Long.toString(loadMillis));
    }

    /** Follows the broker's share of the heap, which changes when its node gets or loses a broker. */
    public void resize(int newMaxKeys) {
        maxKeys = newMaxKeys;
        RecentKeys loaded = keys;
        if (loaded != null) {
            loaded.resize(newMaxKeys);
        }
    }

    /** Warns if keys were forgotten early since the last call. */
    public void warnIfFull() {
        long forgotten = keys == null ? 0 : keys.forgottenEarly();
        if (forgotten > reportedForgotten) {
            log.warn(
                    "messages were forgotten within their dedup.window, so their repeats will be"
                            + " stored: shorten the windows or raise the heap forgotten={} maxKeys={}",
                    forgotten - reportedForgotten,
                    maxKeys);
            reportedForgotten = forgotten;
        }
    }

    @Override
    public void close() {
        isClosed = true;
        thread.close();
    }

    // ---- for claims

    TopicRules rules() {
        return rules;
    }

    /** Null until they are loaded. */
    RecentKeys keys() {
        return keys;
    }

    FirstCopies firstCopies() {
        return firstCopies;
    }

    void countRepeats(int count) {
        repeats.addAndGet(count);
    }
}
