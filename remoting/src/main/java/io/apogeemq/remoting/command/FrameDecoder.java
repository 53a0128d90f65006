package io.apogeemq.remoting.command;

import io.netty.buffer.ByteBuf;

/**
 * Decodes frames from a stream of bytes. Lengths are checked before anything is allocated.
 *
 * <pre>
 * frame, big-endian
 *  0  int32   bytes that follow this field: 4 + header + body
 *  4  int8    header encoding: 0 JSON, 1 ROCKETMQ
 *  5  uint24  bytes of the header
 *  8          header, then body
 * </pre>
 *
 * <p>Source: wire specification, "Frame layout".
 *
 * <p>Threads: confined to an io thread and shared by its connections. The returned command with its
 * fields and body is valid until the next call; see {@link RemotingCommand#detach}.
 *
 * <p>Errors: {@link CorruptFrameException}; the stream can't be decoded any further.
 */
public final class FrameDecoder {
    /** Maximum length of a frame, including its length field. */
    public static final int MAX_FRAME_BYTES = 16 * 1024 * 1024;

    /** Length of everything before the header. */
    public static final int PREFIX_BYTES = 8;

    private static final int KEPT_HEADER_BYTES = 64 * 1024;
    private static final int USUAL_HEADER_BYTES = 512;
    private static final int KEPT_STRINGS = 256; // an older one is dearer to fetch than to make

    private final int maxFrameBytes;
    private final HeaderReader json;
    private final HeaderReader binary = new BinaryHeaderReader();
    private final HeaderFields fields = new HeaderFields(new Utf8Strings(KEPT_STRINGS));
    private byte[] headerBytes = new byte[USUAL_HEADER_BYTES];

    /**
     * Creates a decoder for the connections of one io thread.
     *
     * @param maxFrameBytes maximum length of a frame, including its length field
     */
    public FrameDecoder(int maxFrameBytes, HeaderLayouts layouts) {
        this.maxFrameBytes = maxFrameBytes;
        this.json = new JsonHeaderReader(layouts);
    }

    /**
     * Decodes the next frame and advances the reader index.
     *
     * @return the frame, or null if it is incomplete
     * @see #missingBytes
     */
    public RemotingCommand decode(ByteBuf in) {
        if (missingBytes(in) > 0) {
            return null;
        }
        int start = in.readerIndex();
        int following = in.getInt(start);
        SerializeType encoding = SerializeType.of(in.getByte(start + 4));
        int headerLength = in.getUnsignedMedium(start + 5);
        in.getBytes(start + PREFIX_BYTES, headerBytesFor(headerLength), 0, headerLength);
        HeaderReader reader = encoding == SerializeType.JSON ? json : binary;
        reader.read(headerBytes, headerLength, fields);
        int bodyLength = following - 4 - headerLength;
        ByteBuf body = in.slice(start + PREFIX_BYTES + headerLength, bodyLength);
        in.readerIndex(start + 4 + following);
        return RemotingCommand.received(
                reader.code,
                reader.flag,
                reader.version,
                reader.language,
                reader.opaque,
                reader.remark,
                fields,
                body,
                encoding);
    }

    /**
     * Number of missing bytes of the next frame, or of its prefix if that is incomplete; 0 or less
     * if the frame is complete.
     */
    public int missingBytes(ByteBuf in) {
        int readable = in.readableBytes();
        if (readable < PREFIX_BYTES) {
            return PREFIX_BYTES - readable;
        }
        int following = in.getInt(in.readerIndex());
        int headerLength = in.getUnsignedMedium(in.readerIndex() + 5);
        if (following < 4 || following > maxFrameBytes - 4) {
            throw new CorruptFrameException(
                    "frame length " + following + " is outside 4.." + (maxFrameBytes - 4));
        }
        if (headerLength > following - 4) {
            throw new CorruptFrameException(
                    "header length "
                            + headerLength
                            + " exceeds the frame's "
                            + (following - 4)
                            + " bytes");
        }
        return following + 4 - readable;
    }

    private byte[] headerBytesFor(int headerLength) {
        if (headerLength > headerBytes.length) {
            headerBytes = new byte[headerLength];
        } else if (headerBytes.length > KEPT_HEADER_BYTES && headerLength <= USUAL_HEADER_BYTES) {
            headerBytes = new byte[USUAL_HEADER_BYTES];
        }
        return headerBytes;
    }
}
