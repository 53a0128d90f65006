package io.apogeemq.broker.history;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.counters.StatsFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Roles;
import io.apogeemq.broker.feature.RunsOn;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.topic.LightTopics;
import io.apogeemq.broker.topic.TopicFeature;
import io.apogeemq.common.group.ClientGroup;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreState;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.index.IndexStats;
import io.apogeemq.store.query.KeyQuery;
import io.apogeemq.store.query.QueryResult;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Takes notes of deliveries, and appends them to rmq_sys_HISTORY once a second. Without a note it appends nothing, and
 * without an index it takes none.
 *
 * <p>Threads: any adds a note, and never waits for the disk. Flushes are guarded by this.
 *
 * <p>Errors: a note that can't be stored is dropped, and leaves a {@link Gap}.
 */
public final class DeliveryNotes {

    private static final String TOPIC = TopicName.HISTORY;
    private static final int RECORD_BYTES = 16 << 10;
    private static final int MAX_FLUSH_BYTES = 2 << 20;
    private static final Duration PATIENCE = Duration.ofMillis(500);

    /** What one look-up may read. */
    private static final int MAX_READ_RECORDS = 10_000;

    private static final int MAX_READ_BYTES = 64 << 20;

    private static final Comparator<Note> BY_QUEUE =
            Comparator.comparing(Note::topic).thenComparingInt(Note::queueId);

    private final FeatureHost host;
    private final MessageStore store;
    private final StateJournal journal;
    private final LightTopics light;
    private final boolean isEnabled;
    private final NoteBuffer buffer;
    private final Coverage coverage;
    private final SlavePulls slaves;
    // written under this
    private volatile long appendedBelow; // physical offset
    private volatile long appendedBytes;
    private volatile long dropped;

    /**
     * @param members the others at this site, each with the time since it was seen
     * @param mayBeFollowed whether a slave or a standby may have a copy of the log
     */
    public DeliveryNotes(
            FeatureHost host,
            StateFeature state,
            StatsFeature stats,
            TopicFeature topics,
            GroupFeature groups,
            Supplier<Map<String, Duration>> members,
            BooleanSupplier mayBeFollowed) {
        this.host = host;
        this.store = host.store();
        this.journal = state.journal();
        this.light = topics.light();
        this.isEnabled = store.stats().index().isEnabled();
        this.buffer = new NoteBuffer(groups.consumers(), host.clock());
        this.coverage = new Coverage(store, host.configDir());
        this.slaves = new SlavePulls(host, members);
        state.holdings().in(TOPIC).nothing("its notes are about the offsets of this log");
        host.serve(
                RequestCode.GET_SLAVE_READERS,
                this::tellReaders,
                Permission.SERVER,
                RunsOn.ADMIN,
                Roles.ANY_ROLE);
        stats.addStatusRows(
                () ->
                        Map.of(
                                "apogee.historyBytes",
                                Long.toString(appendedBytes),
                                "apogee.historyNotesDropped",
                                Long.toString(dropped)));
        if (!isEnabled) {
            return;
        }
        coverage.begin();
        coverage.onChanged(List.copyOf(topics.configs().table().topics().values()));
        topics.configs().addListener(coverage);
        state.everySecond(this::flush);
        if (host.isMaster()) {
            journal.onResign(this::flush);
            // No slave would get a last record, and the next master would cut it off.
            host.onStop(
                    "history",
                    () -> stop(journal.isHandingOver() || !mayBeFollowed.getAsBoolean()));
        }
    }

    /** Notes a change of a group's offset, whoever has made it. Hot. */
    public void add(Note.Kind kind, String group, String topic, int queueId, long from, long to) {
        add(kind, group, topic, queueId, from, to, null, EntryFilter.ALL, 0);
    }

    /** Notes what the sender of a request does with the offsets from one to below another. Hot. */
    public void add(
            Note.Kind kind,
            String group,
            String topic,
            int queueId,
            long from,
            long to,
            Reply client,
            EntryFilter filter,
            long dueMillis) {
        if (isEnabled
                && from < to
                && !GroupName.isSystem(group)
                && !coverage.isOff(light.parentOf(topic))) {
            // The clients of a broadcasting group are its members. No request tells whose a drop
            // is.
            String named =
                    kind == Note.Kind.DROPPED_FOR_CLIENT ? group : ClientGroup.parentOf(group);
            buffer.add(kind, named, topic, queueId, from, to, client, filter, dueMillis);
        }
    }

