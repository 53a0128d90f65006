package io.apogeemq.admin.operations.backup;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.command.FrameEncoder;
import io.apogeemq.remoting.command.HeaderLayouts;
import io.apogeemq.remoting.command.RemotingCommand;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

class BackupSessionTest {
    /** RocketMQ 5.5.1 with access control refuses an unknown request in this way. */
    @Test
    void saysThatABrokerWhichRefusesUnknownRequestsServesNoBackups() {
        ByteBuf frame = Unpooled.buffer();
        new FrameEncoder()
                .encode(
                        RemotingCommand.response(
                                ResponseCode.NO_PERMISSION, "authorization context is empty"),
                        frame);
        var decoder = new FrameDecoder(FrameDecoder.MAX_FRAME_BYTES, new HeaderLayouts());

        var failed =
                assertThrows(
                        CommandFailed.class,
                        () -> new BackupSession(request -> decoder.decode(frame), 1));

        assertTrue(failed.getMessage().contains("serves no backups"), failed.getMessage());
    }
}
