package io.apogeemq.store.commitlog;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.store.append.BatchAppendRequest;
import io.apogeemq.store.append.BatchCheck;
import io.apogeemq.store.append.RefusalReason;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Encodes the records of a client batch before the append lock is taken. Under the lock it only
 * patches offsets and store time, completes the checksums, and copies all records with one put.
 *
 * <p>Measured: the extra copy costs less than the four puts per message that it saves inside the
 * lock.
 *
 * <p>Threads: one per appending thread.
 */
final class BatchWriter {

    private static final int SUB_HEADER_BYTES = 4 + 4 + 4 + 4 + 4;
    private static final int MAX_RETAINED_BYTES = 1 << 20; // larger arrays are not reused
    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private byte[] records = new byte[16 * 1024];
    private int[] starts = new int[64]; // of each record; starts[count] is the end
    private final boolean withCrc;
    private final AlignedCrc crc = new AlignedCrc();
    private RecordKeys[] keys = new RecordKeys[64]; // of each record; kept for the next batch
    private int[] restCrcs = new int[64]; // of each large record, behind its store time
    private int[] restFactors = new int[64];

    private int count;
    private int bytesLeft; // of the maximum size of a batch
    private int headerBytes; // of every record of the batch
    private int storeTimestampAt;
    private RefusalReason problem = RefusalReason.MALFORMED_BATCH;
    private String problemText = "";

    BatchWriter(boolean withCrc) {
        this.withCrc = withCrc;
    }

    /**
     * Encodes all records and runs the request's check on each message.
     *
     * @param maxBatchBytes limit for the records, without what the check adds to them
     * @param fileRoomBytes limit for the records as they are stored
     * @return false if the batch can't be stored; {@link #problem} says why
     */
    boolean compose(
            BatchAppendRequest request, byte[] topic, int maxBatchBytes, int fileRoomBytes) {
        ByteBuffer in = request.encoded();
        int at = in.position();
        int end = in.limit();
        if (records.length > MAX_RETAINED_BYTES) {
            records = new byte[16 * 1024];
            keys = new RecordKeys[starts.length];
        }
        count = 0;
        starts[0] = 0;
        bytesLeft = maxBatchBytes;
        storeTimestampAt = RecordLayout.storeTimestamp(request.bornHost().byteCount());
        while (at < end) {
            int size = end - at < SUB_HEADER_BYTES + 2 ? -1 : in.getInt(at);
            if (size < SUB_HEADER_BYTES + 2 || size > end - at) {
                return refuse(
                        RefusalReason.MALFORMED_BATCH,
                        "message " + count + " of the batch does not fit into it");
            }
            if (!composeOne(request, topic, at, size)) {
                return false;
            }
            if (bytesLeft < 0 || starts[count] > fileRoomBytes) {
                return refuse(
                        RefusalReason.MESSAGE_TOO_LARGE,
                        "the records of the batch need more than the allowed '"
                                + (bytesLeft < 0 ? maxBatchBytes : fileRoomBytes)
                                + "' bytes: send smaller batches");
            }
            at += size;
        }
        if (count == 0) {
            return refuse(RefusalReason.MALFORMED_BATCH, "the batch has no messages");
        }
        markPlaces(request.sysFlag());
        return true;
    }

    /**
     * Marks each record with its position in the batch, so that recovery can detect a torn batch;
     * then computes the checksums of large records.
     */
    private void markPlaces(int sysFlag) {
        boolean isMarked = count > 1 && (sysFlag & SysFlag.TRANSACTION_MASK) == 0;
        int placeAt = headerBytes - Integer.BYTES - Long.BYTES;
        for (int i = 0; i < count; i++) {
            int start = starts[i];
            int end = starts[i + 1];
            if (isMarked) {
                LONG.set(records, start + placeAt, BatchPlace.of(start, starts[count] - end));
            }
            if (withCrc && end - start > RecordWriter.SMALL_BYTES) {
                sumRest(i);
            }
        }
    }

    private boolean composeOne(BatchAppendRequest request, byte[] topic, int at, int size) {
        ByteBuffer in = request.encoded();
        int bodyLength = in.getInt(at + 16);
        if (bodyLength < 0 || bodyLength > size - SUB_HEADER_BYTES - 2) {
            return refuse(
                    RefusalReason.MALFORMED_BATCH,
                    "message " + count + " has body length '" + bodyLength + "', it does not fit");
        }
        int propertiesAt = at + SUB_HEADER_BYTES + bodyLength + 2;
        int propertiesLength = in.getShort(propertiesAt - 2);
        if (propertiesLength < 0 || propertiesAt + propertiesLength != at + size) {
            return refuse(
                    RefusalReason.MALFORMED_BATCH,
                    "message "
                            + count
                            + " has lengths that do not add up to its size '"
                            + size
                            + "'");
        }
        request.check().message(count, bodyLength);
        if (count + 1 == starts.length) {
            starts = Arrays.copyOf(starts, starts.length * 2);
            keys = Arrays.copyOf(keys, keys.length * 2);
            restCrcs = Arrays.copyOf(restCrcs, restCrcs.length * 2);
            restFactors = Arrays.copyOf(restFactors, restFactors.length * 2);
        }
        return encode(request, topic, at, bodyLength, propertiesLength);
    }

