package io.apogeemq.grpc.call;

import com.google.protobuf.ByteString;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.Forwarded;
import io.netty.buffer.Unpooled;

/**
 * A remoting request, before the client's identity is added.
 *
 * @param isRepeatable whether it does no harm if a broker gets it twice
 * @param graceMillis how long its answer is still of use after the call has ended
 */
public record Request(
        int code, CommandHeader header, ByteString body, boolean isRepeatable, long graceMillis) {

    public static Request repeatable(int code, CommandHeader header) {
        return repeatable(code, header, ByteString.EMPTY);
    }

    public static Request repeatable(int code, CommandHeader header, ByteString body) {
        return new Request(code, header, body, true, 0);
    }

    /** A request that stores something. The gateway never sends it again if it may have arrived. */
    public static Request once(int code, CommandHeader header, ByteString body) {
        return new Request(code, header, body, false, 0);
    }

    RemotingCommand from(Forwarded client) {
        return RemotingCommand.request(
                code, client.around(header), Unpooled.wrappedBuffer(body.asReadOnlyByteBuffer()));
    }
}
