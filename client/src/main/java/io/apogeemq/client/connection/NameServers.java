package io.apogeemq.client.connection;

import io.apogeemq.client.error.FailedAttempt;
import io.apogeemq.client.error.NameServersUnreachableException;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.LateConnections;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.route.NodeLookup;
import io.apogeemq.remoting.transport.RemotingException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to one NameServer after another until one responds. Starts with the last one that
 * worked, initially a random one.
 *
 * <p>NameServers don't share data, and a restarted one is incomplete. So a topic is only missing if
 * all reachable NameServers say so. After a timeout, a connection failure or SYSTEM_ERROR, requests
 * stay with the next NameServer.
 *
 * <p>Threads: safe for any thread. Futures complete on io threads.
 */
public final class NameServers {
    private static final Logger log = LoggerFactory.getLogger(NameServers.class);
    private static final long SHORTEST_ATTEMPT_MILLIS = 1000;
    private static final long LAST_RESORT_NANOS = Duration.ofSeconds(10).toNanos();

    /** A cut-off NameServer that had the best answer. For a while, nobody waits for the others again. */
    private record LastResort(String address, long sinceNanos) {}

    private final Supplier<NameServerList> lists;
    private final Caller client;
    private final Duration timeout;
    private final Clock clock;
    private final AtomicInteger current;
    private volatile LastResort lastResort = new LastResort("", 0);

    NameServers(Supplier<NameServerList> lists, Caller client, Duration timeout, Clock clock) {
        this.lists = lists;
        this.client = client;
        this.timeout = timeout;
        this.clock = clock;
        this.current =
                new AtomicInteger(
                        new SplittableRandom(clock.nanoTime()).nextInt(addressList().size()));
    }

    /** Limits all attempts to about the time of one call, so that a send survives a dead NameServer. */
    private Duration attemptTimeout(int attempts) {
        long each = timeout.toMillis() / attempts;
        return Duration.ofMillis(
                Math.min(timeout.toMillis(), Math.max(SHORTEST_ATTEMPT_MILLIS, each)));
    }

    /** The addresses, separated by semicolons. */
    public String addresses() {
        return lists.get().text();
    }

    /** Every address, as configured. */
    public List<String> addressList() {
        return lists.get().addresses();
    }

    /**
     * Sends a request to the NameServers until one responds successfully.
     *
     * <p>Returns that response, or the last refusal if all reachable NameServers refused. The
     * caller releases the detached command. Fails with {@link NameServersUnreachableException}.
     *
     * @param request creates the request for each attempt
     */
    public CompletableFuture<RemotingCommand> call(Supplier<RemotingCommand> request) {
        Inquiry inquiry = new Inquiry(request);
        inquiry.askNext();
        return inquiry.answer;
    }

    /** A request on its way through the list. Threads: confined to one step at a time. */
    private final class Inquiry {
        private final Supplier<RemotingCommand> request;
        private final NameServerList list = lists.get();
        private final int start;
        private final CompletableFuture<RemotingCommand> answer = new CompletableFuture<>();
        private final List<FailedAttempt> failures = new ArrayList<>();
        private final LateConnections late = new LateConnections(client, clock);
        private RemotingCommand refusal; // null: no refusal yet
        private int asked;
        private int cutOffIndex = -1; // whose answer stands in for the refusal
        private boolean hasMetSilence;
        private boolean hasTimedOut;

        Inquiry(Supplier<RemotingCommand> request) {
            this.request = request;
            this.start = current.updateAndGet(it -> it % list.addresses().size());
        }

        void askNext() {
            int count = list.addresses().size();
            Optional<String> again = late.take();
            if (again.isEmpty() && asked == count && refusal == null) {
                again = late.unfinished();
            }
            if (again.isEmpty() && asked == count) {
                finish();
                return;
            }
            int index =
                    again.isPresent()
                            ? list.addresses().indexOf(again.get())
                            : (start + asked++) % count;
            String address = list.addresses().get(index);
            long began = clock.nanoTime();
            client.call(address, request.get(), attemptTimeout(count))
                    .whenComplete(
                            (response, failure) -> {
                                if (failure != null) {
                                    hasMetSilence = true;
                                    hasTimedOut |=
                                            RemotingException.causeOf(failure)
                                                    instanceof RemotingException.TimedOut;
                                    late.noteFailure(address, began, attemptTimeout(count));
                                    leave(index, failure.getMessage(), began);
                                } else {
                                    judge(index, response, began);
                                }
                            });
        }

        private void judge(int index, RemotingCommand response, long began) {
            if (response.fields().booleanOr(NodeLookup.CUT_OFF, false)) {
                judgeCutOff(index, response, began);
            } else if (response.code() == ResponseCode.SUCCESS) {
                dropRefusal();
                prefer(index);
                answer.complete(response);
            } else if (response.code() == ResponseCode.SYSTEM_ERROR) {
                String text = "answered " + response.code() + " '" + response.remark() + "'";
                response.release();
                leave(index, text, began);
            } else {
                dropRefusal();
                refusal = response;
                askNext();
            }
        }

        /** Such an answer counts only if no other comes. */
        private void judgeCutOff(int index, RemotingCommand response, long began) {
            LastResort last = lastResort;
            if (refusal == null
                    && last.address().equals(list.addresses().get(index))
                    && began - last.sinceNanos() < LAST_RESORT_NANOS) {
                answer.complete(response);
                return;
            }
            if (refusal == null || (cutOffIndex >= 0 && response.code() == ResponseCode.SUCCESS)) {
                dropRefusal();
                refusal = response;
                cutOffIndex = index;
            } else {
                response.release();
            }
            leave(index, "its node is cut off from the others", began);
        }

        private void leave(int index, String outcome, long began) {
            String address = list.addresses().get(index);
            long tookMillis = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - began);
            failures.add(new FailedAttempt(address, outcome, tookMillis));
            int next = (index + 1) % list.addresses().size();
            if (next != index && current.compareAndSet(index, next)) {
                log.warn(
                        "NameServer does not answer, trying the next one address={} next={}"
                                + " reason={}",
                        address,
                        list.addresses().get(next),
                        outcome);
            }
            askNext();
        }

        private void prefer(int index) {
            if (!failures.isEmpty()) {
                current.set(index);
            }
        }

        private void finish() {
            if (cutOffIndex >= 0 && hasMetSilence) {
                lastResort = new LastResort(list.addresses().get(cutOffIndex), clock.nanoTime());
                current.set(cutOffIndex);
            }
            if (refusal != null) {
                answer.complete(refusal);
            } else {
                answer.completeExceptionally(
                        hasTimedOut
                                ? NameServersUnreachableException.afterTimeout(failures)
                                : new NameServersUnreachableException(failures));
            }
        }

        private void dropRefusal() {
            if (refusal != null) {
                refusal.release();
                refusal = null;
                cutOffIndex = -1;
            }
        }
    }
}
