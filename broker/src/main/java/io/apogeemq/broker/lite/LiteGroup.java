package io.apogeemq.broker.lite;

import io.apogeemq.broker.offset.OpenMessages;
import io.apogeemq.broker.offset.QueueStanding;
import io.apogeemq.broker.pull.LongPollTable;
import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.lite.ListLiteTopicsHeader;
import io.apogeemq.remoting.protocol.lite.LiteTopicPage;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.light.LightQueueState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One group in the channels of one parent topic, on a master: its cursors, and which of them have work for whom.
 *
 * <p>Nothing polls. A channel is put into the inboxes of its subscribers when a message arrives, when its leases have
 * ended, and when somebody subscribes. All of that happens under one monitor, so no wake-up is lost. While a channel has
 * leases, they decide when it is offered again.
 *
 * <p>Threads: guarded by its monitor, which is taken after that of a channel's leases and never before.
 */
public final class LiteGroup {
    /** What all groups use. */
    record Parts(CursorTable table, MessageStore store, LongPollTable longPolls, Clock clock) {}

    /**
     * The sums over all channels.
     *
     * @param oldest the place of the first open message in the channels that have waited longest, by light queue
     * @param epoch changes when the offsets move for another reason than consumption
     */
    public record Sums(
            long committed, long end, long inFlight, Map<String, Long> oldest, long epoch) {

        QueueStanding standing() {
            var open = new OpenMessages(committed + inFlight, (int) inFlight, 0, 0, committed);
            return new QueueStanding(committed, 0, end, Optional.of(open));
        }
    }

    private static final int SAMPLED_FOR_AGE = 8;

    final CursorTable.Key key;
    final Subscribers subscribers;
    private final Parts parts;
    private final Map<String, Cursor> cursors;
    private final Set<Cursor> behind =
            new LinkedHashSet<>(); // the one that has not moved for longest comes first
    private final Set<Cursor> leased = new LinkedHashSet<>();
    private Inbox shared; // null unless it is a wildcard group
    private Account payer;
    private long paidCursors;
    private long committedSum;
    private long endSum;
    private long resets;
    private boolean lacksChannels;
    private int searches; // for the channels that it lacks
    private boolean isClosed;

    LiteGroup(CursorTable.Key key, Parts parts, AtomicInteger allSubscriptions, Account payer) {
        this.key = key;
        this.parts = parts;
        this.payer = payer;
        this.cursors = parts.table.of(key);
        this.subscribers = new Subscribers(this, parts, allSubscriptions);
    }

    public String group() {
        return key.group();
    }

    /** The parent. */
    public String topic() {
        return key.topic();
    }

    public String queueOf(Cursor cursor) {
        return LightQueueName.ofChannel(key.topic(), cursor.channel);
    }

    /** Null if the group has nothing to do with the channel. Takes no lock. */
    public Cursor cursorOrNull(String channel) {
        return cursors.get(channel);
    }

    /** Compares the recorded cursors with the store, when a term begins. */
    synchronized void load() {
        for (Cursor cursor : cursors.values()) {
            LightQueueState channel = parts.store.lightQueues().find(queueOf(cursor)).orElse(null);
            committedSum += cursor.committed;
            if (channel == null || channel.createdAt() >= cursor.asOf) {
                cursor.row = Cursor.NO_LEASES;
                move(cursor, 0);
            } else if (cursor.committed > channel.maxOffset()) {
                move(cursor, channel.maxOffset());
            }
            extend(cursor, channel == null ? 0 : channel.maxOffset());
            if (cursor.row.length > 0) {
                leased.add(cursor);
            }
            forgetIfUnused(cursor);
        }
        settleCharge();
    }

    /** Follows the group's settings, and lets this user pay for its cursors. Returns whether {@link #addMissing} has new work. */
    synchronized boolean configure(boolean isWildcard, Account user) {
        if (payer != user && !isClosed) {
            payer.giveBack(Holding.GROUPS, paidCursors * Cursor.BYTES);
            payer = user;
            payer.add(Holding.GROUPS, paidCursors * Cursor.BYTES);
        }
        if (isClosed || isWildcard == (shared != null)) {
            return false;
        }
        if (shared != null) {
            shared.close();
        }
        shared = isWildcard ? new Inbox(parts.longPolls, key.text()) : null;
        lacksChannels = isWildcard;
        subscribers.dropAll();
        behind.forEach(this::offer);
        return isWildcard;
    }

