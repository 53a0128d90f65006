package io.apogeemq.broker.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.member.BrokerCalls;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.command.FrameEncoder;
import io.apogeemq.remoting.command.HeaderLayouts;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.replica.AttachReplicaResponseHeader;
import io.apogeemq.store.replica.RecordMark;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PeerMasterTest {
    /** If it passed for "no such record", the slave would truncate its log. */
    @Test
    void aRefusedLookupOfARecordIsNoAnswer() throws IOException {
        assertEquals(AttachReplicaResponseHeader.NONE, compare(ResponseCode.SYSTEM_ERROR).shared());

        var refused = assertThrows(IOException.class, () -> compare(ResponseCode.NO_PERMISSION));

        assertTrue(refused.getMessage().contains("innerClientAuthenticationCredentials"));
    }

    private static AttachReplicaResponseHeader compare(int codeOfLookup) throws IOException {
        var calls = new BrokerCalls(new Master(codeOfLookup), Duration.ofMinutes(1), Clock.SYSTEM);
        return new PeerMaster(calls, "master:1", 100)
                .compare(List.of(new RecordMark(0, 100, 7)), true);
    }

    /** RocketMQ's master, as far as a comparison asks it. */
    private record Master(int codeOfLookup) implements Caller {
        @Override
        public CompletableFuture<RemotingCommand> call(
                String address, RemotingCommand request, Duration timeout) {
            RemotingCommand response =
                    switch (request.code()) {
                        case RequestCode.GET_BROKER_CONFIG ->
                                success(
                                        "mappedFileSizeCommitLog=1024\nbrokerIP2=master\nhaListenPort=2");
                        case RequestCode.GET_BROKER_RUNTIME_INFO ->
                                success("{\"table\":{\"commitLogMaxOffset\":\"100\"}}");
                        default -> RemotingCommand.response(codeOfLookup, "no");
                    };
            ByteBuf frame = Unpooled.buffer();
            new FrameEncoder().encode(response, frame);
            var decoder = new FrameDecoder(FrameDecoder.MAX_FRAME_BYTES, new HeaderLayouts());
            return CompletableFuture.completedFuture(decoder.decode(frame));
        }

        private static RemotingCommand success(String body) {
            return RemotingCommand.response(ResponseCode.SUCCESS, null, null, body.getBytes(UTF_8));
        }

        @Override
        public void oneway(String address, RemotingCommand request) {
            throw new AssertionError(request);
        }

        @Override
        public void close() {}
    }
}
