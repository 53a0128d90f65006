package io.apogeemq.broker.lookup;

import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.query.RealQueue;
import io.apogeemq.broker.query.SearchGaps;
import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.query.MessageState;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.query.KeyQuery;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the delayed messages that still wait, for Apache's searches. Those can't show a state, so they get nothing that
 * may never arrive.
 *
 * <p>Threads: the admin executor.
 */
final class DelayedMatches {
    private static final List<String> TOPICS = List.of(TopicName.TIMER_WHEEL, TopicName.SCHEDULE);
    private static final Duration MAX_TIME = Duration.ofSeconds(1); // the archive may take two more

    private final MessageStore store;
    private final Clock clock;
    private final Copies copies;
    private final DelayFeature delays;

    DelayedMatches(FeatureHost host, Copies copies, DelayFeature delays) {
        this.store = host.store();
        this.clock = host.clock();
        this.copies = copies;
        this.delays = delays;
    }

    /** The newest ones, as they would be in their topic. */
    List<SourceRecord> find(KeyQuery query, SearchGaps gaps) {
        Deadline deadline = Deadline.after(MAX_TIME, clock);
        Map<Long, SourceRecord> found = new HashMap<>();
        long bytes = 0;
        int delivered = 0;
        for (Stored parked : candidates(query, gaps)) {
            Stored now = copies.current(parked);
            if (TOPICS.contains(now.topic()) && !found.containsKey(now.physicalOffset())) {
                Optional<SourceRecord> shown =
                        SourceRecord.read(store, now.physicalOffset(), this::ifWaiting)
                                .flatMap(it -> it);
                shown.ifPresent(it -> found.put(it.physicalOffset(), it));
                bytes += shown.map(SourceRecord::recordBytes).orElse(0);
            }
            delivered += now.isParked() ? 0 : 1;
            // Only a full answer may end the search early.
            if (found.size() >= query.mostMessages()
                    || bytes >= query.mostBytes()
                    || (found.size() + delivered >= query.mostMessages() && deadline.hasPassed())) {
                gaps.addLackOfRoom();
                break;
            }
        }
        return List.copyOf(found.values());
    }

    Optional<byte[]> delivered(SourceRecord parked) {
        Stored sent = Stored.of(parked);
        Stored now = copies.current(sent);
        return now.isParked() || copies.isOrphan(sent)
                ? Optional.empty()
                : SourceRecord.read(
                        store,
                        now.physicalOffset(),
                        it -> it.encodedAsIn(it.topic(), it.queueId(), it.encodedProperties()));
    }

    private List<Stored> candidates(KeyQuery query, SearchGaps gaps) {
        return TOPICS.stream()
                .flatMap(
                        topic ->
                                copies
                                        .parkedFor(query.topic()::equals, in(topic, query), gaps)
                                        .stream())
                .filter(it -> it.isParked() && !it.isRecall() && !copies.isOrphan(it))
                .sorted(Copies.LOG_ORDER.reversed())
                .toList();
    }

    private static KeyQuery in(String topic, KeyQuery query) {
        return new KeyQuery(
                topic,
                query.key(),
                query.uniqueOnly(),
                Copies.MAX_RECORDS,
                Copies.MAX_BYTES,
                query.beginTimestamp(),
                query.endTimestamp());
    }

    private Optional<SourceRecord> ifWaiting(SourceRecord parked) {
        return Copy.toRealTopic(parked)
                .filter(any -> delays.stateOf(parked).kind() == MessageState.Kind.WAITING)
                .map(target -> SourceRecord.at(ByteBuffer.wrap(RealQueue.atEnd(target, store)), 0));
    }
}
