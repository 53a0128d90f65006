package io.apogeemq.broker.lookup;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.query.QueryMessageProcessor;
import io.apogeemq.broker.query.SearchGaps;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.query.QueryMessageRequestHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.file.MappedSlice;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * FIND_MESSAGES (30140): as QUERY_MESSAGE, but with the messages that are parked for the topic. Without a topic it
 * searches all that the user may read. The answer is the same whether or not other topics have the key.
 */
final class FindProcessor {
    static final Permission PERMISSION =
            Permission.using(
                    "Sub or Get on the topic; without a topic, any user",
                    (request, rights) ->
                            requireReading(request.fields().stringOr("topic", ""), rights));

    /** For each topic, as for QUERY_MESSAGE. */
    private static final int MAX_MESSAGES = 64;

    private static final int MAX_OF_ALL_TOPICS = 256;
    private static final int MAX_BYTES = 8 << 20; // clients accept frames of 16 MiB
    private static final Duration MAX_TIME = Duration.ofSeconds(2); // tools wait 5 s

    /** One message can have hundreds of retries, which must not crowd out the original. */
    private static final Comparator<String> RETRIES_LAST =
            Comparator.comparing(TopicName::isRetry).thenComparing(TopicName::isDeadLetter);

    private final MessageStore store;
    private final StateJournal journal;
    private final Clock clock;
    private final Copies copies;

    FindProcessor(Core core, Copies copies) {
        this.store = core.host().store();
        this.journal = core.state().journal();
        this.clock = core.host().clock();
        this.copies = copies;
    }

    private static void requireReading(String topic, Rights rights) {
        if (topic.isEmpty()) {
            rights.noteRead(topic);
        } else {
            rights.requireReading(topic);
        }
    }

    void find(RemotingCommand request, Reply reply) {
        var asked = request.fields().as(QueryMessageRequestHeader.class);
        if (asked.maxNum() < 1) {
            throw RequestRefused.invalid("maxNum '" + asked.maxNum() + "' must be above zero");
        }
        if (!store.stats().index().isEnabled()) {
            throw new RequestRefused(
                    ResponseCode.QUERY_NOT_FOUND,
                    "this broker has no key index: set messageIndexEnable=true");
        }
        Rights rights = reply.rights();
        var gaps = new SearchGaps();
        List<Stored> found = search(asked, rights, gaps);
        journal.catchUpFor(rights);
        requireReading(asked.topic(), rights);
        found.removeIf(it -> !it.isVisibleTo(rights) || copies.isOrphan(it));
        found.stream().map(Stored::addressedTopic).distinct().forEach(rights::noteRead);
        byte[] ofLog = records(found, gaps);
        int max = Math.min(asked.maxNum(), MAX_MESSAGES);
        var older = QueryMessageProcessor.beyondLog(store, asked, max, found.size(), ofLog.length);
        if (found.isEmpty() && older.records().isEmpty()) {
            throw new RequestRefused(
                    ResponseCode.QUERY_NOT_FOUND,
                    "no message %sstored in that time has the key '%s'%s%s"
                            .formatted(
                                    asked.topic().isEmpty()
                                            ? ""
                                            : "of topic '" + asked.topic() + "' ",
                                    asked.key(),
                                    gaps.asSuffix(),
                                    QueryMessageProcessor.limitOf(store, asked.topic())));
        }
        gaps.add(older.problem());
        boolean isFull = !asked.topic().isEmpty() && found.size() + older.records().size() >= max;
        int olderBytes = older.records().stream().mapToInt(MappedSlice::length).sum();
        ByteBuffer body = ByteBuffer.allocate(olderBytes + ofLog.length);
        older.records().forEach(it -> body.put(it.buffer().duplicate()));
        reply.send(
                RemotingCommand.response(
                        ResponseCode.SUCCESS,
                        gaps.remark(isFull),
                        CommandHeader.EMPTY,
                        body.put(ofLog).array()));
    }

