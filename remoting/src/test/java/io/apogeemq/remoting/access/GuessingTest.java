package io.apogeemq.remoting.access;

import static io.apogeemq.remoting.access.GuardedServer.on;
import static io.apogeemq.remoting.code.RequestCode.SEND_MESSAGE;
import static io.apogeemq.remoting.code.ResponseCode.NO_PERMISSION;
import static io.apogeemq.remoting.code.ResponseCode.SERVICE_NOT_AVAILABLE;
import static io.apogeemq.remoting.code.ResponseCode.SUCCESS;
import static io.apogeemq.remoting.code.ResponseCode.SYSTEM_BUSY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.remoting.access.GuardedServer.Answer;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.protocol.Forwarded;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The guesser and the real user share one address. The server's clock stands still, but its pauses are real. */
@SuppressWarnings("FutureReturnValueIgnored") // a guesser does not wait for answers
@Live
class GuessingTest {
    private static final Credentials SERVER = new Credentials("inner", "of-servers");
    private static final Credentials ALICE = new Credentials("alice", "of-alice");
    private static final Credentials WRONG = new Credentials("alice", "guess");
    private static final int MORE_THAN_CAN_WAIT = 200;

    private final GuardedServer server =
            new GuardedServer(
                    "authorizationEnabled=true",
                    "innerClientAuthenticationCredentials={\"accessKey\":\"inner\",\"secretKey\":\"of-servers\"}");
    private final Caller guesser = server.connect();

    @BeforeEach
    void addUser() {
        server.know("", User.superUser("alice", Secret.of("of-alice")));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void aRightGuessAmongPipelinedOnesIsNotTold() {
        useUpFreeGuesses(WRONG, on("orders"));

        assertNotToldAtOnce(() -> flood(guesser, WRONG), () -> send(guesser, ALICE));
    }

    @Test
    void newConnectionsGuessNoFasterAndTheRealUserGetsItsTurn() {
        useUpFreeGuesses(WRONG, on("orders"));
        long began = System.nanoTime();

        var guesses = IntStream.range(0, 6).mapToObj(i -> send(server.connect(), WRONG)).toList();
        Answer real = send(server.connect(), ALICE).join();

        assertEquals(SUCCESS, real.code());
        guesses.forEach(guess -> assertEquals(NO_PERMISSION, guess.join().code()));
        assertTrue(System.nanoTime() - began >= Duration.ofMillis(500).toNanos());
    }

    @Test
    void aCrowdWithAnOutdatedPasswordDoesNotHoldUpANewConnection() {
        List<Caller> crowd = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            server.nanos = Duration.ofMinutes(i).toNanos();
            crowd.add(server.connect());
            send(crowd.get(i), WRONG).join();
        }
        Caller real = server.connect();
        send(real, Credentials.NONE).join();
        server.nanos = Duration.ofHours(1).toNanos();
        useUpFreeGuesses(WRONG, on("orders"));
        var outdated = crowd.stream().map(it -> send(it, WRONG)).toList();
        CompletableFuture.anyOf(outdated.toArray(CompletableFuture<?>[]::new)).join();

        assertEquals(SUCCESS, send(real, ALICE).join().code());

        assertTrue(outdated.stream().filter(CompletableFuture::isDone).count() < 30);
    }

    @Test
    void waitingGuessesDoNotUseUpTheQueuedWorkOfTheRealUsersAddress() {
        server.loops.budget().setLimit(Holding.QUEUED_WORK, 4096);
        useUpFreeGuesses(WRONG, on("orders"));
        assertSlowed(flood(guesser, WRONG));

        assertEquals(SUCCESS, send(server.connect(), ALICE).join().code());
    }

    @Test
    void aGuesserWhoLeavesKeepsNoPlace() {
        useUpFreeGuesses(WRONG, on("orders"));

        for (int i = 0; i < 40; i++) {
            try (Caller leaving = server.connect()) {
                send(leaving, WRONG);
                assertEquals(NO_PERMISSION, send(leaving, Credentials.NONE).join().code());
            }
        }
        long before = server.guard.refusals();

        assertEquals(SUCCESS, send(server.connect(), ALICE).join().code());
        assertTrue(server.guard.refusals() - before < 10, "guesses of closed connections ran");
    }

    @Test
    void anOutdatedPasswordDoesNotHoldUpTheRightOneOnItsConnection() {
        Caller shared = server.connect();
        useUpFreeGuesses(WRONG, on("orders"));
        var first = send(shared, WRONG);
        assertEquals(SUCCESS, send(shared, ALICE).join().code());

        var outdated = flood(shared, WRONG);

        assertAllPass(flood(shared, ALICE));
        assertEquals(NO_PERMISSION, first.join().code());
        assertEquals(NO_PERMISSION, outdated.get(0).join().code());
    }

    @Test
    void knowingTheOldPasswordDoesNotHelpToGuessTheNewOne() {
        assertEquals(SUCCESS, send(guesser, ALICE).join().code());
        server.know("", User.superUser("alice", Secret.of("new")));
        useUpFreeGuesses(WRONG, on("orders"));

        assertNotToldAtOnce(
                () -> flood(guesser, WRONG), () -> send(guesser, new Credentials("alice", "new")));
        assertEquals(NO_PERMISSION, send(guesser, ALICE).join().code());
    }

    @Test
    void anUnknownNameAndTheServersAreSlowedLikeAUser() {
        for (String name : List.of("nobody", "inner")) {
            var wrong = new Credentials(name, "guess");
            useUpFreeGuesses(wrong, on("orders"));

            try (Caller own = server.connect()) {
                assertSlowed(flood(own, wrong));
            }
        }
    }