    // ---- cursors

    /** Hot, on the dispatch thread. */
    synchronized void arrived(String channel, long end) {
        Cursor cursor = cursors.get(channel);
        if (cursor == null && shared != null && !isClosed) {
            if (!hasRoomFor(1)) {
                lacksChannels = true;
                return;
            }
            cursor = add(channel);
        }
        if (cursor != null) {
            extend(cursor, end);
            if (cursor.leases == null) {
                offer(cursor);
            }
        }
    }

    /** Gives a wildcard group the channels that are older than it, or for which there was no memory. */
    void addMissing() {
        synchronized (this) {
            if (!lacksChannels || !hasRoomFor(1)) {
                return;
            }
            lacksChannels = false;
            searches++;
        }
        try {
            var unused = channels(parts.store, key.topic()).allMatch(this::addIfMissing);
        } finally {
            synchronized (this) {
                searches--;
            }
        }
    }

    /** False while a wildcard group's sums may lack some. */
    synchronized boolean knowsItsChannels() {
        return !lacksChannels && searches == 0;
    }

    /** The names of all channels of a topic, read page by page. */
    static Stream<String> channels(MessageStore store, String topic) {
        String prefix = LightQueueName.ofChannel(topic, "");
        Function<String, List<LightQueueState>> after =
                name -> store.lightQueues().list(prefix, name, ListLiteTopicsHeader.MAX_LIMIT);
        return Stream.iterate(
                        after.apply(""),
                        page -> !page.isEmpty(),
                        page -> after.apply(page.get(page.size() - 1).name()))
                .flatMap(List::stream)
                .map(it -> it.name().substring(prefix.length()));
    }

    /** False if the search must end. */
    private synchronized boolean addIfMissing(String channel) {
        if (shared == null || isClosed) {
            return false;
        } else if (cursors.containsKey(channel)) {
            return true;
        } else if (!hasRoomFor(1)) {
            lacksChannels = true;
            return false;
        }
        Cursor cursor = findOrAdd(channel);
        offer(cursor);
        forgetIfUnused(cursor);
        return true;
    }

    boolean hasRoomFor(int moreCursors) {
        return payer.hasRoom(Holding.GROUPS, (long) moreCursors * Cursor.BYTES);
    }

    Cursor findOrAdd(String channel) {
        Cursor cursor = cursors.get(channel);
        if (cursor == null) {
            cursor = add(channel);
            extend(cursor, parts.store.maxOffset(queueOf(cursor), 0));
        }
        return cursor;
    }

    private Cursor add(String channel) {
        var cursor = new Cursor(channel);
        cursors.put(channel, cursor);
        settleCharge();
        return cursor;
    }

    void forgetIfUnused(Cursor cursor) {
        if (cursor.subscribers.length == 0
                && cursor.leases == null
                && !cursor.isWorthRecording()
                && (shared == null || cursor.end == 0)
                && cursors.remove(cursor.channel, cursor)) {
            endSum -= cursor.end;
            cursor.end = 0;
            behind.remove(cursor);
            if (shared != null) {
                shared.remove(cursor);
            }
            settleCharge();
        }
    }

    private void settleCharge() {
        long now = isClosed ? 0 : cursors.size();
        payer.add(Holding.GROUPS, (now - paidCursors) * Cursor.BYTES);
        paidCursors = now;
    }

    private void extend(Cursor cursor, long end) {
        if (end > cursor.end) {
            endSum += end - cursor.end;
            cursor.end = end;
        }
        if (cursor.committed < cursor.end) {
            behind.add(cursor);
        }
    }

    private void move(Cursor cursor, long offset) {
        committedSum += offset - cursor.committed;
        cursor.committed = offset;
        behind.remove(cursor);
        extend(cursor, offset);
        parts.table.changed(key, cursor);
    }

    /** Moves the offset in either direction. The caller closes the leases that this adds to {@code ended}, without the monitor. */
    void reset(Cursor cursor, long offset, List<OpenLeases> ended) {
        if (cursor.leases != null) {
            ended.add(cursor.leases);
        }
        resets++;
        detach(cursor);
        stamp(cursor);
        // The channel may have expired since the offset was chosen.
        move(cursor, Math.min(offset, parts.store.maxOffset(queueOf(cursor), 0)));
        offer(cursor);
    }