    /** Notes the answer to a pull. Hot: it reads the records only if the filter's text can't tell which they are. */
    public void addPull(String group, ReadRequest read, ReadResult.Found found, Reply client) {
        String topic = read.topic();
        int queueId = read.queueId();
        long from = read.queueOffset();
        long to = found.nextOffset();
        int chars = read.filter().expression().length();
        if (found.messages() >= to - from) {
            add(Note.Kind.FETCHED, group, topic, queueId, from, to, client, EntryFilter.ALL, 0);
        } else if ((chars > 0 && chars <= NoteBuffer.MAX_FILTER_CHARS)
                || !store.queues().ownsRecords(topic, queueId)) {
            add(Note.Kind.SIFTED, group, topic, queueId, from, to, client, read.filter(), 0);
        } else {
            for (MappedSlice slice : found.slices()) {
                ByteBuffer log = slice.buffer();
                for (int at = 0; at < slice.length(); at += log.getInt(at)) {
                    long offset = log.getLong(at + RecordLayout.QUEUE_OFFSET);
                    add(
                            Note.Kind.PASSED_OVER,
                            group,
                            topic,
                            queueId,
                            from,
                            offset,
                            client,
                            read.filter(),
                            0);
                    add(
                            Note.Kind.FETCHED,
                            group,
                            topic,
                            queueId,
                            offset,
                            offset + 1,
                            client,
                            EntryFilter.ALL,
                            0);
                    from = offset + 1;
                }
            }
            add(Note.Kind.PASSED_OVER, group, topic, queueId, from, to, client, read.filter(), 0);
        }
    }

    private synchronized void flush() {
        NoteBuffer.Taken taken = buffer.take();
        if (taken.entries().isEmpty()) {
            return;
        }
        if (!host.isMaster()) {
            slaves.remember(taken);
            return;
        }
        Map<InetSocketAddress, String> addresses = new HashMap<>();
        Function<InetSocketAddress, String> text =
                peer -> addresses.computeIfAbsent(peer, it -> it.getAddress().getHostAddress());
        List<Note> notes = new ArrayList<>(taken.entries().size());
        taken.entries().sort(Comparator.comparingLong(NoteBuffer.Entry::order));
        taken.entries().forEach(it -> notes.add(it.toNote(text)));
        notes.sort(BY_QUEUE);
        int lost = taken.dropped() + notes.size() - append(notes);
        if (lost > 0) {
            dropped += lost;
            coverage.add(Gap.DROPPED);
        }
    }

    /** Returns how many are stored. The store would take them into the reserve of a full disk. */
    private synchronized int append(List<Note> notes) {
        long maxBody = host.live().values().bytes(BrokerConfigKeys.MAX_MESSAGE_SIZE);
        long limit = appendedBytes + MAX_FLUSH_BYTES;
        var receipt = new AppendReceipt();
        int stored = 0;
        while (stored < notes.size()
                && appendedBytes < limit
                && store.state() instanceof StoreState.Writable) {
            var record = new NoteRecords();
            int next = stored;
            do {
                record.add(notes.get(next++));
            } while (next < notes.size()
                    && !record.isFull((int) Math.min(RECORD_BYTES, maxBody / 2)));
            store.append(
                    AppendRequest.internal(
                            TOPIC,
                            host.identity().storeHost(),
                            store.now(),
                            record.body(),
                            record.properties()),
                    receipt);
            if (!receipt.isStored()) {
                break;
            }
            appendedBelow = receipt.endOffset();
            appendedBytes += receipt.recordBytes();
            stored = next;
        }
        return stored;
    }

    private void stop(boolean mayAppend) {
        journal.endBatches(); // a record behind the seal would make it invalid
        flushLast(mayAppend);
        coverage.seal();
    }

