package io.apogeemq.broker.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.command.FrameEncoder;
import io.apogeemq.remoting.command.HeaderLayouts;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.controller.ControllerMetadataResponseHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ControllerClientTest {
    private static final List<String> ALL = List.of("a", "b", "c");
    private static final int NEVER = 1_000_000;

    /** What a controller says, and after how many milliseconds. */
    private record Behaviour(
            String leader, long term, int lookupMillis, int callMillis, int code) {}

    private final Map<String, Behaviour> controllers = new HashMap<>();
    private final Map<Long, List<Runnable>> events = new HashMap<>();
    private long nowMillis;
    private final ControllerClient client = new ControllerClient(new Network(), ALL, new Time());

    @ParameterizedTest
    @ValueSource(ints = {1100, 2000, 3000})
    void getsThroughWhenEveryAnswerIsSlow(int millis) throws IOException {
        lead("a", 1, millis);

        assertTrue(millisUntilAnswerOf("a") <= 1300 + 2 * millis);

        for (int i = 0; i < 20; i++) {
            assertEquals("a", beat());
        }
    }

    /** It is frozen, or answers lookups first and names itself while calls hang or are refused. */
    @ParameterizedTest
    @CsvSource({
        "5, 1000000, 1000000",
        "3000, 1000000, 1000000",
        "5, 1, 1000000",
        "3000, 1, 1000000",
        "5, 1, 1"
    })
    void leavesAFormerLeaderSoonAfterTheElection(
            int usualMillis, int lookupMillis, int callMillis) {
        lead("a", 1, usualMillis);
        millisUntilAnswerOf("a");
        var former =
                new Behaviour("a", 1, lookupMillis, callMillis, ResponseCode.CONTROLLER_NOT_LEADER);
        controllers.put("a", former);

        after(
                1500,
                () -> {
                    lead("b", 2, 5);
                    controllers.put("a", former);
                });

        assertTrue(millisUntilAnswerOf("b") < 1500 + 650);
    }

    @Test
    void followsControllersThatWereFoundedAnewWithALowerTerm() {
        lead("a", 9, 5);
        millisUntilAnswerOf("a");

        lead("b", 1, 5);

        assertTrue(millisUntilAnswerOf("b") < 650);
    }

    @Test
    void findsTheLeaderSoonAfterALongSilence() {
        lead("a", 1, NEVER);

        after(10_000, () -> lead("a", 1, 5));

        assertTrue(millisUntilAnswerOf("a") < 10_000 + 350);
    }

    private void lead(String leader, long term, int millis) {
        for (String it : ALL) {
            int code =
                    it.equals(leader) ? ResponseCode.SUCCESS : ResponseCode.CONTROLLER_NOT_LEADER;
            controllers.put(it, new Behaviour(leader, term, millis, millis, code));
        }
    }

    private String beat() throws IOException {
        return client.beat(CommandHeader.EMPTY).remark();
    }

    private long millisUntilAnswerOf(String leader) {
        long start = nowMillis;
        while (nowMillis - start < 60_000) {
            long next = nowMillis + FailoverConfig.HEARTBEAT.toMillis();
            try {
                assertEquals(leader, beat());
                return nowMillis - start;
            } catch (IOException e) {
                runUntil(next, new CompletableFuture<>());
            }
        }
        throw new AssertionError("no answer of " + leader);
    }

    private void after(long millis, Runnable event) {
        events.computeIfAbsent(nowMillis + millis, any -> new ArrayList<>()).add(event);
    }

    private void runUntil(long endMillis, CompletableFuture<?> work) {
        while (nowMillis < endMillis && !work.isDone()) {
            events.getOrDefault(++nowMillis, List.of()).forEach(Runnable::run);
        }
    }

    private final class Time implements Clock {
        @Override
        public long millis() {
            return nowMillis;
        }

        @Override
        public long nanoTime() {
            return nowMillis * 1_000_000;
        }

        @Override
        public void awaitEnd(CompletableFuture<?> work, Duration timeout) {
            runUntil(nowMillis + timeout.toMillis(), work);
        }
    }

    private final class Network implements Caller {
        @Override
        public CompletableFuture<RemotingCommand> call(
                String address, RemotingCommand request, Duration timeout) {
            Behaviour it = controllers.get(address);
            boolean isLookup = request.code() == RequestCode.CONTROLLER_GET_METADATA_INFO;
            var header =
                    new ControllerMetadataResponseHeader(
                            "group",
                            it.leader(),
                            it.leader(),
                            address.equals(it.leader()),
                            "",
                            it.term(),
                            false);
            ByteBuf frame = Unpooled.buffer();
            new FrameEncoder()
                    .encode(
                            RemotingCommand.response(
                                    isLookup ? ResponseCode.SUCCESS : it.code(), address, header),
                            frame);
            var decoder = new FrameDecoder(FrameDecoder.MAX_FRAME_BYTES, new HeaderLayouts());
            var answer = new CompletableFuture<RemotingCommand>();
            after(
                    isLookup ? it.lookupMillis() : it.callMillis(),
                    () -> answer.complete(decoder.decode(frame).detach()));
            after(timeout.toMillis(), () -> answer.completeExceptionally(new IOException("late")));
            return answer;
        }

        @Override
        public void oneway(String address, RemotingCommand request) {}

        @Override
        public void close() {}
    }
}