    void moveTo(String channel, long offset) {
        List<OpenLeases> ended = new ArrayList<>(1);
        synchronized (this) {
            Cursor cursor = findOrAdd(channel);
            reset(cursor, offset, ended);
            forgetIfUnused(cursor);
        }
        ended.forEach(OpenLeases::close);
    }

    /** Sets {@link Cursor#asOf}. The end of the log won't do: the next channel of the name may be there, not yet dispatched. */
    private void stamp(Cursor cursor) {
        long dispatched = parts.store.offsets().dispatched(); // it follows the arrivals
        cursor.asOf =
                parts.store
                        .lightQueues()
                        .find(queueOf(cursor))
                        .map(it -> Math.max(dispatched, it.createdAt() + 1))
                        .orElse(dispatched);
    }

    private void detach(Cursor cursor) {
        cursor.leases = null;
        leased.remove(cursor);
        if (cursor.row.length > 0) {
            cursor.row = Cursor.NO_LEASES;
            parts.table.changed(key, cursor);
        }
    }

    /** The channel is deleted. Its subscribers stay, and get the next one of its name from the beginning. */
    void deleted(String channel) {
        List<OpenLeases> ended = new ArrayList<>(1);
        synchronized (this) {
            Cursor cursor = cursors.get(channel);
            if (cursor != null) {
                endSum -= cursor.end;
                cursor.end = 0;
                reset(cursor, 0, ended);
                forgetIfUnused(cursor);
            }
        }
        ended.forEach(OpenLeases::close);
    }

    // ---- pops

    /**
     * The client that pops.
     *
     * @param mustHaveSubscribed whether one that has sent no subscription is refused
     */
    public synchronized Subscriber popping(
            String clientId, Reply reply, boolean mustHaveSubscribed) {
        Subscriber subscriber = subscribers.seen(clientId, reply);
        if (mustHaveSubscribed && !subscriber.hasSubscribed && shared == null) {
            throw new RequestRefused(
                    ResponseCode.SUBSCRIPTION_NOT_EXIST,
                    "this master has no subscription of the client: send its lite topics again");
        }
        return subscriber;
    }

    public synchronized Inbox inboxOf(Subscriber subscriber) {
        return shared != null ? shared : subscriber.inbox;
    }

    /** How many channels have their turn to come. */
    public synchronized int turns(Inbox inbox) {
        return inbox.size();
    }

    /** Whether a pop that waits at this inbox must look again. */
    public synchronized boolean hasNews(Inbox inbox) {
        return inbox.size() > 0 || inbox.isClosed();
    }

    /** Wakes another pop if the inbox has more. */
    public synchronized void passOn(Inbox inbox) {
        if (inbox.size() > 0) {
            inbox.wake();
        }
    }

    /** Takes the next channel with messages out of an inbox, and returns its leases; null if there is none. */
    public synchronized OpenLeases nextOrNull(Inbox inbox, Function<Cursor, OpenLeases> newLeases) {
        for (Cursor cursor = inbox.poll(); cursor != null; cursor = inbox.poll()) {
            if (cursor.committed < cursor.end) {
                if (cursor.leases == null) {
                    cursor.leases = newLeases.apply(cursor);
                    leased.add(cursor);
                }
                return cursor.leases;
            }
        }
        return null;
    }

    /** The channel was left out for its old messages. The next look begins with it. */
    public synchronized void keepTurn(Inbox inbox, Cursor cursor) {
        inbox.putAhead(cursor);
    }

    /** Notes the channels of an answer, for a client that loses it and repeats its attempt. */
    public synchronized void answered(
            Subscriber subscriber, String attemptId, List<Cursor> popped) {
        subscriber.attemptId = attemptId;
        subscriber.lastPopped = popped;
    }

    /** The leases that an earlier pop with this id may have made. */
    public synchronized List<OpenLeases> ofAttempt(Subscriber subscriber, String attemptId) {
        return attemptId.isEmpty() || !attemptId.equals(subscriber.attemptId)
                ? List.of()
                : subscriber.lastPopped.stream()
                        .filter(
                                it ->
                                        it.leases != null
                                                && (shared != null
                                                        || subscriber.channels.contains(it)))
                        .map(it -> it.leases)
                        .toList();
    }

