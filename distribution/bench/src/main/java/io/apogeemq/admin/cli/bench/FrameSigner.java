package io.apogeemq.admin.cli.bench;

import io.apogeemq.admin.cli.bench.RawFrames.Template;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.access.RequestSignature;
import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.command.FrameEncoder;
import io.apogeemq.remoting.command.HeaderLayouts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;

/**
 * Signs frames that are encoded already. Without credentials it leaves them as they are.
 *
 * <p>Threads: confined to one thread at a time.
 */
final class FrameSigner {
    private final Credentials credentials;
    private final FrameDecoder decoder =
            new FrameDecoder(FrameDecoder.MAX_FRAME_BYTES, new HeaderLayouts());
    private final FrameEncoder encoder = new FrameEncoder();
    private final ByteBuf signed = Unpooled.buffer();

    FrameSigner(Credentials credentials) {
        this.credentials = credentials;
    }

    /** Signs once for all requests; that holds if only their opaque is patched. */
    Template sign(Template template) {
        return credentials.isPresent()
                ? Template.of(ByteBufUtil.getBytes(sign(Unpooled.wrappedBuffer(template.bytes()))))
                : template;
    }

    /** Signs the last frame in a buffer, which grows by {@link #growthBytes} at most. */
    void signLast(ByteBuffer out, int start) {
        if (credentials.isPresent()) {
            sign(Unpooled.wrappedBuffer(out.slice(start, out.position() - start)));
            out.position(start).put(signed.nioBuffer());
        }
    }

    /** Three names, the signature, and the values even if each character is escaped. */
    int growthBytes() {
        return 128 + 6 * (credentials.accessKey().length() + credentials.securityToken().length());
    }

    private ByteBuf sign(ByteBuf frame) {
        encoder.encode(RequestSignature.sign(decoder.decode(frame), credentials), signed.clear());
        return signed;
    }
}
