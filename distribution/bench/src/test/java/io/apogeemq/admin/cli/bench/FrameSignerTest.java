package io.apogeemq.admin.cli.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.access.RequestSignature;
import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.command.HeaderLayouts;
import io.apogeemq.remoting.command.RemotingCommand;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class FrameSignerTest {
    @Test
    void signedTemplatesAndPatchedFramesVerify() {
        FrameSigner signer = new FrameSigner(new Credentials("a \"user\"", "secret"));
        ByteBuffer out = ByteBuffer.allocateDirect(4096);

        signer.sign(RawFrames.send("T", 0, new byte[8])).put(out, RawFrames.opaque(5));
        int start = out.position();
        RawFrames.pull("T", "G", 0, 32, 0).put(out, RawFrames.opaque(6), 4711);
        signer.signLast(out, start);

        ByteBuf frames = Unpooled.wrappedBuffer(out.flip());
        FrameDecoder decoder = new FrameDecoder(FrameDecoder.MAX_FRAME_BYTES, new HeaderLayouts());
        RemotingCommand send = decoder.decode(frames);
        assertEquals(RawFrames.opaque(5), send.opaque());
        assertTrue(RequestSignature.verify(send, "secret"));
        RemotingCommand pull = decoder.decode(frames);
        assertEquals(4711, pull.fields().requireLong("queueOffset"));
        assertTrue(RequestSignature.verify(pull, "secret"));
        assertFalse(frames.isReadable());
    }
}