    /** Puts a channel into the inboxes of all who may pop it, if it has messages. */
    public synchronized void offer(Cursor cursor) {
        if (cursor.committed >= cursor.end || isClosed) {
            return;
        }
        if (shared != null) {
            shared.add(cursor);
        }
        for (Subscriber subscriber : cursor.subscribers) {
            subscriber.inbox.add(cursor);
        }
    }

    // ---- leases. Those that a reset or a deletion has replaced change nothing.

    /** Builds the leases that were recorded, when a term begins. */
    public void restoreLeases(
            Function<Cursor, OpenLeases> newLeases, BiConsumer<OpenLeases, byte[]> restore) {
        Map<OpenLeases, byte[]> rows = new LinkedHashMap<>();
        synchronized (this) {
            for (Cursor cursor : leased) {
                cursor.leases = newLeases.apply(cursor);
                rows.put(cursor.leases, cursor.row);
            }
        }
        rows.forEach(restore);
    }

    public synchronized OpenLeases leasesOrNull(Cursor cursor) {
        return cursor.leases;
    }

    public synchronized List<OpenLeases> allLeases() {
        List<OpenLeases> all = new ArrayList<>(leased.size());
        for (Cursor cursor : leased) {
            if (cursor.leases != null) {
                all.add(cursor.leases);
            }
        }
        return all;
    }

    public synchronized void commit(Cursor cursor, OpenLeases leases, long offset) {
        if (cursor.leases == leases) {
            stamp(cursor);
            move(cursor, offset);
        }
    }

    /** Takes the bytes to record for the leases. */
    public synchronized void describe(Cursor cursor, OpenLeases leases, byte[] row) {
        if (cursor.leases == leases) {
            stamp(cursor);
            cursor.row = row;
            parts.table.changed(key, cursor);
        }
    }

    /** The last lease has ended. */
    public synchronized void release(Cursor cursor, OpenLeases leases) {
        if (cursor.leases == leases) {
            detach(cursor);
            offer(cursor);
            forgetIfUnused(cursor);
        }
    }

    // ---- reports

    /** Its cost grows with the channels that have leases, and no others. */
    public Sums sums() {
        long inFlight = allLeases().stream().mapToLong(OpenLeases::count).sum();
        synchronized (this) {
            Map<String, Long> oldest = new HashMap<>();
            behind.stream()
                    .limit(SAMPLED_FOR_AGE)
                    .forEach(it -> oldest.put(queueOf(it), it.committed));
            return new Sums(
                    committedSum,
                    endSum,
                    Math.min(inFlight, endSum - committedSum),
                    oldest,
                    resets);
        }
    }

    /** Empty if the group has nothing to do with the channel. */
    Optional<LiteTopicPage.Reader> readerOf(String channel, long minOffset, long maxOffset) {
        Cursor cursor = cursors.get(channel);
        if (cursor == null) {
            return Optional.empty();
        }
        OpenLeases leases = leasesOrNull(cursor);
        long inFlight = leases == null ? 0 : leases.count();
        synchronized (this) {
            return Optional.of(
                    new LiteTopicPage.Reader(
                            key.group(),
                            cursor.committed,
                            Math.max(0, maxOffset - Math.max(minOffset, cursor.committed)),
                            inFlight,
                            Stream.of(cursor.subscribers).map(it -> it.clientId).toList()));
        }
    }

    // ---- the end

    /** Drops its clients and leases, and keeps its offsets. */
    void dropClients() {
        List<OpenLeases> ended = new ArrayList<>();
        synchronized (this) {
            configure(false, payer);
            subscribers.dropAll();
            List.copyOf(leased).forEach(it -> reset(it, it.committed, ended));
        }
        ended.forEach(OpenLeases::close);
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Its cursors are deleted, or the term ends. What is recorded of its leases stays. */
    void close() {
        List<OpenLeases> ended;
        synchronized (this) {
            ended = allLeases();
            leased.forEach(it -> it.leases = null);
            leased.clear();
            isClosed = true;
            subscribers.dropAll();
            if (shared != null) {
                shared.close();
            }
            settleCharge();
        }
        ended.forEach(OpenLeases::close);
    }
}