    private synchronized void flushLast(boolean mayAppend) {
        if (mayAppend) {
            flush();
        } else if (!buffer.take().entries().isEmpty()) {
            coverage.add(Gap.OTHER_TERM);
        }
    }

    private void tellReaders(RemotingCommand request, Reply reply) {
        if (!isEnabled) {
            throw new RequestRefused(
                    ResponseCode.QUERY_NOT_FOUND,
                    "this broker has no key index, so it takes no notes");
        }
        var question = request.fields().as(SlavePulls.Question.class);
        if (!host.isMaster()) {
            flush();
        }
        reply.succeedWith(slaves.answer(question));
    }

    /** Begins a look-up, which finds all that was noted until now. It may wait for the disk and the slaves. */
    public Search search() {
        if (!host.isMaster()) {
            return new Search(isEnabled ? Gap.SLAVE : Gap.NO_INDEX);
        }
        if (journal.isResigning()) {
            return new Search(Gap.OTHER_TERM);
        }
        flush();
        long end = appendedBelow;
        host.clock().awaitEnd(store.dispatched().reach(end), PATIENCE);
        IndexStats index = store.stats().index();
        return new Search(
                isEnabled && index.lagBytes() == 0 && index.completeBelow() >= end
                        ? null
                        : Gap.NO_INDEX);
    }

    /** One look-up. Confined to its thread. */
    public final class Search {

        private final Map<Long, Predicate<String>> atSlaves = new HashMap<>();
        private Gap ofAll; // null while there is none
        private int recordsLeft = MAX_READ_RECORDS;
        private int bytesLeft = MAX_READ_BYTES;

        private Search(Gap ofAllOrNull) {
            this.ofAll = ofAllOrNull;
        }

        /** The notes about a message in one of its queues, by time. Those before its record are about an earlier one. */
        public List<Note> notesOf(
                String topic, int queueId, long queueOffset, long physicalOffset) {
            SortedMap<Long, List<Note>> byRecord = new TreeMap<>();
            for (String key : NoteRecords.keysOf(topic, queueId, queueOffset)) {
                if (recordsLeft <= 0 || bytesLeft <= RECORD_BYTES * 4) {
                    break;
                }
                var query =
                        new KeyQuery(TOPIC, key, false, recordsLeft, bytesLeft, 0, Long.MAX_VALUE);
                try (QueryResult found = store.query(query).orElse(null)) {
                    for (MappedSlice slice :
                            found == null ? List.<MappedSlice>of() : found.records()) {
                        recordsLeft--;
                        bytesLeft -= slice.length();
                        if (slice.physicalOffset() > physicalOffset) {
                            byte[] body = RecordDecoder.decode(slice.buffer().duplicate()).body();
                            byRecord.put(
                                    slice.physicalOffset(),
                                    NoteRecords.about(body, topic, queueId, queueOffset));
                        }
                    }
                } catch (IllegalArgumentException e) { // after going back from a later release
                    ofAll = Gap.OTHER_TERM;
                }
            }
            if (recordsLeft <= 0 || bytesLeft <= RECORD_BYTES * 4) {
                ofAll = Gap.TOO_MANY;
            }
            return byRecord.values().stream().flatMap(List::stream).toList();
        }

        /** Why a group may have got a message without a note; empty if it can't have. */
        public Optional<Gap> gapOf(
                String group, String topic, long physicalOffset, long storeTimestamp) {
            if (ofAll != null) {
                return Optional.of(ofAll);
            }
            if (physicalOffset < store.offsets().min()
                    || store.damage().skippedRanges().stream()
                            .anyMatch(it -> it.toPhysicalOffset() > physicalOffset)) {
                return Optional.of(Gap.EXPIRED);
            }
            Optional<Gap> known = coverage.gapOf(topic, physicalOffset);
            if (known.isPresent()) {
                return known;
            }
            var question =
                    new SlavePulls.Question(
                            physicalOffset, store.ageMillis(physicalOffset, storeTimestamp));
            return atSlaves.computeIfAbsent(physicalOffset, any -> slaves.ask(question)).test(group)
                    ? Optional.of(Gap.SLAVE)
                    : Optional.empty();
        }
    }
}
