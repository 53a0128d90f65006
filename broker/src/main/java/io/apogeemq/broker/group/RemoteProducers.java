package io.apogeemq.broker.group;

import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.RemotingException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Reaches producers through the other members of the replica set. Apache's producers send heartbeats only to the
 * master of their route, so for a while after a change of the lead only the former master knows them.
 *
 * <p>Threads: any; does not block.
 */
public final class RemoteProducers {
    private static final String IS_ABSENT = "absent";

    /** For each member, so that a silent one does not hold up the others. */
    private static final long MAX_BYTES_IN_FLIGHT = 16 << 20;

    private static final int REQUEST_BYTES = 4096;

    private final Caller client;
    private final Supplier<List<String>> members;
    private final Map<String, Long> bytesInFlight = new ConcurrentHashMap<>();

    /** @param members their addresses; must not block */
    public RemoteProducers(Caller client, Supplier<List<String>> members) {
        this.client = client;
        this.members = members;
    }

    public boolean mayExist() {
        return !members.get().isEmpty();
    }

    /** How a member answers if the producer is not connected to it. */
    public static void answerAbsent(Reply reply) {
        reply.succeed(out -> out.put(IS_ABSENT, true));
    }

    /**
     * Asks all members at once. Completes with the first success; otherwise with a refusal or a failure, and empty if
     * no member that can be reached has the producer.
     */
    public CompletableFuture<Optional<Response>> ask(
            int code, CommandHeader header, byte[] body, Duration timeout) {
        return ask(members.get(), code, header, body, timeout);
    }

    /** The same for any brokers. */
    public CompletableFuture<Optional<Response>> ask(
            List<String> brokers, int code, CommandHeader header, byte[] body, Duration timeout) {
        var result = new CompletableFuture<Optional<Response>>();
        List<CompletableFuture<Optional<Response>>> answers = new ArrayList<>();
        for (String member : brokers) {
            answers.add(
                    ask(member, code, header, body, timeout)
                            .thenApply(
                                    answer -> {
                                        if (answer.filter(Response::isSuccess).isPresent()) {
                                            result.complete(answer);
                                        }
                                        return answer;
                                    }));
        }
        CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .whenComplete(
                        (all, failure) -> {
                            if (failure != null) {
                                result.completeExceptionally(failure);
                            } else {
                                result.complete(
                                        answers.stream()
                                                .flatMap(it -> it.join().stream())
                                                .findFirst());
                            }
                        });
        return result;
    }

    private CompletableFuture<Optional<Response>> ask(
            String member, int code, CommandHeader header, byte[] body, Duration timeout) {
        if (bytesInFlight.getOrDefault(member, 0L) > MAX_BYTES_IN_FLIGHT) {
            return CompletableFuture.failedFuture(
                    RequestRefused.busy("too much is on its way to member '" + member + "'"));
        }
        long bytes = (long) REQUEST_BYTES + body.length;
        count(member, bytes);
        return client.ask(member, RemotingCommand.request(code, header, body), timeout)
                .thenApply(it -> Optional.of(it).filter(RemoteProducers::hasProducer))
                .whenComplete((answer, failure) -> count(member, -bytes))
                .exceptionallyCompose(
                        failure ->
                                failure.getCause() instanceof RemotingException.ConnectFailed
                                        ? CompletableFuture.completedFuture(Optional.empty())
                                        : CompletableFuture.failedFuture(failure));
    }

    private static boolean hasProducer(Response answer) {
        return !answer.isUnsupported() && !answer.fields().booleanOr(IS_ABSENT, false);
    }

    private void count(String member, long bytes) {
        bytesInFlight.merge(member, bytes, (old, more) -> old + more == 0 ? null : old + more);
    }
}
