package io.apogeemq.console.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.concurrent.ManualClock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SessionsTest {
    private final ManualClock clock = new ManualClock();
    private final Sessions<String> sessions = new Sessions<>(clock);

    @Test
    void anIdleSessionEndsAndItsUserWithTheLast() {
        open("idle", "ann");
        open("busy", "ann");
        clock.advance(Sessions.MAX_IDLE);
        sessions.use("busy");

        clock.advance(Duration.ofSeconds(1));

        assertEquals(Optional.empty(), sessions.use("idle"));
        assertEquals(List.of(), sessions.takeEnded());
        sessions.end("busy");
        assertEquals(List.of("ann"), sessions.takeEnded());
        assertEquals(List.of(), sessions.users());
    }

    @Test
    void aBusySessionEndsWhenItIsOld() {
        open("busy", "ann");
        for (long i = 0; i < Sessions.MAX_AGE.dividedBy(Sessions.MAX_IDLE); i++) {
            clock.advance(Sessions.MAX_IDLE);
            assertEquals(Optional.of("ann"), sessions.use("busy"));
        }

        clock.advance(Duration.ofSeconds(1));

        assertEquals(Optional.empty(), sessions.use("busy"));
    }

    @Test
    void aUserWithTooManySessionsLosesOnlyItsOwnOldest() {
        open("other", "bob");

        IntStream.rangeClosed(0, Sessions.MAX_PER_USER).forEach(i -> open("token" + i, "ann"));

        assertEquals(Optional.empty(), sessions.use("token0"));
        assertEquals(Optional.of("ann"), sessions.use("token1"));
        assertEquals(Optional.of("bob"), sessions.use("other"));
    }

    @Test
    void tooManyUsersEndTheOneThatHasBeenIdleLongest() {
        IntStream.range(0, Sessions.MAX_USERS).forEach(i -> open("token" + i, "user" + i));
        sessions.use("token0");

        open("late", "newcomer");

        assertEquals(List.of("user1"), sessions.takeEnded());
        assertEquals(Sessions.MAX_USERS, sessions.users().size());
    }

    @Test
    void theSameCredentialsShareOneUser() {
        open("first", "ann");

        assertEquals("ann", sessions.open("second", new Credentials("ann", "secret"), "spare"));
        assertEquals(List.of("spare"), sessions.takeEnded());
    }

    private void open(String token, String user) {
        sessions.open(token, new Credentials(user, "secret"), user);
    }
}