    @Test
    void aServerThatMayLackUsersSendsThemOnAndStillGuardsThoseThatItHas() {
        var bob = new Credentials("bob", "of-bob");
        server.guard.mayLackUsersWhile(() -> true);

        flood(guesser, bob).forEach(it -> assertEquals(SERVICE_NOT_AVAILABLE, it.join().code()));
        assertEquals(SUCCESS, send(guesser, ALICE).join().code());
        for (String name : List.of("alice", "inner")) {
            try (Caller own = server.connect()) {
                assertSlowed(flood(own, new Credentials(name, "guess")));
            }
        }
    }

    @Test
    void aGuesserBehindTheGatewayIsSlowedByItsOwnAddress() throws GeneralSecurityException {
        Forwarded far = GuardTest.sdk("2001:db8::1", "guess", GuardTest.TODAY);
        Forwarded neighbour = GuardTest.sdk("2001:db8::2", "guess", GuardTest.TODAY);
        Forwarded real = GuardTest.sdk("10.1.2.3", "of-alice", GuardTest.TODAY);
        useUpFreeGuesses(SERVER, far.around(on("orders")));

        assertSlowed(flood(guesser, SERVER, neighbour.around(on("orders"))));
        assertAllPass(flood(server.connect(), SERVER, real.around(on("orders"))));
    }

    @Test
    void aStrangerOnTheGatewaysConnectionOfTheRealUserIsSlowedToo()
            throws GeneralSecurityException {
        CommandHeader right =
                GuardTest.sdk("10.1.2.3", "of-alice", GuardTest.TODAY).around(on("orders"));
        CommandHeader wrong =
                GuardTest.sdk("10.1.2.3", "guess", GuardTest.TODAY).around(on("orders"));
        assertAllPass(flood(guesser, SERVER, right));
        useUpFreeGuesses(SERVER, wrong);

        assertNotToldAtOnce(
                () -> flood(guesser, SERVER, wrong),
                () -> server.callAsync(guesser, SERVER, SEND_MESSAGE, right));
    }

    @Test
    void theGatewaysOwnSecretIsNotGuessedThroughForwardedRequests() {
        var wrong = new Credentials("inner", "guess");
        CommandHeader forwarded = new Forwarded("10.1.2.3", "", "", "").around(on("orders"));
        useUpFreeGuesses(wrong, forwarded);

        assertSlowed(flood(guesser, wrong, forwarded));
    }

    @Test
    void nobodyWaitsInLogOnlyModeAtAWhiteAddressOrAfterAQuietMinute() {
        useUpFreeGuesses(WRONG, on("orders"));

        server.isLogOnly = true;
        assertAllPass(flood(guesser, WRONG));
        server.isLogOnly = false;
        server.know("127.0.0.1", User.superUser("alice", Secret.of("of-alice")));
        assertAllPass(flood(guesser, WRONG));
        addUser();
        server.nanos = Duration.ofMinutes(1).toNanos();
        assertAllPass(flood(guesser, ALICE));
    }

    @Test
    void theLogNamesTheUserAndTheAddress() {
        var lines = new ListAppender<ILoggingEvent>();
        var logger = (Logger) LoggerFactory.getLogger(Guard.class.getPackageName());
        lines.start();
        logger.addAppender(lines);
        try {
            useUpFreeGuesses(WRONG, on("orders"));
        } finally {
            logger.detachAppender(lines);
        }

        assertEquals(
                "too many wrong passwords, slowing down their checks user=alice peer=127.0.0.1",
                lines.list.get(lines.list.size() - 1).getFormattedMessage());
    }

    private void useUpFreeGuesses(Credentials as, CommandHeader header) {
        for (int i = 0; i < 10; i++) {
            assertEquals(
                    NO_PERMISSION,
                    server.callAsync(guesser, as, SEND_MESSAGE, header).join().code());
        }
    }

    private CompletableFuture<Answer> send(Caller connection, Credentials as) {
        return server.callAsync(connection, as, SEND_MESSAGE, on("orders"));
    }

    private List<CompletableFuture<Answer>> flood(Caller connection, Credentials as) {
        return flood(connection, as, on("orders"));
    }

    private List<CompletableFuture<Answer>> flood(
            Caller connection, Credentials as, CommandHeader header) {
        return IntStream.range(0, MORE_THAN_CAN_WAIT)
                .mapToObj(i -> server.callAsync(connection, as, SEND_MESSAGE, header))
                .toList();
    }

    /** The right guess is refused unchecked, unless a place has just become free behind the wrong ones. */
    private static void assertNotToldAtOnce(
            Runnable wrongGuesses, Supplier<CompletableFuture<Answer>> rightGuess) {
        long began = System.nanoTime();
        wrongGuesses.run();
        Answer answer = rightGuess.get().join();
        assertTrue(
                answer.remark().contains("too many wrong passwords")
                        || System.nanoTime() - began > Duration.ofSeconds(1).toNanos(),
                answer::toString);
    }

    private static void assertSlowed(List<CompletableFuture<Answer>> answers) {
        assertTrue(
                answers.subList(MORE_THAN_CAN_WAIT / 2, MORE_THAN_CAN_WAIT).stream()
                        .anyMatch(it -> it.join().code() == SYSTEM_BUSY));
    }

    private static void assertAllPass(List<CompletableFuture<Answer>> answers) {
        answers.forEach(it -> assertEquals(SUCCESS, it.join().code(), it.join().remark()));
    }
}
