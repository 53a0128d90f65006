package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.code.Remarks;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.guard.OnlyVisible;
import io.apogeemq.remoting.transport.RemotingException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What one server answered, or why there is no answer. Immutable. */
public final class Asked<T> {
    /** Of each request. A server that is slower is in trouble, or will be reported as unchecked. */
    public static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Collects the checks that lack an answer. */
    public interface Gaps<K> {
        void unchecked(K check, Unknown reason, String server);
    }

    private final String server;
    private final T value; // null: no answer
    private final MqException failure; // null: answered

    private Asked(String server, T value, MqException failure) {
        this.server = server;
        this.value = value;
        this.failure = failure;
    }

    /** Asks now. */
    public static <T> Asked<T> of(String server, Supplier<T> question) {
        try {
            return new Asked<>(server, question.get(), null);
        } catch (MqException e) {
            return new Asked<>(server, null, e);
        }
    }

    /** Asks all at once. The answers are in the order of the servers. */
    public static <S, T> List<Asked<T>> each(
            Fanout fanout, List<S> servers, Function<S, String> name, Function<S, T> question) {
        return fanout.each(servers, it -> of(name.apply(it), () -> question.apply(it)));
    }

    /** The same for servers that are named by their addresses. */
    public static <T> List<Asked<T>> each(
            Fanout fanout, List<String> addresses, Function<String, T> question) {
        return each(fanout, addresses, it -> it, question);
    }

    /** The values of those that have answered. */
    public static <T> Stream<T> answers(Collection<Asked<T>> all) {
        return all.stream().flatMap(it -> it.answer().stream());
    }

    /** Questions over the connections of a client, with the {@link #TIMEOUT}. */
    public static Inspections inspections(AdminClient admin) {
        return new Inspections(admin.connections(), TIMEOUT);
    }

    /** Asks the same server something else, unless it was silent: that costs only one timeout. */
    public <N> Asked<N> then(Supplier<N> question) {
        return isSilent() || failure instanceof Ignored
                ? new Asked<>(server, null, failure)
                : of(server, question);
    }

    /** Returns the settings or status of a broker, but fails for the part that a user without Get on the cluster gets. */
    public static <M extends Map<String, String>> M whole(M rows) {
        if (OnlyVisible.isPart(rows)) {
            throw new Withheld();
        }
        return rows;
    }

    /** Whether {@link #whole} has failed. It counts as a denial. */
    public boolean isWithheld() {
        return failure instanceof Withheld;
    }

    /** Like {@link #then}, but spares the audit log a question that needs Get on the cluster. */
    public <N> Asked<N> thenUnlessWithheld(Supplier<N> question) {
        return isWithheld() ? thenIfAnswered(question) : then(question);
    }

    /** Asks the same server something that it would refuse if it has refused this. */
    public <N> Asked<N> thenIfAnswered(Supplier<N> question) {
        return failure != null ? new Asked<>(server, null, failure) : of(server, question);
    }

    /**
     * Takes silence for "not supported" if the server answers a request that all know. NameServers of RocketMQ 4.9.7 ignore what they don't know.
     */
    public Asked<T> unsupportedIfItAnswers(Supplier<?> usualQuestion) {
        return isSilent() && of(server, usualQuestion).answer().isPresent()
                ? new Asked<>(server, null, new Ignored())
                : this;
    }

    /** A part of the answer. */
    public <N> Asked<N> map(Function<T, N> part) {
        return new Asked<>(server, value == null ? null : part.apply(value), failure);
    }

    public String server() {
        return server;
    }

    public Optional<T> answer() {
        return Optional.ofNullable(value);
    }

    public Optional<MqException> failure() {
        return Optional.ofNullable(failure);
    }

    /** The answer that a check needs. Without one, the check is recorded as not made. */
    public <K> Optional<T> neededFor(K check, Gaps<K> findings) {
        if (failure != null) {
            findings.unchecked(check, reason(), server);
        }
        return answer();
    }

    /** A part of the answer that a check needs, and that some servers leave out. */
    public <K, N> Optional<N> neededFor(K check, Gaps<K> findings, Function<T, Optional<N>> part) {
        Optional<N> found = neededFor(check, findings).flatMap(part);
        if (value != null && found.isEmpty()) {
            findings.unchecked(check, Unknown.NOT_SUPPORTED, server);
        }
        return found;
    }

    /** Whether nothing came back, not even a refusal. */
    public boolean isSilent() {
        return failure != null
                && !(failure instanceof BrokerRefusedException
                        || failure instanceof Ignored
                        || isWithheld());
    }

    /** Whether the time ran out. A server that is slow does that, and one that has ended does not. */
    public boolean hasTimedOut() {
        return isSilent()
                && causes().anyMatch(
                                it ->
                                        it instanceof RemotingException.TimedOut
                                                || it instanceof TimeoutException
                                                || it instanceof SocketTimeoutException
                                                || String.valueOf(it.getMessage())
                                                        .contains("timed out"));
    }

    private Stream<Throwable> causes() {
        return Stream.<Throwable>iterate(failure, it -> it != null, Throwable::getCause);
    }

    /** Whether the server wants credentials, or other ones. */
    public boolean isDenied() {
        return failure != null && isDenial(failure);
    }

    /** Whether access control has refused a request, or caused a failure.  */
    public static boolean isDenial(Throwable failure) {
        if (failure instanceof BrokerRefusedException refusal) {
            return (refusal.code() == ResponseCode.NO_PERMISSION && !refusal.isUnsupported())
                    || Remarks.isDeniedByRocketMq4(refusal.getMessage());
        }
        return failure instanceof Withheld
                || (failure.getCause() != null && isDenial(failure.getCause()));
    }

    public boolean isUnsupported() {
        return failure instanceof Ignored
                || (failure instanceof BrokerRefusedException refusal && refusal.isUnsupported());
    }

    private Unknown reason() {
        if (isDenied()) {
            return Unknown.NOT_ALLOWED;
        }
        return isUnsupported() ? Unknown.NOT_SUPPORTED : Unknown.NO_ANSWER;
    }

    /** The innermost reason of the failure; empty if there is an answer. */
    public String problem() {
        String text = "";
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            text = cause.getMessage() == null ? text : cause.getMessage();
        }
        // Netty's native transport puts the system call before the reason.
        return text.replaceFirst("^\\w+\\(\\.\\.\\) failed[^:]*: ", "");
    }

    private static final class Withheld extends MqException {
        private static final long serialVersionUID = 1L;

        Withheld() {
            super(ErrorCategory.CALLER, "this user needs Get on the cluster");
        }
    }

    private static final class Ignored extends MqException {
        private static final long serialVersionUID = 1L;

        Ignored() {
            super(ErrorCategory.CALLER, "the server does not know the request");
        }
    }
}
