package io.apogeemq.broker.send;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.send.dedup.FirstCopy;
import io.apogeemq.broker.send.dedup.SortedBatch;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.DedupFields;
import io.apogeemq.remoting.protocol.send.DedupFields.Place;
import io.apogeemq.remoting.protocol.send.RecallHandle;
import io.apogeemq.remoting.protocol.send.SendMessageResponseHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.BatchOutcome;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * The last step of a send: answers with the positions of its messages, when each of them is as safe
 * as configured. A repeat gets the position of its first copy.
 *
 * <p>Threads: safe for any thread.
 */
final class Receipts {
    private final AckPolicy acks;
    private final String brokerName;
    private final String regionId;
    private final boolean traceOn;
    private final OffsetIds ids;

    Receipts(AckPolicy acks, BrokerIdentity identity, SendConfig config) {
        this.acks = acks;
        this.brokerName = identity.brokerName();
        this.regionId = config.regionId();
        this.traceOn = config.traceOn();
        this.ids = new OffsetIds(identity.inetAddress().getAddress(), identity.advertisedPort());
    }

    void acknowledge(Send send) {
        if (send.firstCopy != null) {
            ofRepeat(send, send.firstCopy);
        } else if (send.sorted != null) {
            ofSortedBatch(send);
        } else if (send.batch != null) {
            BatchOutcome.Appended stored = send.appended;
            ofBatch(send, stored.physicalOffsets(), stored.firstQueueOffset(), stored.endOffset());
        } else {
            ofNewMessage(send, send.receipt);
        }
    }

    private void ofNewMessage(Send send, AppendReceipt stored) {
        String uniqueKey = send.properties.uniqueKey();
        answer(
                send,
                stored.endOffset(),
                new StoredHeader(
                        ids.of(stored.physicalOffset()),
                        send.queueId,
                        stored.queueOffset(),
                        uniqueKey,
                        regionId,
                        traceOn,
                        recallHandle(send, send.dueMillis, uniqueKey),
                        allNew(send)));
    }

    /** Of messages that follow each other in their queue. */
    void ofBatch(Send send, long[] physicalOffsets, long firstQueueOffset, long endOffset) {
        answer(
                send,
                endOffset,
                new StoredHeader(
                        ids.of(physicalOffsets),
                        send.queueId,
                        firstQueueOffset,
                        send.properties.sentUniqueKey(),
                        regionId,
                        traceOn,
                        "",
                        allNew(send)));
    }

    private static DedupFields allNew(Send send) {
        return send.deduplicates ? DedupFields.ALL_NEW : DedupFields.OFF;
    }

    private void ofRepeat(Send send, FirstCopy first) {
        String key = first.uniqueKey();
        String otherId = key.equals(send.properties.uniqueKey()) ? "" : key;
        List<Place> places = List.of(new Place(first.queueId(), first.queueOffset(), otherId));
        String handle = recallHandle(send, first.dueMillis(), key);
        answer(send, first.endOffset(), scattered(first.offsetId(), places, key, handle));
    }

    private void ofSortedBatch(Send send) {
        StringJoiner offsetIds = new StringJoiner(",");
        List<Place> places = new ArrayList<>();
        long endOffset = 0;
        for (SortedBatch.Part part : send.sorted.parts()) {
            if (part.first().isPresent()) {
                FirstCopy first = part.first().get();
                offsetIds.add(first.offsetId());
                places.add(new Place(first.queueId(), first.queueOffset(), part.otherId()));
                endOffset = Math.max(endOffset, first.endOffset());
            } else {
                BatchOutcome.Appended fresh = send.appended;
                byte[] offsetId = ids.of(fresh.physicalOffsets()[part.newIndex()]);
                offsetIds.add(new String(offsetId, StandardCharsets.US_ASCII));
                long queueOffset = fresh.firstQueueOffset() + part.newIndex();
                places.add(new Place(send.queueId, queueOffset, part.otherId()));
                endOffset = Math.max(endOffset, fresh.endOffset());
            }
        }
        String key = send.properties.sentUniqueKey();
        answer(send, endOffset, scattered(offsetIds.toString(), places, key, ""));
    }

    /** The positions of messages that need not follow each other; the usual fields name the first. */
    private StoredHeader scattered(
            String offsetIds, List<Place> places, String uniqueKey, String recallHandle) {
        return new StoredHeader(
                offsetIds.getBytes(StandardCharsets.US_ASCII),
                places.get(0).queueId(),
                places.get(0).queueOffset(),
                uniqueKey,
                regionId,
                traceOn,
                recallHandle,
                new DedupFields(true, places));
    }

    private String recallHandle(Send send, long dueMillis, String uniqueKey) {
        return dueMillis == Send.NOW
                ? ""
                : RecallHandle.ofTimer(send.header.topic(), brokerName, dueMillis, uniqueKey)
                        .text();
    }

    private void answer(Send send, long endOffset, StoredHeader header) {
        acks.acknowledge(
                endOffset,
                send.properties.waits(),
                send.hints.patienceMillis(),
                send.reply,
                header.of(send.topic.layout()));
    }

    /** Nothing was stored. */
    void refuse(Reply reply, RequestRefused reason) {
        reply.send(
                RemotingCommand.response(
                        reason.responseCode(),
                        reason.getMessage(),
                        SendMessageResponseHeader.refused(regionId, traceOn)));
    }
}
