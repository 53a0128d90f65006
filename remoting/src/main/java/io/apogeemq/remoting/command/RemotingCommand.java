package io.apogeemq.remoting.command;

import io.apogeemq.remoting.code.Reason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Objects;

/**
 * A request or response, received or to be sent.
 *
 * <p>Memory: an outgoing command owns its body until it is sent. A received command is valid until
 * the processor (or reply handler) returns; to keep it, call {@link #detach} and later {@link
 * #release}.
 *
 * <p>Threads: confined to one thread at a time.
 */
public final class RemotingCommand {
    /** The protocol version of release 5.4.0. */
    public static final int VERSION = 493;

    private static final int RESPONSE_BIT = 1;
    private static final int ONEWAY_BIT = 2;

    private final int code;
    private final int flag;
    private final int version;
    private final LanguageCode language;
    private final String remark; // null: none
    private final CommandHeader header; // null: the frame has no header object
    private final ByteBuf body;
    private SerializeType encoding;
    private int opaque;

    RemotingCommand(
            int code,
            int flag,
            int version,
            LanguageCode language,
            int opaque,
            String remark,
            CommandHeader header,
            ByteBuf body,
            SerializeType encoding) {
        this.code = code;
        this.flag = flag;
        this.version = version;
        this.language = language;
        this.opaque = opaque;
        this.remark = remark;
        this.header = header;
        this.body = Objects.requireNonNull(body, "body");
        this.encoding = encoding;
    }

    /** A request that has only its code. */
    public static RemotingCommand request(int code) {
        return request(code, CommandHeader.EMPTY);
    }

    /** A request that has only a body. */
    public static RemotingCommand request(int code, byte[] body) {
        return request(code, CommandHeader.EMPTY, body);
    }

    /** A request without a body. */
    public static RemotingCommand request(int code, CommandHeader header) {
        return request(code, header, Unpooled.EMPTY_BUFFER);
    }

    /** A request with a body, which it takes over. */
    public static RemotingCommand request(int code, CommandHeader header, ByteBuf body) {
        return outgoing(code, 0, null, Objects.requireNonNull(header, "header"), body);
    }

    /** A request with a body. */
    public static RemotingCommand request(int code, CommandHeader header, byte[] body) {
        return request(code, header, Unpooled.wrappedBuffer(body));
    }

    /** A request whose body is the start of an array. */
    public static RemotingCommand request(
            int code, CommandHeader header, byte[] body, int bodyBytes) {
        return request(code, header, Unpooled.wrappedBuffer(body, 0, bodyBytes));
    }

    /** A response without header and body. */
    public static RemotingCommand response(int code, String remark) {
        return outgoing(code, RESPONSE_BIT, remark, null, Unpooled.EMPTY_BUFFER);
    }

    /** A response without a body; {@code remark} may be null. */
    public static RemotingCommand response(int code, String remark, CommandHeader header) {
        return outgoing(code, RESPONSE_BIT, remark, header, Unpooled.EMPTY_BUFFER);
    }

    /** A response with a body, which it takes over; {@code remark} may be null. */
    public static RemotingCommand response(
            int code, String remark, CommandHeader header, ByteBuf body) {
        return outgoing(code, RESPONSE_BIT, remark, header, body);
    }

    /** A response with a body; {@code remark} may be null. */
    public static RemotingCommand response(
            int code, String remark, CommandHeader header, byte[] body) {
        return response(code, remark, header, Unpooled.wrappedBuffer(body));
    }

    private static RemotingCommand outgoing(
            int code, int flag, String remark, CommandHeader header, ByteBuf body) {
        if (header != null) {
            header.requireValues();
        }
        return new RemotingCommand(
                code,
                flag,
                VERSION,
                LanguageCode.JAVA,
                0,
                remark,
                header,
                body,
                SerializeType.JSON);
    }

    static RemotingCommand received(
            int code,
            int flag,
            int version,
            LanguageCode language,
            int opaque,
            String remark,
            HeaderFields fields,
            ByteBuf body,
            SerializeType encoding) {
        return new RemotingCommand(
                code, flag, version, language, opaque, remark, fields, body, encoding);
    }

    /** Makes this a one-way request. */
    public RemotingCommand oneway() {
        return new RemotingCommand(
                code, flag | ONEWAY_BIT, version, language, opaque, remark, header, body, encoding);
    }

    /** A copy with another body, which it takes over. */
    public RemotingCommand withBody(ByteBuf otherBody) {
        return new RemotingCommand(
                code, flag, version, language, opaque, remark, header, otherBody, encoding);
    }

