package io.apogeemq.grpc.call;

import apache.rocketmq.v2.Code;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.apogeemq.grpc.status.Refusal;
import java.io.IOException;

/**
 * Parses the requests of one RPC. Bodies share the memory of the bytes that were read.
 *
 * <p>A few bytes can become an object of a hundred, so everything except bodies has a much lower limit
 * than the request, which is checked before anything is built.
 */
public final class RequestReader<Q> {
    /** For everything but bodies. */
    public static final int MAX_STRUCTURE_BYTES = 1024 * 1024;

    private static final int NONE = 0;

    private final Parser<Q> parser;
    private final int outerField;
    private final int bulkField;

    private RequestReader(Parser<Q> parser, int outerField, int bulkField) {
        this.parser = parser;
        this.outerField = outerField;
        this.bulkField = bulkField;
    }

    public static <Q> RequestReader<Q> of(Parser<Q> parser) {
        return new RequestReader<>(parser, NONE, NONE);
    }

    /** For a request whose field {@code outerField} holds messages with a large field {@code bulkField}. */
    public static <Q> RequestReader<Q> withBulk(Parser<Q> parser, int outerField, int bulkField) {
        return new RequestReader<>(parser, outerField, bulkField);
    }

    /** @throws Refusal if it is too large or not such a request */
    Q read(byte[] bytes) {
        try {
            if (bytes.length > MAX_STRUCTURE_BYTES
                    && bytes.length - bulkBytes(bytes) > MAX_STRUCTURE_BYTES) {
                throw new Refusal(
                        Code.PAYLOAD_TOO_LARGE,
                        "the request has more than 1 MiB besides the bodies of messages: split it");
            }
            CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
            in.enableAliasing(true);
            return parser.parseFrom(in);
        } catch (IOException e) {
            throw new Refusal(
                    Code.BAD_REQUEST,
                    "the request is not what the protocol defines: " + e.getMessage());
        }
    }

    private long bulkBytes(byte[] bytes) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(bytes);
        long bulk = 0;
        while (skipTo(in, outerField)) {
            int outerLimit = in.pushLimit(in.readRawVarint32());
            while (skipTo(in, bulkField)) {
                int length = in.readRawVarint32();
                in.skipRawBytes(length);
                bulk += length;
            }
            in.popLimit(outerLimit);
        }
        return bulk;
    }

    /** False at the end. Afterwards the length of the field comes next. */
    private static boolean skipTo(CodedInputStream in, int field) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == (field << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
                return true;
            }
            in.skipField(tag);
        }
        return false;
    }
}
