package io.apogeemq.broker.query;

import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.redelivery.PopRetries;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.common.access.Action;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.guard.OnlyVisible;
import io.apogeemq.remoting.protocol.query.QueryMessageRequestHeader;
import io.apogeemq.remoting.protocol.query.QueryMessageResponseHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.query.KeyQuery;
import io.apogeemq.store.query.QueryResult;
import io.apogeemq.store.read.ArchivedQueues.Matches;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * QUERY_MESSAGE (12): the latest messages with a key or unique key, in log order. Delayed ones count while
 * they wait. Source: wire spec, "QUERY_MESSAGE".
 *
 * <p>Threads: the admin executor.
 */
public final class QueryMessageProcessor {
    static final Permission PERMISSION =
            Permission.using(
                    "Sub or Get on the topic",
                    (request, rights) -> {
                        String topic = request.fields().requireString("topic");
                        if (OnlyVisible.isAskedIn(request) && !rights.mayRead(topic)) {
                            // A tool has chosen the topic, so its user is not logged as refused.
                            throw Reason.NOT_AUTHORIZED.refusal(
                                    "user '%s' needs Sub or Get on topic '%s'"
                                            .formatted(rights.user(), topic));
                        }
                        rights.requireReading(topic);
                    });

    /** Upper limit of the requested number. */
    private static final int MAX_MESSAGES = 64;

    /** The requested number is ignored for unique keys. */
    private static final int MAX_WITH_UNIQUE_KEY = 32;

    /** Clients accept frames of 16 MiB by default. */
    private static final int MAX_BYTES = 8 << 20;

    /** Covers any two time zones. A search of a whole archive would take too long. */
    private static final long ARCHIVE_MARGIN_MILLIS = Duration.ofHours(27).toMillis();

    private static final String TAG = "T";

    private final MessageStore store;
    private final StateJournal journal;
    private final Supplier<HostAddress> presentHost;
    private final BiFunction<KeyQuery, SearchGaps, List<SourceRecord>> delayed;

    public QueryMessageProcessor(
            MessageStore store,
            StateJournal journal,
            Supplier<HostAddress> presentHost,
            BiFunction<KeyQuery, SearchGaps, List<SourceRecord>> delayed) {
        this.delayed = delayed;
        this.presentHost = presentHost;
        this.journal = requireNonNull(journal, "journal");
        this.store = requireNonNull(store, "store");
    }

    /** Handles the request. */
    public void query(RemotingCommand request, Reply reply) {
        QueryMessageRequestHeader header = request.fields().as(QueryMessageRequestHeader.class);
        if (header.indexType().equals(TAG)) {
            reply.fail(
                    ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                    "querying by tag (indexType 'T') is not supported: query by key or by"
                            + " unique key");
            return;
        }
        int max =
                header.uniqueKeyQuery()
                        ? MAX_WITH_UNIQUE_KEY
                        : Math.min(header.maxNum(), MAX_MESSAGES);
        if (max < 1) {
            reply.fail(
                    ResponseCode.INVALID_PARAMETER,
                    "maxNum '" + header.maxNum() + "' must be above zero");
            return;
        }
        boolean isExact = QueryMessageRequestHeader.wantsStored(request.fields());
        // Apache's clients begin at the time in the id, which is by the sender's clock and zone.
        boolean isGuess =
                !isExact
                        && header.uniqueKeyQuery()
                        && header.beginTimestamp() > 0
                        && header.endTimestamp() == Long.MAX_VALUE;
        KeyQuery inLog =
                queryOf(isGuess ? header.since(0) : header, header.topic(), max, MAX_BYTES);
        var inArchive =
                isGuess ? header.since(header.beginTimestamp() - ARCHIVE_MARGIN_MILLIS) : header;

        var gaps = new SearchGaps();
        // These come first, so that one that is delivered meanwhile is not missed.
        List<SourceRecord> waiting = isExact ? List.of() : delayed.apply(inLog, gaps);
        Optional<QueryResult> found = store.query(inLog);
        if (found.isEmpty()) {
            reply.fail(
                    ResponseCode.QUERY_NOT_FOUND,
                    "this broker has no key index: set messageIndexEnable=true");
            return;
        }
        try (QueryResult result = found.get()) {
            gaps.requireWhole(result);
            List<SourceRecord> newest = newest(waiting, result, max, gaps);
            int bytes = newest.stream().mapToInt(SourceRecord::recordBytes).sum();
            Matches older = beyondLog(store, inArchive, max, newest.size(), bytes);
            journal.catchUpFor(reply.rights());
            reply.rights().requireReading(header.topic());
            gaps.add(older.problem());
            reply.send(
                    answer(
                            header,
                            max,
                            older,
                            newest,
                            result,
                            gaps,
                            reply.rights(),
                            request.mayBeOurs()));
        }
    }

