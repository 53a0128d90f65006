package io.apogeemq.common.message;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.topic.MessageQueue;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Decodes message records of the CommitLog and of pull, pop, view and query responses: both
 * versions, IPv4 and IPv6, back to back.
 *
 * <p>Bodies are not decompressed. The record checksum is removed from the properties. The body
 * checksum is left to the caller ({@link MessageExt#hasIntactBody}). Source: wire spec, "Message
 * wire record".
 *
 * <p>Hot path of consumers: neighbouring messages share the objects of equal topics and hosts,
 * properties are parsed when they are first read, and the buffer is not kept.
 *
 * <p>Errors: {@link RecordFormatException} naming the field. Every length is checked before
 * anything is allocated.
 */
public final class RecordDecoder {
    private static final VarHandle SHORT =
            MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    /** Holds many small records, and stays in the processor's first cache. */
    private static final int WINDOW_BYTES = 4096;

    private static final byte[] NO_BYTES = {};

    private final ByteBuffer in;
    private final MessageQueue queue; // null: unknown

    /** The body of the last record that was read apart. One array serves all, and stays in the cache. */
    private ByteBuffer batch = ByteBuffer.wrap(NO_BYTES);

    /** A copy of a part of the buffer. Fields are read much faster from an array. */
    private byte[] window = {};

    private int windowStart; // position in the buffer
    private int windowEnd;

    // of the previous record, which are usually those of the next one
    private String topic = "";
    private byte[] topicBytes = {};
    private final HostField bornHost = new HostField("born host");
    private final HostField storeHost = new HostField("store host");

    private RecordDecoder(ByteBuffer in, MessageQueue queue) {
        this.queue = queue;
        this.in = in;
    }

    /** Decodes all records from the buffer's position to its limit. */
    public static List<MessageExt> decodeAll(ByteBuffer in) {
        return new RecordDecoder(in, null).all(false);
    }

    /**
     * Decodes the answer to a pull, so that each message knows its {@link MessageExt#queue}.
     *
     * @param unpacks whether a packed batch that is intact and not compressed comes as its messages, which saves a copy
     */
    public static List<MessageExt> decodePulled(
            ByteBuffer in, MessageQueue queue, boolean unpacks) {
        return new RecordDecoder(in, queue).all(unpacks);
    }

    private List<MessageExt> all(boolean unpacks) {
        List<MessageExt> messages = new ArrayList<>();
        while (in.hasRemaining()) {
            int start = in.position();
            MessageExt record = next(unpacks);
            if (!unpacks || !isPlainBatch(record.sysFlag())) {
                messages.add(record);
            } else if (!unpackInto(messages, record)) {
                messages.add(new RecordDecoder(in.position(start), queue).next(false));
            }
        }
        return messages;
    }

    private static boolean isPlainBatch(int sysFlag) {
        return SysFlag.needsUnwrap(sysFlag) && !SysFlag.isCompressed(sysFlag);
    }

    private boolean unpackInto(List<MessageExt> messages, MessageExt record) {
        try {
            return MessageExt.crcOf(batch.array(), batch.limit()) == record.bodyCrc()
                    && messages.addAll(PackedBatch.unpack(record, batch, true));
        } catch (RecordFormatException e) {
            return false; // the caller gets the record, and reports it
        }
    }

    public static List<MessageExt> decodeAll(byte[] in) {
        return decodeAll(ByteBuffer.wrap(in));
    }

    /** Decodes one record and advances the buffer; on error the position is unchanged. */
    public static MessageExt decode(ByteBuffer in) {
        return new RecordDecoder(in, null).next(false);
    }

    /** @param batchApart the body of a plain batch goes to {@link #batch}, and the record has none */
    private MessageExt next(boolean batchApart) {
        int start = in.position();
        int available = in.remaining();
        if (available < RecordLayout.MIN_RECORD_BYTES) {
            throw damaged("record", available + " bytes left, fewer than any record");
        }
        int recordBytes = intAt(show(start, Integer.BYTES));
        if (recordBytes < RecordLayout.MIN_RECORD_BYTES || recordBytes > available) {
            throw damaged("total size", "'" + recordBytes + "' of " + available + " bytes left");
        }

        MessageExt message = read(start, recordBytes, batchApart);
        in.position(start + recordBytes);
        return message;
    }

    private MessageExt read(int start, int recordBytes, boolean batchApart) {
        int at = show(start, Math.min(recordBytes, WINDOW_BYTES));
        int magic = intAt(at + RecordLayout.MAGIC);
        if (!RecordLayout.isMessage(magic)) {
            throw damaged("magic", "'" + Integer.toHexString(magic) + "' is no message record");
        }
        int sysFlag = intAt(at + RecordLayout.SYS_FLAG);
        int bornBytes = RecordLayout.bornHostBytes(sysFlag);
        int storeBytes = RecordLayout.storeHostBytes(sysFlag);
        int headerBytes =
                fitting(RecordLayout.headerBytes(bornBytes, storeBytes), recordBytes, "hosts");
        InetSocketAddress born = host(bornHost, at + RecordLayout.BORN_HOST, bornBytes);
        InetSocketAddress store =
                host(storeHost, at + RecordLayout.storeHost(bornBytes), storeBytes);
        int bodyLength =
                fitting(
                        intAt(at + RecordLayout.bodyLength(bornBytes, storeBytes)),
                        recordBytes - headerBytes,
                        "body");
        byte[] body = NO_BYTES;
        if (batchApart && isPlainBatch(sysFlag)) {
            batch = batch.capacity() < bodyLength ? ByteBuffer.allocate(bodyLength) : batch;
            in.get(start + headerBytes, batch.limit(bodyLength).array(), 0, bodyLength);
        } else {
            body = copy(start + headerBytes, bodyLength);
        }
        int textsAt = headerBytes + bodyLength;
        MessageProperties properties =
                recordBytes <= WINDOW_BYTES
                        ? readTexts(magic, window, at + textsAt, at + recordBytes)
                        : readTexts(
                                magic,
                                copy(start + textsAt, recordBytes - textsAt),
                                0,
                                recordBytes - textsAt);
        return new MessageExt(
                topic,
                intAt(at + RecordLayout.QUEUE_ID),
                longAt(at + RecordLayout.QUEUE_OFFSET),
                longAt(at + RecordLayout.PHYSICAL_OFFSET),
                intAt(at + RecordLayout.FLAG),
                sysFlag,
                longAt(at + RecordLayout.BORN_TIMESTAMP),
                born,
                longAt(at + RecordLayout.storeTimestamp(bornBytes)),
                store,
                intAt(at + RecordLayout.reconsumeTimes(bornBytes, storeBytes)),
                longAt(at + RecordLayout.preparedTransactionOffset(bornBytes, storeBytes)),
                intAt(at + RecordLayout.BODY_CRC),
                body,
                properties,
                recordBytes);
    }

    /** Reads what follows the body: sets {@link #topic}, and returns the properties. */
    private MessageProperties readTexts(int magic, byte[] bytes, int from, int end) {
        int topicAt =
                from + fitting(RecordLayout.topicLengthBytes(magic), end - from, "topic length");
        int topicLength =
                magic == RecordLayout.MAGIC_V1 ? bytes[from] : (short) SHORT.get(bytes, from);
        int topicEnd = topicAt + fitting(topicLength, end - topicAt, "topic");
        if (!Arrays.equals(bytes, topicAt, topicEnd, topicBytes, 0, topicBytes.length)) {
            topicBytes = Arrays.copyOfRange(bytes, topicAt, topicEnd);
            topic = new String(topicBytes, StandardCharsets.UTF_8);
        }
        int at = topicEnd + fitting(Short.BYTES, end - topicEnd, "properties length");
        int length = fitting((short) SHORT.get(bytes, topicEnd), end - at, "properties");
        return MessageProperties.parseLater(
                Arrays.copyOfRange(bytes, at, at + RecordLayout.ownProperties(bytes, at, length)),
                queue);
    }

    private InetSocketAddress host(HostField field, int position, int hostBytes) {
        if (hostBytes != RecordLayout.IPV4_HOST_BYTES) {
            return hostAt(position, hostBytes, field.name);
        }
        long encoded = longAt(position);
        if (field.host == null || field.encoded != encoded) {
            field.host = hostAt(position, hostBytes, field.name);
            field.encoded = encoded;
        }
        return field.host;
    }

    private InetSocketAddress hostAt(int position, int hostBytes, String field) {
        byte[] address = Arrays.copyOfRange(window, position, position + hostBytes - Integer.BYTES);
        int port = intAt(position + address.length);
        if (port < 0 || port > 0xFFFF) {
            throw damaged(field, "port '" + port + "'");
        }
        try {
            return new InetSocketAddress(InetAddress.getByAddress(address), port);
        } catch (UnknownHostException e) {
            throw new AssertionError("4 and 16 bytes are always an address", e);
        }
    }

    /** Moves the window forward if it lacks some of these bytes; returns their index in it. */
    private int show(int position, int length) {
        if (position + length > windowEnd) {
            int bytes = Math.min(WINDOW_BYTES, in.limit() - position);
            if (window.length < bytes) {
                window = new byte[bytes];
            }
            in.get(position, window, 0, bytes);
            windowStart = position;
            windowEnd = position + bytes;
        }
        return position - windowStart;
    }

    private byte[] copy(int position, int length) {
        if (position + length <= windowEnd) {
            return Arrays.copyOfRange(
                    window, position - windowStart, position - windowStart + length);
        }
        byte[] copy = new byte[length];
        in.get(position, copy);
        return copy;
    }

    private int intAt(int index) {
        return (int) INT.get(window, index);
    }

    private long longAt(int index) {
        return (long) LONG.get(window, index);
    }

    /** Returns the length of a field, if the record has room for it. */
    private static int fitting(int length, int left, String field) {
        if (length < 0 || length > left) {
            throw damaged(field, "length '" + length + "' of " + left + " bytes left");
        }
        return length;
    }

    private static RecordFormatException damaged(String field, String problem) {
        return new RecordFormatException(
                ErrorCategory.FAULT,
                "message record cannot be read, field " + field + ": " + problem);
    }

    /** An IPv4 host as it was last read. */
    private static final class HostField {
        private final String name;
        private long encoded;
        private InetSocketAddress host; // null: none yet

        HostField(String name) {
            this.name = name;
        }
    }
}
