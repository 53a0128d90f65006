package io.apogeemq.grpc.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.command.FrameEncoder;
import io.apogeemq.remoting.command.HeaderLayouts;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.NodeLookup;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A first send asks several times for a topic that no name server knows, and has three seconds in all. */
class NameServersTest {
    private record Open(CompletableFuture<RemotingCommand> answer, Duration timeout) {}

    private final ManualClock clock = new ManualClock();
    private final Set<String> hung = new HashSet<>();
    private final Set<String> cutOff = new HashSet<>();
    private final Set<String> connectedLate = new HashSet<>();
    private final List<Open> open = new ArrayList<>();
    private final NameServers servers =
            new NameServers(() -> List.of("a", "b", "c"), new KnowingNoTopic(), clock);

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "c"})
    void oneThatHangsCostsOneSecondOnce(String address) {
        hung.add(address);

        CompletableFuture<TopicRouteData> first = servers.route("New");
        assertEquals(Duration.ofSeconds(1), timeOut());
        assertTrue(first.isDone());

        for (int i = 0; i < 30; i++) {
            assertTrue(servers.route("New").isDone());
            timeOut();
        }
    }

    @Test
    void oneThatHasAnsweredAgainOrWasSilentLongAgoIsWaitedFor() {
        hung.add("c");
        servers.route("New");
        timeOut();
        hung.clear();
        servers.route("New");
        hung.add("c");
        assertFalse(servers.route("New").isDone());

        timeOut();
        clock.advance(Duration.ofMinutes(1));
        assertFalse(servers.route("New").isDone());
    }

    @Test
    void silenceOfAllIsNoSignThatATopicIsMissing() {
        hung.addAll(List.of("a", "b", "c"));
        for (int i = 0; i < 2; i++) {
            CompletableFuture<TopicRouteData> route = servers.route("Old");
            timeOut();
            timeOut();
            assertEquals(Duration.ofSeconds(5), timeOut());
            assertTrue(route.isCompletedExceptionally());
        }
    }

    @Test
    void theRouteOfACutOffNodeCountsOnlyIfNoOtherAnswers() {
        cutOff.add("a");
        assertEquals(List.of(), servers.route("Old").join().queueDatas());

        hung.addAll(List.of("b", "c"));
        CompletableFuture<TopicRouteData> route = servers.route("Old");
        assertEquals(Duration.ofSeconds(2), timeOut().plus(timeOut()));
        assertEquals(1, route.join().queueDatas().size());
        assertTrue(servers.route("Old").isDone());
    }

    @Test
    void oneWhoseHandshakeHasEndedMeanwhileIsAskedAgain() {
        hung.addAll(List.of("a", "b", "c"));
        CompletableFuture<TopicRouteData> route = servers.route("New");
        timeOut();
        hung.remove("a");
        connectedLate.add("a");

        assertEquals(Duration.ofSeconds(2), timeOut().plus(timeOut()));
        assertEquals(List.of(), route.join().queueDatas());
    }

    /** Lets the oldest open request run out, and returns how long that took. */
    private Duration timeOut() {
        Open oldest = open.remove(0);
        clock.advance(oldest.timeout());
        oldest.answer().completeExceptionally(new TimeoutException());
        return oldest.timeout();
    }

    private static RemotingCommand received(RemotingCommand sent) {
        ByteBuf frame = Unpooled.buffer();
        new FrameEncoder().encode(sent, frame);
        return new FrameDecoder(FrameDecoder.MAX_FRAME_BYTES, new HeaderLayouts())
                .decode(frame)
                .detach();
    }

    private final class KnowingNoTopic implements Caller {
        @Override
        public CompletableFuture<RemotingCommand> call(
                String address, RemotingCommand request, Duration timeout) {
            var answer = new CompletableFuture<RemotingCommand>();
            if (hung.contains(address)) {
                open.add(new Open(answer, timeout));
            } else if (cutOff.contains(address)) {
                var broker = new BrokerData("C", "b", new TreeMap<>(Map.of(1L, "a:1")), false, "");
                var route =
                        TopicRouteData.of(List.of(new QueueData("b", 1, 1, 6, 0)), List.of(broker));
                answer.complete(
                        RemotingCommand.response(
                                ResponseCode.SUCCESS,
                                null,
                                out -> out.put(NodeLookup.CUT_OFF, true),
                                route.toJson()));
            } else {
                answer.complete(
                        RemotingCommand.response(
                                ResponseCode.TOPIC_NOT_EXIST, "no route", CommandHeader.EMPTY));
            }
            return answer.thenApply(NameServersTest::received);
        }

        @Override
        public boolean hasConnectedWithin(String address, Duration time) {
            return connectedLate.contains(address);
        }

        @Override
        public void oneway(String address, RemotingCommand request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }
}