    private boolean encode(
            BatchAppendRequest request, byte[] topic, int at, int bodyLength, int sentLength) {
        ByteBuffer in = request.encoded();
        BatchCheck check = request.check();
        int start = starts[count];
        int properties =
                start
                        + RecordLayout.recordBytes(
                                request.bornHost().byteCount(),
                                request.storeHost().byteCount(),
                                bodyLength,
                                topic.length,
                                0);
        records =
                RecordWriter.atLeast(
                        records,
                        properties + sentLength + check.maxAddedBytes() + 1 + RecordCrc.BYTES);
        byte[] to = records;
        in.get(at + SUB_HEADER_BYTES + bodyLength + 2, to, properties, sentLength);
        keysOf(count).read(request.topic(), to, properties, sentLength, check);
        int propertiesEnd = check.rewrite(to, properties, properties + sentLength);
        int propertiesLength = propertiesEnd - properties;
        int endBytes = RecordWriter.addedBytes(withCrc, propertiesLength, to[propertiesEnd - 1]);
        if (propertiesLength + endBytes > RecordLayout.MAX_PROPERTIES_BYTES) {
            return refuse(
                    RefusalReason.PROPERTIES_TOO_LARGE,
                    "message "
                            + count
                            + " has properties of '"
                            + propertiesLength
                            + "' bytes, at most "
                            + (RecordLayout.MAX_PROPERTIES_BYTES - RecordLayout.RECORD_CRC_BYTES)
                            + " are allowed");
        }
        int end = propertiesEnd + endBytes;
        int flag = in.getInt(at + 12);
        if (count == 0) {
            headerBytes = writeHeader(request, flag);
        } else {
            System.arraycopy(to, 0, to, start, headerBytes); // flag and sizes follow
            INT.set(to, start + RecordLayout.FLAG, flag);
        }
        int body = start + headerBytes;
        in.get(at + SUB_HEADER_BYTES, to, body, bodyLength);
        RecordWriter.writeTopic(to, body + bodyLength, topic, propertiesLength + endBytes);
        RecordWriter.putEnd(to, propertiesEnd, endBytes);
        RecordWriter.putSizes(
                to,
                start,
                end - start,
                topic.length,
                crc.of(to, body, bodyLength) & Integer.MAX_VALUE,
                headerBytes,
                bodyLength);
        bytesLeft -= end - start - Math.max(0, propertiesLength - sentLength);
        starts[++count] = end;
        return true;
    }

    /** Writes the header of the first record; returns its length. */
    private int writeHeader(BatchAppendRequest request, int flag) {
        return RecordWriter.writeHeader(
                records,
                0,
                request.queueId(),
                flag,
                request.sysFlag(),
                request.bornTimestamp(),
                request.bornHost(),
                request.storeHost(),
                request.reconsumeTimes(),
                0);
    }

    private RecordKeys keysOf(int index) {
        if (keys[index] == null) {
            keys[index] = new RecordKeys();
        }
        return keys[index];
    }

    /** Computes the part of a large record's checksum that does not depend on its offset. */
    private void sumRest(int index) {
        int from = starts[index] + storeTimestampAt + Long.BYTES;
        int rest = starts[index + 1] - from - RecordCrc.BYTES;
        restCrcs[index] = crc.of(records, from, rest);
        restFactors[index] = CrcShift.behind(rest);
    }

    int count() {
        return count;
    }

    int totalBytes() {
        return starts[count];
    }

    /** Assigns queue offsets and copies all records into the buffer. Append lock held. */
    void copyTo(
            ByteBuffer map,
            int position,
            long firstQueueOffset,
            int queueOffsetStep,
            long physicalOffset,
            long storeTimestamp) {
        for (int i = 0; i < count; i++) {
            int start = starts[i];
            RecordWriter.patch(
                    records,
                    start,
                    firstQueueOffset + (long) i * queueOffsetStep,
                    physicalOffset + start,
                    storeTimestampAt,
                    storeTimestamp);
            if (withCrc) {
                complete(i);
            }
        }
        map.put(position, records, 0, starts[count]);
    }

    /** Adds all records to the recent appends; the first one is at {@code physicalOffset}. */
    void tell(
            RecentAppends recent,
            BatchAppendRequest request,
            long firstQueueOffset,
            long physicalOffset,
            long storeTimestamp) {
        for (int i = 0; i < count; i++) {
            recent.add(
                    request.topic(),
                    request.queueId(),
                    firstQueueOffset + i,
                    physicalOffset + starts[i],
                    starts[i + 1] - starts[i],
                    storeTimestamp,
                    keys[i]);
        }
    }

    private void complete(int index) {
        int start = starts[index];
        int end = starts[index + 1];
        if (end - start <= RecordWriter.SMALL_BYTES) {
            RecordWriter.complete(records, start, end - start, crc);
        } else {
            RecordWriter.completeLarge(
                    records,
                    start,
                    storeTimestampAt + Long.BYTES,
                    restFactors[index],
                    restCrcs[index],
                    end - RecordCrc.BYTES,
                    crc);
        }
    }

    /** Physical offset of each record, given that of the first. */
    long[] physicalOffsets(long physicalOffset) {
        long[] offsets = new long[count];
        for (int i = 0; i < count; i++) {
            offsets[i] = physicalOffset + starts[i];
        }
        return offsets;
    }

    RefusalReason problem() {
        return problem;
    }

    String problemText() {
        return problemText;
    }

    private boolean refuse(RefusalReason reason, String text) {
        problem = reason;
        problemText = text;
        return false;
    }
}
