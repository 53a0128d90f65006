package io.apogeemq.client.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.command.FrameEncoder;
import io.apogeemq.remoting.command.HeaderLayouts;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.route.NodeLookup;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class LastNameServerTest {
    private final ManualClock clock = new ManualClock();
    private final NameServers servers =
            new NameServers(
                    () -> NameServerList.parse("a:1;last:1;c:1"),
                    new OnlyTheLast(),
                    Duration.ofSeconds(3),
                    clock);

    @Test
    void theDeadOnesAreWaitedForOnlyNowAndThen() {
        assertEquals(2, secondsOfLookup());
        assertEquals(0, secondsOfLookup());
        clock.advance(Duration.ofSeconds(10));
        assertEquals(2, secondsOfLookup());
    }

    private long secondsOfLookup() {
        long began = clock.nanoTime();
        servers.call(
                        () ->
                                RemotingCommand.request(
                                        RequestCode.GET_ROUTEINFO_BY_TOPIC, CommandHeader.EMPTY))
                .join()
                .release();
        return Duration.ofNanos(clock.nanoTime() - began).toSeconds();
    }

    static RemotingCommand received(RemotingCommand sent) {
        ByteBuf frame = Unpooled.buffer();
        new FrameEncoder().encode(sent, frame);
        return new FrameDecoder(FrameDecoder.MAX_FRAME_BYTES, new HeaderLayouts())
                .decode(frame)
                .detach();
    }

    private final class OnlyTheLast implements Caller {
        @Override
        public CompletableFuture<RemotingCommand> call(
                String address, RemotingCommand request, Duration timeout) {
            if (address.equals("last:1")) {
                return CompletableFuture.completedFuture(
                        received(
                                RemotingCommand.response(
                                        ResponseCode.SUCCESS,
                                        null,
                                        out -> out.put(NodeLookup.CUT_OFF, true))));
            }
            clock.advance(timeout);
            return CompletableFuture.failedFuture(new TimeoutException("silent"));
        }

        @Override
        public void oneway(String address, RemotingCommand request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }
}
