package io.apogeemq.client.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.transport.RemotingException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RetriesTest {
    private static final int DELETE = RequestCode.DELETE_TOPIC_IN_BROKER;
    private static final int RESET = RequestCode.INVOKE_BROKER_TO_RESET_OFFSET;

    private final ClientException busy =
            refusal(ResponseCode.SYSTEM_BUSY, "[OVERLOAD]system busy: later");
    private final ClientException slave = refusal(Reason.SLAVE.code(), Reason.SLAVE.text());
    private final ClientException lost =
            new ServerUnreachableException("it", "a", new RemotingException.Closed("a"));
    private final ClientException down =
            new ServerUnreachableException(
                    "it", "a", new RemotingException.ConnectFailed("a", new IOException()));
    private final List<String> notices = new ArrayList<>();
    private final List<String> asked = new ArrayList<>();
    private final Retries retries =
            new Retries(
                    Duration.ofSeconds(30),
                    notices::add,
                    new SkippingClock(),
                    () -> List.of(member(0, "b")));

    @Test
    void waitsForAnOverloadedServerAndSaysSoOnce() {
        assertEquals(List.of("a", "a", "a"), ask(RESET, busy, busy));
        assertEquals(1, notices.size());
    }

    @Test
    void givesUpOnceForAllRequestsUntilTheServerAnswers() {
        ClientException[] always = Collections.nCopies(40, busy).toArray(ClientException[]::new);

        assertThrows(BrokerRefusedException.class, () -> ask(DELETE, always));
        assertThrows(BrokerRefusedException.class, () -> ask(DELETE, busy));
        ask(DELETE);
        assertEquals(List.of("a", "a"), ask(DELETE, busy));
    }

    @Test
    void followsTheLeadWithWhatTheSetShares() {
        for (ClientException failure : List.of(slave, lost, down)) {
            follow();
            assertEquals(List.of("a", "b"), ask(DELETE, failure));
            assertEquals(List.of("b"), ask(DELETE));
            assertEquals(List.of("a"), ask(RequestCode.UPDATE_BROKER_CONFIG));
        }
    }

    @Test
    void staysWithABrokerThatWasNamedByItsAddress() {
        assertThrows(BrokerRefusedException.class, () -> ask(DELETE, slave));
        assertThrows(ServerUnreachableException.class, () -> ask(DELETE, down));
        assertThrows(ServerUnreachableException.class, () -> ask(DELETE, lost, lost));
    }

    @Test
    void repeatsAResetOnlyIfItWasNotMade() {
        follow();
        assertThrows(ServerUnreachableException.class, () -> ask(RESET, lost));
        assertEquals(List.of("a", "b"), ask(RESET, slave));
    }

    @Test
    void aRefusedRepetitionDoesNotDenyTheFirstAttempt() {
        ClientException denied = refusal(ResponseCode.NO_PERMISSION, "");

        var failure =
                assertThrows(
                        BrokerRefusedException.class,
                        () -> ask(RequestCode.AUTH_UPDATE_USER, lost, denied));

        assertTrue(failure.getMessage().contains("may have taken effect"), failure::getMessage);
    }

    private void follow() {
        retries.follow(List.of(member(0, "a"), member(2, "b")));
    }

    /** Returns where a request went that succeeds after these failures. */
    private List<String> ask(int code, ClientException... failures) {
        asked.clear();
        retries.ask(
                "it",
                "a",
                code,
                to -> {
                    asked.add(to);
                    if (asked.size() <= failures.length) {
                        throw failures[asked.size() - 1];
                    }
                    return null;
                });
        return asked;
    }

    private static BrokerNode member(long id, String address) {
        return new BrokerNode("C", "set", id, address);
    }

    private static ClientException refusal(int code, String remark) {
        return new BrokerRefusedException("it", "a", code, remark);
    }

    private static final class SkippingClock implements Clock {
        private long nanos;

        @Override
        public long millis() {
            return 0;
        }

        @Override
        public long nanoTime() {
            return nanos;
        }

        @Override
        public void awaitEnd(CompletableFuture<?> work, Duration timeout) {
            nanos += timeout.toNanos();
        }
    }
}
