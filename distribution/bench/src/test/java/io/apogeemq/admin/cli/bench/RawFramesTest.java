package io.apogeemq.admin.cli.bench;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RawFramesTest {
    @ParameterizedTest
    @ValueSource(longs = {0, (1L << 30) - 1, 1_147_483_648, (1L << 31) - 1, 1L << 31, 1L << 32})
    void framesStayValidInALongRun(long request) {
        ByteBuffer out = ByteBuffer.allocate(4096);
        int opaque = RawFrames.opaque(request);

        RawFrames.send("T", 0, new byte[8]).put(out, opaque);

        String frame = StandardCharsets.ISO_8859_1.decode(out.flip()).toString();
        assertTrue(frame.contains("\"opaque\":" + opaque + ","), frame);
    }
}
