package io.apogeemq.common.message;

import io.apogeemq.common.error.ErrorCategory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * A batch that is stored as one record, in a topic with {@code queue.type=BatchCQ}.
 *
 * <pre>
 * sysFlag       has {@link #FLAGS}; its compression is that of the whole body
 * queue offset  that of the first message; the others follow
 * INNER_NUM     property: the number of messages
 * body          as {@link BatchEncoder} builds it, possibly through {@link Compression}
 * </pre>
 *
 * Source: store spec, "Batches".
 *
 * <p>Threads: safe for any thread. Errors: {@link RecordFormatException} (caller).
 */
public final class PackedBatch {
    /** The bits in the sysFlag of a packed record. */
    public static final int FLAGS = SysFlag.INNER_BATCH | SysFlag.NEED_UNWRAP;

    /** Apache's queue entries hold the count in 16 signed bits. */
    public static final int MAX_MESSAGES = Short.MAX_VALUE;

    /** The size up to which a compressed batch is unpacked. */
    public static final int MAX_PLAIN_BYTES = 32 * 1024 * 1024;

    private static final List<String> INHERITED =
            List.of(PropertyKeys.REGION, PropertyKeys.TRACE_ON, PropertyKeys.CLUSTER);

    private PackedBatch() {}

    /**
     * The most that a broker unpacks from a compressed batch of this size, so that tiny requests
     * can't keep it busy. A batch that shrinks more is sent uncompressed.
     */
    public static int maxPlainBytes(int compressedBytes) {
        return (int) Math.min(MAX_PLAIN_BYTES, 64 * 1024 + 256L * compressedBytes);
    }

    /**
     * Checks that a body is well formed and has the number of messages that its sender claims.
     *
     * @param maxPlainBytes limit of the decompressed size
     */
    public static void check(int sysFlag, ByteBuffer body, int claimed, int maxPlainBytes) {
        requireCount(claimed, count(plain(sysFlag, body, maxPlainBytes)));
    }

    /** The body itself, or its decompressed form. The buffer's position is not changed. */
    public static ByteBuffer plain(int sysFlag, ByteBuffer body, int maxPlainBytes) {
        if (!SysFlag.isCompressed(sysFlag)) {
            return body;
        }
        return Compression.decompress(
                SysFlag.compressionType(sysFlag), bytesOf(body), maxPlainBytes);
    }

    /** Shows the {@link #plain} body to a reader, which must not keep it: its array is used again. */
    public static <T> T readPlain(
            int sysFlag, ByteBuffer body, int maxPlainBytes, Function<ByteBuffer, T> reader) {
        if (!SysFlag.isCompressed(sysFlag)) {
            return reader.apply(body);
        }
        return Compression.readPlain(
                SysFlag.compressionType(sysFlag), bytesOf(body), maxPlainBytes, reader);
    }

    private static byte[] bytesOf(ByteBuffer body) {
        if (body.hasArray() && body.array().length == body.remaining()) {
            return body.array();
        }
        byte[] copy = new byte[body.remaining()];
        body.get(body.position(), copy);
        return copy;
    }

    /** Checks an uncompressed body, and counts its messages. Hot path: allocates nothing. */
    public static int count(ByteBuffer plain) {
        int count = 0;
        for (int at = plain.position(); at < plain.limit(); at += BatchDecoder.sizeAt(plain, at)) {
            count++;
        }
        return requirePossible(count);
    }

    /** Returns a number of messages if one record can hold that many. */
    public static int requirePossible(int count) {
        if (count > MAX_MESSAGES) {
            throw refused("has more than " + MAX_MESSAGES + " messages; split it");
        }
        if (count == 0) {
            throw refused("has no messages");
        }
        return count;
    }

    /** How many offsets a record claims: its INNER_NUM, or 1 if that is no possible count. */
    public static int messages(MessageExt record) {
        if (!record.isPacked()) {
            return 1;
        }
        try {
            int claimed = Integer.parseInt(record.properties().getOr(PropertyKeys.INNER_NUM, "1"));
            return claimed < 1 || claimed > MAX_MESSAGES ? 1 : claimed;
        } catch (NumberFormatException e) {
            return 1;
        }
    }

    /**
     * The messages of a record, which is the record itself unless it is packed.
     *
     * <p>Each has its own flag, body and properties. They share the record's times and hosts, and
     * the properties that the broker added. Message i has the record's offsets plus i, also the
     * physical one, so that offset ids are unique. If the record's checksum is wrong, none has an intact body.
     */
    public static List<MessageExt> unpack(MessageExt record) {
        if (!record.isPacked()) {
            return List.of(record);
        }
        return readPlain(
                record.sysFlag(),
                ByteBuffer.wrap(record.body()),
                MAX_PLAIN_BYTES,
                plain -> unpack(record, plain, record.hasIntactBody()));
    }

    /** The same with a body that is given apart from the record. */
    static List<MessageExt> unpack(MessageExt record, ByteBuffer plain, boolean isIntact) {
        int count = messages(record);
        int sysFlag = SysFlag.withoutCompression(record.sysFlag()) & ~FLAGS;
        byte[] inherited = inherited(record.properties());
        List<MessageExt> messages = new ArrayList<>(count);
        BatchDecoder batch = new BatchDecoder(plain);
        while (messages.size() < count && batch.next()) {
            byte[] body = batch.body();
            messages.add(
                    new MessageExt(
                            record.topic(),
                            record.queueId(),
                            record.queueOffset() + messages.size(),
                            record.physicalOffset() + messages.size(),
                            batch.flag(),
                            sysFlag,
                            record.bornTimestamp(),
                            record.bornHost(),
                            record.storeTimestamp(),
                            record.storeHost(),
                            record.reconsumeTimes(),
                            record.preparedTransactionOffset(),
                            isIntact ? MessageExt.CRC_OF_BODY : MessageExt.crcOf(body) ^ 1,
                            body,
                            batch.properties(inherited, record.properties().queueOrNull()),
                            BatchEncoder.FIXED_BYTES + body.length + batch.propertiesLength()));
        }
        if (messages.size() < count || batch.next()) {
            requireCount(count, count(plain));
        }
        return messages;
    }

    private static byte[] inherited(MessageProperties ofRecord) {
        MessageProperties.Builder kept = MessageProperties.builder();
        for (String name : INHERITED) {
            ofRecord.get(name).ifPresent(value -> kept.put(name, value));
        }
        return kept.build().encodeToBytes();
    }

    private static void requireCount(int claimed, int count) {
        if (claimed != count) {
            throw refused("claims " + claimed + " messages, but has " + count);
        }
    }

    private static RecordFormatException refused(String problem) {
        return new RecordFormatException(ErrorCategory.CALLER, "packed batch " + problem);
    }
}
