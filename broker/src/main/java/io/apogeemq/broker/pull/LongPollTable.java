package io.apogeemq.broker.pull;

import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.budget.Refusal;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.read.EntryFilter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The pulls that wait for a message, by topic and queue. A message wakes only the pulls of its queue whose
 * filter may match it; nothing polls. Pulls that are <em>held</em>, by a pause or a quota, are listed by
 * group instead, and no message wakes them. The pops of a group wait in one list that all queues of the topic and
 * of its retry topics {@link #share}; a message wakes one of them.
 *
 * <p>Each pull has a deadline on the io thread of its connection, where it also resumes. Closing
 * the connection removes its pulls.
 *
 * <p>Each waiting pull is charged to its sender's account.
 *
 * <p>Threads: {@link #onArrival} on one thread at a time; {@link #park} and {@link #connectionClosed} on
 * the connection's io thread; {@link #wakeGroup}, {@link #release} and {@link #close} on any.
 */
public final class LongPollTable implements ArrivalListener, AutoCloseable {
    /** Callbacks of a waiting pull. */
    interface Continuation {
        /** Whether a message exists at the requested offset by now, or the group was reset. */
        boolean hasAnswer(Pull pull);

        /**
         * Called on the connection's io thread, when the wait is over or a message arrived that the
         * pull may want: read again.
         *
         * @param left the rest of the wait, if the pull may have been woken in vain
         */
        void resume(Pull pull, Duration left);

        /**
         * Called on the connection's io thread when the connection closed: finish without reading.
         */
        void abandon(Pull pull);
    }

    /** A pull as the table sees it. */
    private record WaitingPull(
            Pull pull, Continuation continuation, BooleanSupplier hasEnded, TopicWaits countedIn)
            implements Waiter {
        @Override
        public Reply reply() {
            return pull.reply();
        }

        @Override
        public String group() {
            return pull.header().consumerGroup();
        }

        @Override
        public String topic() {
            return pull.read().topic();
        }

        @Override
        public EntryFilter filter() {
            return pull.read().filter();
        }

        @Override
        public boolean isOver() {
            return hasEnded.getAsBoolean();
        }

        @Override
        public boolean wants(long queueOffset, long tagsCode) {
            return queueOffset >= pull.read().queueOffset()
                    && (tagsCode == ArrivalListener.ANY_TAG
                            || pull.read().filter().accepts(tagsCode));
        }

        /** It waits on only if it takes the properties to tell that it does not want what woke it. */
        @Override
        public void resume(Duration left) {
            continuation.resume(
                    pull, pull.read().filter().readsProperties() ? left : Duration.ZERO);
        }

        @Override
        public void abandon() {
            continuation.abandon(pull);
        }
    }

    /** The result of {@link #park}. */
    public sealed interface ParkResult {}

    public enum Result implements ParkResult {
        PARKED,
        /** The broker is stopping: answer now. */
        CLOSED
    }

    /** Too many pulls are waiting. */
    public record Full(String why) implements ParkResult {}

    /** With its header, its deadline and its place in the lists. */
    private static final int PULL_BYTES = 640;

    private static final WaitList[] NO_QUEUES = {};

    private final int maxParked;
    private final AtomicInteger parkedCount = new AtomicInteger();
    private final ConcurrentHashMap<String, TopicWaits> byTopic = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<Connection, Set<ParkedPull>> byConnection =
            new ConcurrentHashMap<>(); // each set is confined to the connection's io thread
    private final ConcurrentHashMap<String, WaitList> heldByGroup = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<String, List<WaitList>> sharedByTopic =
            new ConcurrentHashMap<>(); // immutable lists
    private volatile boolean closed;

    public LongPollTable(PullConfig config) {
        this.maxParked = config.maxParked();
    }

    /** The waiting pulls of one topic, by queue id. */
    private static final class TopicWaits {
        private int pulls; // of a light queue; changed within the map's compute
        private volatile WaitList[] queues =
                NO_QUEUES; // replaced when it grows, under this monitor

        WaitList find(int queueId) {
            WaitList[] now = queues;
            return queueId < now.length ? now[queueId] : null;
        }

        synchronized WaitList findOrAdd(int queueId) {
            WaitList found = find(queueId);
            if (found == null) {
                WaitList[] more = Arrays.copyOf(queues, Math.max(queues.length, queueId + 1));
                found = new WaitList();
                more[queueId] = found;
                queues = more;
            }
            return found;
        }
    }

    /** Number of waiting pulls. */
    public int parked() {
        return parkedCount.get();
    }

    /**
     * Parks a pull until a message arrives or the time is over. Call on the connection's io thread.
     */
    ParkResult park(Pull pull, Duration longest, Continuation continuation) {
        String topic = pull.read().topic();
        boolean isCounted = LightQueueName.isLight(topic);
        TopicWaits waits =
                isCounted
                        ? byTopic.compute(topic, (name, known) -> withOneMore(known))
                        : byTopic.computeIfAbsent(topic, name -> new TopicWaits());
        var waiter =
                new WaitingPull(
                        pull,
                        continuation,
                        () -> continuation.hasAnswer(pull),
                        isCounted ? waits : null);
        ParkResult result = park(waits.findOrAdd(pull.read().queueId()), waiter, longest);
        if (result != Result.PARKED) {
            uncount(waiter);
        }
        return result;
    }

    private static TopicWaits withOneMore(TopicWaits known) {
        TopicWaits waits = known == null ? new TopicWaits() : known;
        waits.pulls++;
        return waits;
    }

    /** Consumers choose the names of light queues, so a name is forgotten with its last pull. */
    private void uncount(Waiter waiter) {
        if (waiter instanceof WaitingPull waiting && waiting.countedIn() != null) {
            byTopic.computeIfPresent(
                    waiting.topic(),
                    (name, waits) ->
                            waits == waiting.countedIn() && --waits.pulls == 0 ? null : waits);
        }
    }

    /**
     * Holds a pull until {@link #release} or the time is over. Call on the connection's io thread.
     *
     * @param isReleased whether the reason for holding it has gone by now; asked on any thread
     */
    ParkResult hold(
            Pull pull, Duration longest, Continuation continuation, BooleanSupplier isReleased) {
        return hold(new WaitingPull(pull, continuation, isReleased, null), longest);
    }

    /** The same for any request. */
    public ParkResult hold(Waiter waiter, Duration longest) {
        return park(
                heldByGroup.computeIfAbsent(waiter.group(), any -> new WaitList()),
                waiter,
                longest);
    }

    /** A new list, for messages in any queue of these topics. */
    public WaitList share(List<String> topics) {
        WaitList list = new WaitList();
        for (String topic : topics) {
            sharedByTopic.merge(
                    topic,
                    List.of(list),
                    (some, more) -> Stream.concat(some.stream(), more.stream()).toList());
        }
        return list;
    }

    /** Gives up a list that {@link #share} has made, and ends its waits. */
    public void unshare(List<String> topics, WaitList list) {
        for (String topic : topics) {
            sharedByTopic.computeIfPresent(
                    topic,
                    (name, all) ->
                            all.equals(List.of(list))
                                    ? null
                                    : all.stream().filter(it -> it != list).toList());
        }
        onIoThreads(list.takeAll(), this::expire);
    }

    /** Parks a request in a list until it is woken or the time is over. Call on the connection's io thread. */
    public ParkResult park(WaitList list, Waiter waiter, Duration longest) {
        Connection connection = waiter.reply().connection();
        if (closed) {
            return Result.CLOSED;
        }
        Account account = waiter.reply().account();
        long bytes = PULL_BYTES + waiter.filter().ownBytes();
        Refusal refusal = account.refusalOrNull(Holding.WAITING_PULLS, bytes);
        if (refusal != null) {
            return new Full(refusal.text());
        }
        if (parkedCount.getAndIncrement() >= maxParked) {
            parkedCount.decrementAndGet();
            return new Full(
                    "[OVERLOAD]system busy: too many pulls are waiting for messages, try again later");
        }
        waiter.reply().markLongPolling();
        ParkedPull parked =
                new ParkedPull(waiter, list, account.chargeAnyway(Holding.WAITING_PULLS, bytes));
        byConnection.computeIfAbsent(connection, any -> new HashSet<>()).add(parked);
        parked.expireBy(
                connection
                        .ioThread()
                        .schedule(() -> expire(parked), longest.toNanos(), TimeUnit.NANOSECONDS));
        list.add(parked);
        // A message or a reset that came before this pull was listed has woken nobody.
        if (closed) {
            expire(parked);
        } else if (waiter.isOver()) {
            onIoThreads(List.of(parked), this::wake);
        } else if (!connection.isOpen()) {
            abandon(parked);
        }
        return Result.PARKED;
    }

    @Override
    public void onArrival(
            String topic, int queueId, long queueOffset, long tagsCode, long storeTimestamp) {
        if (parkedCount.get() == 0) {
            return;
        }
        TopicWaits waits = byTopic.get(topic);
        WaitList list = waits == null ? null : waits.find(queueId);
        if (list != null) {
            wakeAll(list.takeWokenBy(topic, queueId, queueOffset, tagsCode));
        }
        List<WaitList> shared = shared(topic);
        for (int i = 0; i < shared.size(); i++) {
            wakeAll(shared.get(i).takeWokenBy(topic, queueId, queueOffset, tagsCode));
        }
    }

    /** Wakes a shared list as an arrival would: a queue has messages for it that are not new. */
    public void wake(WaitList list, String topic, int queueId) {
        wakeAll(list.takeReadersOf(topic, queueId));
    }

    private void wakeAll(List<ParkedPull> woken) {
        if (!woken.isEmpty()) {
            onIoThreads(woken, this::wake);
        }
    }

    private List<WaitList> shared(String topic) {
        return sharedByTopic.getOrDefault(topic, List.of());
    }

    /** Ends the waits of a group in a topic, after its offsets were reset. */
    public void wakeGroup(String group, String topic) {
        endHolds(group, held -> held.waiter().topic().equals(topic));
        shared(topic).forEach(list -> onIoThreads(list.ofGroup(group), this::expire));
        TopicWaits waits = byTopic.get(topic);
        for (WaitList list : waits == null ? NO_QUEUES : waits.queues) {
            if (list != null) {
                onIoThreads(list.ofGroup(group), this::expire);
            }
        }
    }

    /** Ends the holds of a group that have lost their reason, after its settings have changed. */
    void release(String group) {
        endHolds(group, held -> held.waiter().isOver());
    }

    private void endHolds(String group, Predicate<ParkedPull> which) {
        WaitList held = heldByGroup.get(group);
        if (held != null) {
            onIoThreads(held.ofGroup(group).stream().filter(which).toList(), this::expire);
        }
    }

    private static void onIoThreads(List<ParkedPull> pulls, Consumer<ParkedPull> action) {
        for (int i = 0; i < pulls.size(); i++) {
            ParkedPull parked = pulls.get(i);
            try {
                parked.connection().ioThread().execute(() -> action.accept(parked));
            } catch (RejectedExecutionException e) {
                return; // the io threads are shut down with all connections
            }
        }
    }

    /** Ends the wait on the pull's io thread because of a message; the pull may wait again. */
    private void wake(ParkedPull parked) {
        Duration left = parked.timeLeft();
        if (leave(parked)) {
            parked.waiter().resume(left);
        }
    }

    /** Ends the wait on the pull's io thread, for any other reason. */
    private void expire(ParkedPull parked) {
        if (leave(parked)) {
            parked.waiter().resume(Duration.ZERO);
        }
    }

    private void abandon(ParkedPull parked) {
        if (leave(parked)) {
            parked.waiter().abandon();
        }
    }

    private boolean leave(ParkedPull parked) {
        if (!parked.end()) {
            return false;
        }
        parkedCount.decrementAndGet();
        parked.list().remove(parked);
        uncount(parked.waiter());
        Set<ParkedPull> ofConnection = byConnection.get(parked.connection());
        if (ofConnection != null) {
            ofConnection.remove(parked);
            if (ofConnection.isEmpty() && !parked.connection().isOpen()) {
                byConnection.remove(parked.connection());
            }
        }
        return true;
    }

    /** Ends the waits of a connection that is closed, or about to be. Call on its io thread. */
    public void connectionClosed(Connection connection) {
        Set<ParkedPull> ofConnection = byConnection.remove(connection);
        if (ofConnection != null) {
            ofConnection.forEach(this::abandon);
        }
    }

    /** Ends some waits of a connection, which the caller must answer. Call on its io thread. */
    public List<Waiter> take(Connection connection, Predicate<Waiter> which) {
        List<Waiter> taken = new ArrayList<>();
        for (ParkedPull parked : List.copyOf(byConnection.getOrDefault(connection, Set.of()))) {
            if (which.test(parked.waiter()) && leave(parked)) {
                taken.add(parked.waiter());
            }
        }
        return taken;
    }

    public void onDeleted(String topic) {
        resumeAll(shared(topic));
        TopicWaits waits = byTopic.remove(topic);
        if (waits != null) {
            takeAll(waits, this::expire);
        }
    }

    private void resumeAll(List<WaitList> lists) {
        lists.forEach(list -> onIoThreads(list.takeAll(), this::expire));
    }

    private static void takeAll(TopicWaits waits, Consumer<ParkedPull> action) {
        for (WaitList list : waits.queues) {
            if (list != null) {
                onIoThreads(list.takeAll(), action);
            }
        }
    }

    /** Gives each pull that waits for a message to another table, on its io thread and with the rest of its wait. */
    void passPullsTo(BiConsumer<Pull, Duration> next) {
        Consumer<ParkedPull> pass =
                parked -> {
                    Duration left = parked.timeLeft();
                    if (parked.waiter() instanceof WaitingPull waiting && leave(parked)) {
                        next.accept(waiting.pull(), left);
                    }
                };
        byTopic.values().forEach(waits -> takeAll(waits, pass));
    }

    /** Ends all waits; later pulls are not parked. */
    @Override
    public void close() {
        closed = true;
        byTopic.values().forEach(waits -> takeAll(waits, this::expire));
        closeExceptPulls();
    }

    /** The same, but the pulls that wait for a message stay until {@link #passPullsTo} or their deadline. */
    void closeExceptPulls() {
        closed = true;
        sharedByTopic.values().forEach(this::resumeAll);
        heldByGroup.keySet().forEach(group -> endHolds(group, any -> true));
    }
}
