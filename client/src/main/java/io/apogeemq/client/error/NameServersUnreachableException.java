package io.apogeemq.client.error;

import io.apogeemq.common.error.ErrorCategory;
import java.util.List;
import java.util.stream.Collectors;

/** No NameServer responded. Lists the attempts. */
public final class NameServersUnreachableException extends ClientException {
    private static final long serialVersionUID = 1L;

    @SuppressWarnings("serial") // an immutable list, which is serializable
    private final List<FailedAttempt> attempts;

    public NameServersUnreachableException(List<FailedAttempt> attempts) {
        this(
                attempts,
                "start one of them (mqnode or mqnamesrv) or correct the nameServers setting");
    }

    private NameServersUnreachableException(List<FailedAttempt> attempts, String advice) {
        super(ErrorCategory.BUSY, "no NameServer answered: " + describe(attempts) + "; " + advice);
        this.attempts = List.copyOf(attempts);
    }

    /** For when one has neither answered nor refused the connection. */
    public static NameServersUnreachableException afterTimeout(List<FailedAttempt> attempts) {
        return new NameServersUnreachableException(
                attempts,
                "it may be running, but slow or cut off: try again, and check its address, the network and the load of both machines");
    }

    /** The attempts, in order. */
    public List<FailedAttempt> attempts() {
        return attempts;
    }

    static String describe(List<FailedAttempt> attempts) {
        return attempts.stream().map(FailedAttempt::toString).collect(Collectors.joining(", "));
    }
}
