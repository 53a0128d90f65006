package io.apogeemq.namesrv.controller.raft;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.controller.RaftMessageRequestHeader;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends this member's calls to the others, and waits as long as the {@link ElectionTimeout} advises.
 *
 * <p>Threads: safe for any thread. Futures complete on an io thread.
 */
final class PeerCalls {
    private static final Logger log = LoggerFactory.getLogger(PeerCalls.class);
    private static final long MIN_TIMEOUT_MILLIS = 1_000;
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(ElectionTimeout.LONGEST_MILLIS);

    private final Caller client;
    private final Roster roster;
    private final Function<RaftCall, RaftMessageRequestHeader> headers;
    private final Supplier<RaftServer.Division> division;
    private final ElectionTimeout election;
    private final Set<String> failed = ConcurrentHashMap.newKeySet(); // since the last probe
    private final LogThrottle unreachable = new LogThrottle(Duration.ofMinutes(1), Clock.SYSTEM);

    PeerCalls(
            Caller client,
            Roster roster,
            Function<RaftCall, RaftMessageRequestHeader> headers,
            Supplier<RaftServer.Division> division) {
        this.client = client;
        this.roster = roster;
        this.headers = headers;
        this.division = division;
        this.election = new ElectionTimeout(Clock.SYSTEM, roster::isMajorityWith);
    }

    long electionMillis() {
        DivisionInfo info = division.get().getInfo();
        election.onTerm(info.getCurrentTerm(), info.getLeaderId() != null);
        return election.millis(roster.others());
    }

    Duration timeout() {
        return Duration.ofMillis(Math.max(MIN_TIMEOUT_MILLIS, 2 * electionMillis()));
    }

    /** Fails with an {@link UncheckedIOException} if the member is unknown or refuses. */
    CompletableFuture<byte[]> send(RaftCall call, String id, byte[] body, Duration timeout) {
        String address = roster.address(id).orElse("");
        if (address.isEmpty()) {
            return CompletableFuture.failedFuture(failure("no address of member " + id));
        }
        var request = RemotingCommand.request(RequestCode.RAFT_MESSAGE, headers.apply(call), body);
        return client.ask(address, request, timeout)
                .thenApply(response -> bodyOf(response, call, address));
    }

    private static byte[] bodyOf(Response response, RaftCall call, String address) {
        if (!response.isSuccess()) {
            throw failure("member '" + address + "' refused " + call + ": " + response.remark());
        }
        return response.body();
    }

    private static UncheckedIOException failure(String text) {
        return new UncheckedIOException(new IOException(text));
    }

    /** Measures a call that was just sent, and that waits for no disk. */
    void measure(String id, CompletableFuture<?> answer) {
        long start = System.nanoTime();
        answer.whenComplete(
                (done, failure) -> {
                    if (failure == null) {
                        election.onAnswer(
                                id, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
                    } else {
                        election.onFailure(id);
                    }
                });
    }

    byte[] await(String id, CompletableFuture<byte[]> answer) throws IOException {
        try {
            return answer.get();
        } catch (ExecutionException e) {
            failed.add(id);
            if (e.getCause() instanceof UncheckedIOException refused) {
                throw refused.getCause();
            }
            unreachable.warn(
                    log, "another controller does not answer: {}", e.getCause().getMessage());
            throw new IOException(e.getCause().getMessage(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted in a call to " + id);
        }
    }

    /** While any member is slow or fails, finds out who answers at each address and how fast. Call it each second. */
    void probe() {
        Set<String> ids = new HashSet<>(failed);
        failed.removeAll(ids);
        Set<String> others = roster.others();
        if (others.stream().anyMatch(election::isInDoubt)) {
            ids.addAll(others);
        }
        for (String id : ids) {
            roster.address(id).ifPresent(address -> probe(id, address));
        }
    }

    private void probe(String id, String address) {
        measure(
                id,
                PeerStatus.ask(client, address, PROBE_TIMEOUT)
                        .thenAccept(status -> requireMember(id, address, status)));
    }

    private void requireMember(String id, String address, PeerStatus status) {
        if (!status.id().equals(id)) {
            client.disconnect(address); // it would outlast the correction of the name
            if (unreachable.pass() != LogThrottle.SUPPRESSED) {
                log.warn(
                        "an address leads to another controller; check DNS if this lasts address={} expected={} found={}",
                        address,
                        id,
                        status.id());
            }
            throw failure("another controller answers");
        }
    }
}
