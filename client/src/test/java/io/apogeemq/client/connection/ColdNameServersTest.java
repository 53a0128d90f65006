package io.apogeemq.client.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.transport.RemotingException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class ColdNameServersTest {
    private final ManualClock clock = new ManualClock();
    private final long beganNanos = clock.nanoTime();

    @Test
    void aHandshakeThatOutlastsItsAttemptIsUsed() {
        lookUp(Duration.ofMillis(1500), false).join().release();

        assertEquals(2, seconds());
    }

    @Test
    void aHandshakeThatOutlastsAllAttemptsIsAwaitedIfTheServerHasAnswered() {
        lookUp(Duration.ofMillis(5600), false).join().release();

        assertEquals(6, seconds());
    }

    @Test
    void hungOnesCostOneAttemptEach() {
        assertTrue(lookUp(Duration.ofMillis(1), true).isCompletedExceptionally());
        assertTrue(lookUp(Duration.ofHours(1), true).isCompletedExceptionally());

        assertEquals(6, seconds());
    }

    @Test
    void nobodyIsToldToStartAServerThatMayBeSlow() {
        Throwable failure =
                assertThrows(CompletionException.class, lookUp(Duration.ofMillis(1), true)::join)
                        .getCause();

        assertTrue(
                failure.getMessage().contains("it may be running, but slow"), failure::getMessage);
    }

    private long seconds() {
        return Duration.ofNanos(clock.nanoTime() - beganNanos).toSeconds();
    }

    private CompletableFuture<RemotingCommand> lookUp(Duration handshake, boolean areHung) {
        Map<String, Long> openNanos = new HashMap<>();
        var caller =
                new Caller() {
                    @Override
                    public CompletableFuture<RemotingCommand> call(
                            String address, RemotingCommand request, Duration timeout) {
                        openNanos.putIfAbsent(address, clock.nanoTime() + handshake.toNanos());
                        if (!areHung && hasConnectedWithin(address, Duration.ofDays(1))) {
                            return CompletableFuture.completedFuture(
                                    LastNameServerTest.received(
                                            RemotingCommand.response(ResponseCode.SUCCESS, "")));
                        }
                        clock.advance(timeout);
                        return CompletableFuture.failedFuture(
                                new RemotingException.TimedOut(
                                        address, request, timeout.toMillis()));
                    }

                    @Override
                    public boolean hasConnectedWithin(String address, Duration time) {
                        long age = clock.nanoTime() - openNanos.get(address);
                        return age >= 0 && age < time.toNanos();
                    }

                    @Override
                    public boolean isFinishingHandshake(String address, Duration time) {
                        return !areHung && clock.nanoTime() < openNanos.get(address);
                    }

                    @Override
                    public void oneway(String address, RemotingCommand request) {}

                    @Override
                    public void close() {}
                };
        return new NameServers(
                        () -> NameServerList.parse("a:1;b:1;c:1"),
                        caller,
                        Duration.ofSeconds(3),
                        clock)
                .call(
                        () ->
                                RemotingCommand.request(
                                        RequestCode.GET_ROUTEINFO_BY_TOPIC, CommandHeader.EMPTY));
    }
}
