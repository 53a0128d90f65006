package io.apogeemq.store;

import io.apogeemq.common.error.MqException;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.read.ArchiveNotReady;
import io.apogeemq.store.read.QueueRead;
import io.apogeemq.store.read.QueueRead.Later;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import io.apogeemq.store.read.ReadResult.Found;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** Answers {@link MessageReads#read}, whose results have neither "later" nor "lost". */
final class ReadResults {
    private ReadResults() {}

    static ReadResult of(WholeQueues queues, ReadRequest request) {
        QueueRead read = queues.readPastLoss(request, true);
        if (read instanceof Found found) {
            return filledPastLoss(queues, request, found);
        }
        if (read instanceof QueueRead.Passed it) {
            return new ReadResult.NoMatchUntil(it.nextOffset(), it.minOffset(), it.maxOffset());
        }
        if (!(read instanceof Later later)) {
            return (ReadResult) read;
        }
        if (later.cause() == Later.Cause.FETCH) {
            throw new ArchiveNotReady(later.fetched());
        }
        long min = queues.minOffset(request.topic(), request.queueId());
        long max = queues.maxOffset(request.topic(), request.queueId());
        return new ReadResult.NoMatchUntil(request.queueOffset(), min, max, later.physicalOffset());
    }

    /** Adds the messages behind a loss, if they fit. */
    private static Found filledPastLoss(WholeQueues queues, ReadRequest asked, Found head) {
        String topic = asked.topic();
        int queueId = asked.queueId();
        int messages = asked.maxMessages() - head.messages();
        int bytes = asked.maxBytes() - head.bytes();
        if (messages <= 0
                || head.nextOffset() == head.maxOffset()
                || bytes <= 0
                || !queues.ownsRecords(topic, queueId)) {
            return head;
        }
        var rest =
                new ReadRequest(
                        topic,
                        queueId,
                        head.nextOffset(),
                        messages,
                        bytes,
                        asked.filter(),
                        asked.takesBatches());
        try {
            QueueRead next = queues.read(ReadRequest.one(topic, queueId, head.nextOffset()), true);
            boolean isLost = next instanceof QueueRead.Lost;
            if (isLost) {
                next = queues.readPastLoss(rest.from(next.behind(rest.queueOffset())), true);
            }
            if (next instanceof Found tail) {
                if (isLost && tail.bytes() <= bytes) {
                    return joined(head, tail);
                }
                tail.close();
            }
        } catch (MqException | UncheckedIOException e) {
            // The next read begins there, and throws it.
        }
        return head;
    }

    private static Found joined(Found head, Found tail) {
        List<MappedSlice> slices = new ArrayList<>(head.slices());
        slices.addAll(tail.slices());
        return new Found(
                slices,
                tail.nextOffset(),
                tail.minOffset(),
                tail.maxOffset(),
                head.messages() + tail.messages(),
                head.bytes() + tail.bytes());
    }
}