    /** A copy whose header has further fields. It takes the body over. */
    public RemotingCommand withMoreFields(CommandHeader more) {
        CommandHeader own = header == null ? CommandHeader.EMPTY : header;
        CommandHeader both =
                out -> {
                    own.write(out);
                    more.write(out);
                };
        return new RemotingCommand(
                code, flag, version, language, opaque, remark, both, body, encoding);
    }

    /** The request or response code. */
    public int code() {
        return code;
    }

    /** The id that matches a response to its request. */
    public int opaque() {
        return opaque;
    }

    /** Sets the id of a request; called by the connection that sends it. */
    public void assignOpaque(int value) {
        opaque = value;
    }

    /** Matches a response to its request, whose header encoding it uses. */
    public void answer(int requestOpaque, SerializeType requestEncoding) {
        opaque = requestOpaque;
        encoding = requestEncoding;
    }

    /** The flags: 1 response, 2 one-way. */
    public int flag() {
        return flag;
    }

    /** Protocol version of the sender. */
    public int version() {
        return version;
    }

    /** Whether the sender may be our client or tool, of any release. Of RocketMQ's, only 5.4.0 has this version too. */
    public boolean mayBeOurs() {
        return version == VERSION;
    }

    /** Language of the sender. */
    public LanguageCode language() {
        return language;
    }

    /** Header encoding of this frame. */
    public SerializeType encoding() {
        return encoding;
    }

    /** True for an answer, false for a request. */
    public boolean isResponse() {
        return (flag & RESPONSE_BIT) != 0;
    }

    /** True for a request that must never be answered. */
    public boolean isOneway() {
        return (flag & ONEWAY_BIT) != 0;
    }

    /** A text that explains errors; empty if there is none. */
    public String remark() {
        return remark == null ? "" : remark;
    }

    /** Whether the frame has a remark, possibly empty. */
    /** Whether this received answer is such a refusal. Its text decides if it has no field for that. */
    public boolean hasReason(Reason reason) {
        if (code != reason.code()) {
            return false;
        }
        String named =
                header instanceof HeaderFields fields ? fields.stringOrNull(Reason.FIELD) : null;
        return named == null ? reason.begins(remark()) : named.equals(reason.name());
    }

    boolean hasRemark() {
        return remark != null;
    }

    /** The header, or null if there is no header object. */
    CommandHeader header() {
        return header;
    }

    /** The fields of a received command; empty if the frame has none. */
    public HeaderFields fields() {
        if (header instanceof HeaderFields fields) {
            return fields;
        }
        throw new IllegalStateException("only a received command has fields to read");
    }

    /** The body, possibly empty. Valid as long as this command. */
    public ByteBuf body() {
        return body;
    }

    /** A copy of the body. */
    public byte[] bodyBytes() {
        return ByteBufUtil.getBytes(body);
    }

    /** Returns a copy that stays valid after the processor returns. Must be {@link #release}d. */
    public RemotingCommand detach() {
        return new RemotingCommand(
                code,
                flag,
                version,
                language,
                opaque,
                remark,
                fields().copy(),
                body.retain(),
                encoding);
    }

    /**
     * Returns a copy of a received command whose header and body are in one direct buffer. It can only
     * be {@link #unpack}ed, once, or {@link #release}d.
     */
    public RemotingCommand pack() {
        int bodyBytes = body.readableBytes();
        ByteBuf packed = body.alloc().directBuffer(fields().packedBytes() + bodyBytes);
        fields().pack(packed);
        packed.writeBytes(body, body.readerIndex(), bodyBytes);
        return new RemotingCommand(
                code, flag, version, language, opaque, remark, null, packed, encoding);
    }

    /** The command that was {@link #pack}ed. It takes the buffer over, and must be {@link #release}d. */
    public RemotingCommand unpack(Unpacker unpacker) {
        HeaderFields fields = unpacker.read(body);
        return new RemotingCommand(
                code, flag, version, language, opaque, remark, fields, body.slice(), encoding);
    }

    /** Size of header and body of a received command, which is the memory of a detached one. */
    public int receivedBytes() {
        return fields().headerBytes() + body.readableBytes();
    }

    /** Releases the body of a detached or unsent command. */
    public void release() {
        body.release();
    }

    @Override
    public String toString() {
        return (isResponse() ? "response " : isOneway() ? "one-way request " : "request ")
                + code
                + " opaque "
                + opaque
                + (remark == null ? "" : " remark '" + remark + "'")
                + " body "
                + body.readableBytes()
                + " bytes";
    }
}