    /** The most wanted first. Parked messages are searched first, so none is missed while it is delivered. */
    private List<Stored> search(QueryMessageRequestHeader asked, Rights rights, SearchGaps gaps) {
        Deadline deadline = Deadline.after(MAX_TIME, clock);
        int max = Math.min(asked.maxNum(), MAX_MESSAGES);
        List<Stored> found = new ArrayList<>();
        parked(asked, rights, deadline, gaps)
                .sorted(Copies.LOG_ORDER.reversed())
                .limit(max)
                .forEachOrdered(found::add);
        if (!asked.topic().isEmpty()) {
            withKey(asked, asked.topic(), max, gaps).forEach(found::add);
            found.sort(Copies.LOG_ORDER.reversed());
            return found.subList(0, Math.min(max, found.size()));
        }
        for (String topic : readableTopics(rights)) {
            if (found.size() >= MAX_OF_ALL_TOPICS) {
                gaps.add("further topics were not searched: name the topic");
                break;
            }
            requireTime(deadline, "searching all topics takes too long: name the topic");
            withKey(asked, topic, Math.min(max, MAX_OF_ALL_TOPICS - found.size()), gaps)
                    .sorted(Copies.LOG_ORDER.reversed())
                    .forEachOrdered(found::add);
        }
        return found;
    }

    private Stream<Stored> parked(
            QueryMessageRequestHeader asked, Rights rights, Deadline deadline, SearchGaps gaps) {
        Predicate<String> isTarget =
                asked.topic().isEmpty() ? rights::mayRead : asked.topic()::equals;
        Map<String, List<Stored>> byUniqueKey =
                TopicName.PARKING.stream()
                        .map(
                                it ->
                                        QueryMessageProcessor.queryOf(
                                                asked, it, Copies.MAX_RECORDS, Copies.MAX_BYTES))
                        .flatMap(it -> copies.parkedFor(isTarget, it, gaps).stream())
                        .filter(
                                it ->
                                        it.isParked()
                                                && !it.isRecall()
                                                && it.isVisibleTo(rights)
                                                && !copies.isOrphan(it))
                        .collect(Collectors.groupingBy(it -> it.property(PropertyKeys.UNIQUE_KEY)));
        List<Stored> found = new ArrayList<>();
        for (List<Stored> records : byUniqueKey.values()) {
            requireTime(deadline, "too many messages have this key: narrow the time range");
            found.addAll(copies.withoutCopy(records));
        }
        return found.stream();
    }

    private static void requireTime(Deadline deadline, String otherwise) {
        if (deadline.hasPassed()) {
            throw RequestRefused.busy(otherwise);
        }
    }

    private List<String> readableTopics(Rights rights) {
        return store.queueCounts().keySet().stream()
                .filter(it -> !TopicName.isSystem(it) && rights.mayRead(it))
                .sorted(RETRIES_LAST)
                .toList();
    }

    private Stream<Stored> withKey(
            QueryMessageRequestHeader asked, String topic, int maxMessages, SearchGaps gaps) {
        return copies
                .find(QueryMessageProcessor.queryOf(asked, topic, maxMessages, MAX_BYTES), gaps)
                .stream();
    }

    /** As many as fit, in log order. The others leave the list. */
    private byte[] records(List<Stored> mostWantedFirst, SearchGaps gaps) {
        var byOffset = new TreeMap<Long, byte[]>();
        long bytes = 0;
        for (Stored message : mostWantedFirst) {
            try (MappedSlice slice = store.singleRecord(message.physicalOffset()).orElse(null)) {
                if (slice == null) {
                    continue; // expired meanwhile
                }
                bytes += slice.length();
                if (bytes > MAX_BYTES && !byOffset.isEmpty()) {
                    gaps.addLackOfRoom();
                    break;
                }
                byte[] record = new byte[slice.length()];
                slice.buffer().get(0, record);
                byOffset.put(message.physicalOffset(), record);
            }
        }
        mostWantedFirst.removeIf(it -> !byOffset.containsKey(it.physicalOffset()));
        var body = new ByteArrayOutputStream();
        byOffset.values().forEach(body::writeBytes);
        return body.toByteArray();
    }
}
