package io.apogeemq.common;

import java.util.Set;
import java.util.stream.Stream;

/**
 * Tells the failures that a busy machine can cause from all others. It lists what may be repeated, since
 * any other failed check or wait may have found a lost message, a wrong order or a wrong access decision.
 */
final class SecondTryRule {
    private static final int MOST_CAUSES = 20; // causes can form a circle
    private static final String OUR_TIMEOUT = "io.apogeemq.client.error.TimedOutException";

    /** By name, because most of them are in later modules. */
    private static final Set<String> OF_A_BUSY_MACHINE =
            Set.of(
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
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MOST_CAUSES; depth++) {
            String type = cause.getClass().getName();
            if (cause instanceof MissedDeadline) {
                return true;
            } else if (cause instanceof AssertionError || type.startsWith("org.awaitility.")) {
                return false;
            } else if (type.equals(OUR_TIMEOUT)) {
                return !cause.getMessage()
                        .startsWith("no consumer replied"); // a reply is a message
            } else if (OF_A_BUSY_MACHINE.contains(type)) {
                return !isRefusedByTls(cause);
            }
            cause = cause.getCause();
        }
        return false;
    }

    /** A refused certificate is an access decision. */
    private static boolean isRefusedByTls(Throwable failure) {
        return Stream.iterate(failure, it -> it != null, Throwable::getCause)
                .limit(MOST_CAUSES)
                .anyMatch(it -> it.getClass().getName().matches(".*\\.(ssl|tls)\\..*"));
    }
}