    /** As many of both as fit into an answer, in log order. */
    private static List<SourceRecord> newest(
            List<SourceRecord> waiting, QueryResult inTopic, int max, SearchGaps gaps) {
        List<SourceRecord> all = new ArrayList<>(waiting);
        for (MappedSlice slice : inTopic.records()) {
            SourceRecord record = SourceRecord.of(slice);
            all.removeIf(
                    it ->
                            record.isCopy()
                                    && record.sourceOffset() == it.physicalOffset()
                                    && waiting.contains(it));
            all.add(record);
        }
        all.sort(Comparator.comparingLong(SourceRecord::physicalOffset));
        long bytes = all.stream().mapToLong(SourceRecord::recordBytes).sum();
        while (all.size() > max || (all.size() > 1 && bytes > MAX_BYTES)) {
            bytes -= all.remove(0).recordBytes();
            gaps.addLackOfRoom();
        }
        return all;
    }

    /**
     * The archived messages for which an answer has room, besides those that the log has given.
     *
     * @throws RequestRefused if there is no message at all, but the archive may have one
     */
    public static Matches beyondLog(
            MessageStore store,
            QueryMessageRequestHeader asked,
            int max,
            int found,
            int foundBytes) {
        if (found >= (asked.uniqueKeyQuery() ? 1 : max) || foundBytes >= MAX_BYTES) {
            return Matches.NONE;
        }
        Matches older =
                store.queues()
                        .queryBeyondLog(
                                queryOf(asked, asked.topic(), max - found, MAX_BYTES - foundBytes));
        if (found == 0 && older.records().isEmpty() && !older.problem().isEmpty()) {
            throw RequestRefused.busy("no message was found so far, but " + older.problem());
        }
        return older;
    }

    public static KeyQuery queryOf(
            QueryMessageRequestHeader asked, String topic, int messages, int bytes) {
        return new KeyQuery(
                topic,
                asked.key(),
                asked.uniqueKeyQuery(),
                messages,
                bytes,
                asked.beginTimestamp(),
                asked.endTimestamp());
    }

    private static boolean isVisible(SourceRecord record, Rights rights) {
        return PopRetries.poppedTopic(record)
                .map(popped -> rights.mayUse(popped, List.of(Action.SUB, Action.GET)))
                .orElse(true);
    }

    /** What to add when nothing is found. */
    public static String limitOf(MessageStore store, String topic) {
        return store.layoutOf(topic)
                .limitOfIndex()
                .map(it -> "; the topic " + it + ": find the others by offset, offset id or time")
                .orElse("");
    }

    private RemotingCommand answer(
            QueryMessageRequestHeader asked,
            int max,
            Matches older,
            List<SourceRecord> newest,
            QueryResult result,
            SearchGaps gaps,
            Rights rights,
            boolean isOurs) {
        List<SourceRecord> records =
                Stream.concat(older.records().stream().map(SourceRecord::of), newest.stream())
                        .filter(it -> isVisible(it, rights))
                        .toList();
        QueryMessageResponseHeader header =
                new QueryMessageResponseHeader(
                        result.indexTimestamp(), result.indexPhysicalOffset());
        if (records.isEmpty()) {
            return RemotingCommand.response(
                    ResponseCode.QUERY_NOT_FOUND,
                    "no message of topic '"
                            + asked.topic()
                            + "' stored in that time has the key '"
                            + asked.key()
                            + "'"
                            + gaps.asSuffix()
                            + limitOf(store, asked.topic()),
                    header);
        }
        byte[] body = new byte[records.stream().mapToInt(SourceRecord::recordBytes).sum()];
        ByteBuffer out = ByteBuffer.wrap(body);
        records.forEach(it -> out.put(it.encoded()));
        return RemotingCommand.response(
                ResponseCode.SUCCESS,
                gaps.remark(records.size() >= max),
                header,
                isOurs ? body : PresentHost.in(List.of(ByteBuffer.wrap(body)), presentHost.get()));
    }
}
