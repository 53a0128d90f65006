package io.apogeemq.namesrv.route;

import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.transport.RemotingException;
import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Asks one server the same question again and again. Silence is counted in turns of the {@link PeerWatch}, so a pause of
 * this process counts as one.
 *
 * <p>Threads: confined to {@code peers}.
 */
final class PeerProbe<T> {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int SILENT_TURNS = 5;
    private static final int FRESH_TURNS = 2;

    private CompletableFuture<Optional<T>> asked; // null: no question is open
    private Optional<T> answer = Optional.empty();
    private Throwable failure; // null: the last question was answered
    private int missedTurns;
    private boolean hasEnded;
    private boolean isLostToAll;

    void ask(
            Caller caller,
            String address,
            Supplier<RemotingCommand> request,
            Function<Response, T> read) {
        if (asked == null) {
            asked =
                    caller.ask(address, request.get(), TIMEOUT)
                            .thenApply(it -> Optional.of(it).filter(Response::isSuccess).map(read));
        }
    }

    /** Call once in each turn. */
    void collect() {
        if (asked == null) {
            return;
        }
        missedTurns++;
        if (asked.isDone()) {
            failure = asked.handle((any, thrown) -> thrown).join();
            answer = failure == null ? asked.join() : Optional.empty();
            asked = null;
            if (failure == null) {
                missedTurns = 0;
                hasEnded = false;
                isLostToAll = false;
            }
        }
    }

    /** Empty if it is old, or was a refusal. */
    Optional<T> answer() {
        return missedTurns <= FRESH_TURNS ? answer : Optional.empty();
    }

    /** Without a failure, it may be the own io thread that stands still. */
    boolean isSilent() {
        return missedTurns >= SILENT_TURNS && failure != null;
    }

    /** A firewall may refuse connections too, but then the node's brokers stay registered until they time out. */
    void noteBrokersGone() {
        if (failure != null && missedTurns < SILENT_TURNS) {
            Throwable cause = RemotingException.causeOf(failure).getCause();
            hasEnded |=
                    cause instanceof ConnectException
                            && !(cause instanceof ConnectTimeoutException);
        }
    }

    void noteHeardByOthers(boolean isHeard) {
        isLostToAll = isSilent() && !isHeard;
    }

    /** Whether its process was seen to end, or the other nodes had lost it too. */
    boolean isGone() {
        return hasEnded || isLostToAll;
    }
}
