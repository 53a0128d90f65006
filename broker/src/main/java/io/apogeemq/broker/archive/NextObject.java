package io.apogeemq.broker.archive;

import io.apogeemq.broker.archive.Unarchived.Waiting;
import io.apogeemq.store.archive.ObjectBuilder;
import io.apogeemq.store.archive.StoredQueues;
import io.apogeemq.store.archive.StoredQueues.Limits;
import io.apogeemq.store.archive.StoredQueues.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The records for the next object of a chain: all of its topic up to some place in the log. They are read
 * through the topic's queues, so other topics cost nothing, and one object at a time is in memory.
 *
 * @param nextOffsets by queue id
 * @param skipped messages behind the chain's end that were damaged, or that the log no longer had
 * @param deleted those of them that the log no longer had
 */
record NextObject(ObjectBuilder records, List<Long> nextOffsets, long skipped, long deleted) {

    /**
     * @param limits {@code maxBytes} is the wanted size. An object may get twice as large, and has at least one record
     * @param bytesPerMessage an estimate
     */
    static NextObject read(
            StoredQueues queues,
            Unarchived unarchived,
            Chain chain,
            Waiting waiting,
            Limits limits,
            double bytesPerMessage)
            throws StoredQueues.Unreadable {
        long logFrom = waiting.oldest().physicalOffset();
        double share = limits.maxBytes() / (waiting.messages() * bytesPerMessage);
        long logEnd =
                Math.min(
                        limits.logEnd(),
                        share < 1
                                ? endOfShare(queues, unarchived, chain, waiting, share)
                                : Long.MAX_VALUE);
        while (true) {
            boolean isLeast = logEnd <= logFrom + 1;
            long maxBytes = isLeast ? Long.MAX_VALUE : 2 * limits.maxBytes();
            var tried = new Limits(Math.max(logEnd, logFrom + 1), maxBytes, limits.skipsDamage());
            NextObject object = readUpTo(queues, chain, waiting, tried);
            if (object.records.plainBytes() <= maxBytes) {
                return object;
            }
            logEnd = logFrom + (logEnd - logFrom) / 2;
        }
    }

    /** The place in the log before which no queue has more than a share of its waiting messages. */
    private static long endOfShare(
            StoredQueues queues,
            Unarchived unarchived,
            Chain chain,
            Waiting waiting,
            double share) {
        long end = Long.MAX_VALUE;
        String topic = chain.topic();
        for (int queueId = 0; queueId < waiting.queues(); queueId++) {
            long taken =
                    (long)
                            Math.ceil(
                                    share
                                            * unarchived.messages(
                                                    topic, Optional.of(chain), queueId));
            long from = unarchived.from(topic, Optional.of(chain), queueId);
            end =
                    Math.min(
                            end,
                            queues.first(topic, queueId, from + taken)
                                    .map(Place::physicalOffset)
                                    .orElse(end));
        }
        return end;
    }

    private static NextObject readUpTo(
            StoredQueues queues, Chain chain, Waiting waiting, Limits limits)
            throws StoredQueues.Unreadable {
        var records = new ObjectBuilder(chain.topic());
        List<Long> nextOffsets = new ArrayList<>();
        long passed = 0;
        long deleted = 0;
        for (int queueId = 0; queueId < Math.max(waiting.queues(), chain.queues()); queueId++) {
            long inLog = queues.minOffset(chain.topic(), queueId);
            // A chain that was set back to 0 knows the queue, and a new one begins with the log.
            long from = queueId < chain.queues() ? chain.nextOffset(queueId) : inLog;
            long next = queues.copy(chain.topic(), queueId, from, limits, records);
            nextOffsets.add(next);
            passed += next - from;
            deleted += Math.max(0, Math.min(next, inLog) - from);
        }
        return new NextObject(records, nextOffsets, passed - records.messages(), deleted);
    }
}
