package io.apogeemq.grpc.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import com.github.luben.zstd.ZstdOutputStream;
import com.google.protobuf.ByteString;
import io.apogeemq.grpc.status.Refusal;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Set;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BodiesTest {
    private static final ByteString PLAIN =
            ByteString.copyFromUtf8("a body that repeats itself, ".repeat(40));

    enum Format {
        GZIP,
        ZLIB,
        LZ4,
        ZSTD
    }

    @ParameterizedTest
    @EnumSource(Format.class)
    void unpacksUpToTheLimit(Format format) throws IOException {
        ByteString packed = packed(format);

        assertEquals(PLAIN, Bodies.unpack(packed, PLAIN.size()));
        assertEquals(
                Code.MESSAGE_BODY_TOO_LARGE,
                assertThrows(Refusal.class, () -> Bodies.unpack(packed, PLAIN.size() - 1)).code());
    }

    @Property(tries = 1000, seed = "23")
    void damageIsRefusedOrStaysWithinTheLimit(
            @ForAll Format format,
            @ForAll @IntRange(max = 99) int place,
            @ForAll byte value,
            @ForAll boolean isCut)
            throws IOException {
        byte[] bytes = packed(format).toByteArray();
        int at = place % bytes.length;
        bytes[at] = value;

        try {
            assertTrue(
                    Bodies.unpack(ByteString.copyFrom(bytes, 0, isCut ? at : bytes.length), 2000)
                                    .size()
                            <= 2000);
        } catch (Refusal e) {
            assertTrue(
                    Set.of(Code.MESSAGE_CORRUPTED, Code.MESSAGE_BODY_TOO_LARGE).contains(e.code()));
        }
    }

    private static ByteString packed(Format format) throws IOException {
        ByteString.Output packed = ByteString.newOutput();
        try (OutputStream out =
                switch (format) {
                    case GZIP -> new GZIPOutputStream(packed);
                    case ZLIB -> new DeflaterOutputStream(packed);
                    case LZ4 ->
                            new LZ4FrameOutputStream(
                                    packed, LZ4FrameOutputStream.BLOCKSIZE.SIZE_64KB);
                    case ZSTD -> new ZstdOutputStream(packed);
                }) {
            PLAIN.writeTo(out);
        }
        return packed.toByteString();
    }
}
