package io.apogeemq.common;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tells the failures that a busy machine can cause from all others. It lists what may be repeated, since
 * any other failed check or wait may have found a lost message, a wrong order or a wrong access decision.
 */
final class SecondTryRule {
    private static final int MOST_CAUSES = 20; // causes can form a circle

    /** The timeouts of a request for a reply, of a pull, and of a pop. */
    private static final Pattern AWAITS_A_MESSAGE =
            Pattern.compile("^no consumer replied|to request (11|361|200050|200054|200070) within");

    /** By name, because most of them are in later modules. */
    private static final Set<String> OF_A_BUSY_MACHINE =
            Set.of(
                    "io.apogeemq.client.error.TimedOutException",
                    "io.apogeemq.remoting.transport.RemotingException$ConnectFailed",
                    "io.apogeemq.remoting.transport.RemotingException$TimedOut",
                    "java.net.BindException",
                    "java.net.http.HttpTimeoutException",
                    "org.openqa.selenium.SessionNotCreatedException",
                    "org.openqa.selenium.StaleElementReferenceException");

    private SecondTryRule() {}

    /** A check that fails after the test, as in {@code @AfterEach}, is among the suppressed failures. */
    static boolean allows(Throwable failure) {
        return comesFromTime(failure)
                && Stream.of(failure.getSuppressed()).allMatch(SecondTryRule::comesFromTime);
    }

    private static boolean comesFromTime(Throwable failure) {
        List<Throwable> causes =
                Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(MOST_CAUSES)
                        .toList();
        if (causes.stream().anyMatch(SecondTryRule::concernsAMessageOrACertificate)) {
            return false;
        }
        for (Throwable cause : causes) {
            String type = cause.getClass().getName();
            if (cause instanceof MissedDeadline || OF_A_BUSY_MACHINE.contains(type)) {
                return true;
            } else if (cause instanceof AssertionError || type.startsWith("org.awaitility.")) {
                return false;
            }
        }
        return false;
    }

    private static boolean concernsAMessageOrACertificate(Throwable cause) {
        return AWAITS_A_MESSAGE.matcher(String.valueOf(cause.getMessage())).find()
                || cause.getClass().getName().matches(".*\\.(ssl|tls)\\..*");
    }
}
