package io.apogeemq.client.consumer;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.QueueCalls;
import io.apogeemq.client.connection.Registration;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.NoRouteException;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.TagExpression;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pop.NotificationRequestHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.transport.RemotingException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One topic at one master, which says when a pop may find messages.
 *
 * <p>Pops never wait. A waiting pop at each broker would lease messages that nobody has room for, and
 * hide them from the other members. What waits is a notification, which takes nothing.
 *
 * <pre>
 * ready --pop--> messages --> ready
 *                none     --> notification --answer--> ready
 *                failure  --> a second later: notification
 * </pre>
 *
 * <p>Threads: safe for any thread. Futures complete on io threads.
 */
class PopSource {
    private static final Logger log = LoggerFactory.getLogger(PopSource.class);

    /** Members compete for messages, so a few empty pops in a row are usual. */
    private static final int EMPTY_POPS_WITHOUT_DELAY = 4;

    /** What the sources of one consumer have in common. */
    record Shared(
            Lease.Holder holder,
            PopStyle style,
            ClientConnections connections,
            ConsumerTimings timings,
            Health health,
            Subscriptions subscriptions,
            Consumer<PopSource> onReady) {}

    /**
     * Where a source is. A new master is a new source.
     *
     * @param address empty while there is no master; then the source keeps asking for the route
     */
    record Place(String topic, String brokerName, String address) {}

    final Shared shared;
    final Place place;
    private final FilterExpression filter;
    private final Health.Part master;

    /** Apart from {@link #master}, because a broker may refuse pops and accept probes. */
    private final Health.Part pops;

    private volatile Registration probes = () -> {};
    private final AtomicBoolean isWatched = new AtomicBoolean();
    private final AtomicBoolean isFailing = new AtomicBoolean();
    private final AtomicBoolean wasRefused = new AtomicBoolean();
    private final AtomicInteger emptyPops = new AtomicInteger();

    /** Of an orderly pop without an answer. Repeating it unblocks the queues that it took. */
    private final AtomicReference<String> lostAttempt = new AtomicReference<>("");

    private volatile boolean isRetired;

    PopSource(Shared shared, Place place, FilterExpression filter) {
        this.shared = shared;
        this.place = place;
        this.filter = filter;
        this.master = Health.Part.master(place.topic(), place.address());
        this.pops = new Health.Part(place.topic(), "pops from " + place);
    }

    /** @param popsAtOnce whether a pop will soon show if the master works; else the application decides when */
    final void start(boolean popsAtOnce) {
        Duration period = shared.timings().pullRetryDelay();
        shared.health().expect(master);
        probes =
                shared.connections()
                        .timer()
                        .every(
                                popsAtOnce ? period : Duration.ZERO,
                                period,
                                () -> {
                                    if (!isRetired && !shared.health().isClear(master)) {
                                        probe();
                                    }
                                });
        wake();
    }

    /** Finds out whether the master serves this consumer, without taking a message. */
    void probe() {
        call(notification(Duration.ZERO), shared.connections().requestTimeout())
                .thenAccept(
                        response ->
                                QueueCalls.requireSuccess(
                                        "pop of topic '" + topic() + "'",
                                        place.address(),
                                        response))
                .whenComplete(
                        (done, failure) -> {
                            if (failure == null) {
                                shared.health().clear(master);
                            } else {
                                report(master, failure);
                            }
                        });
    }

    private void report(Health.Part part, Throwable failure) {
        if (!isRetired) {
            shared.health().fail(part, failure);
        }
    }

    final boolean hasCurrentFilter() {
        return shared.subscriptions().isCurrent(topic(), filter);
    }

    String topic() {
        return place.topic();
    }

    /** Ends the notifications. */
    void retire() {
        isRetired = true;
        probes.close();
        clearHealth();
    }

    private void clearHealth() {
        shared.health().clear(master);
        shared.health().clear(pops);
    }

    final boolean isRetired() {
        return isRetired;
    }

    /** An orderly listener is done with a queue. Apache's broker does not notify of that. */
    void onQueueFree() {
        wake();
    }

    /** Whether the listener is still to get a message that was popped earlier. */
    boolean stillWants(Lease lease) {
        return hasCurrentFilter();
    }

    /** Has the source asked soon. */
    void wake() {
        if (!isRetired) {
            shared.onReady().accept(this);
        }
    }

    /**
     * Takes the messages that are there. The result is empty if the broker is unavailable, and fails
     * only with a {@link BrokerRefusedException} that waiting won't cure: the second in a row, since
     * a broker that has just given up the topic refuses, too.
     */
    CompletableFuture<List<Lease>> pop(int maxMessages) {
        String attempt = nextAttempt();
        long endNanos = endOfLease();
        return call(popRequest(maxMessages, attempt), shared.connections().requestTimeout())
                .thenApply(response -> leases(response, endNanos))
                .exceptionally(failure -> onPopFailed(failure, attempt));
    }

    final long endOfLease() {
        return shared.connections().clock().nanoTime() + shared.style().invisibleTime().toNanos();
    }

    void onAnswerLost(String attempt) {
        lostAttempt.compareAndSet("", attempt);
    }

    final String nextAttempt() {
        if (!shared.style().isOrderly()) {
            return "";
        }
        String lost = lostAttempt.getAndSet("");
        return lost.isEmpty() ? UUID.randomUUID().toString() : lost;
    }

    RemotingCommand popRequest(int maxMessages, String attempt) {
        PopStyle style = shared.style();
        return RemotingCommand.request(
                        RequestCode.POP_MESSAGE,
                        new PopMessageRequestHeader(
                                shared.holder().group(),
                                place.topic(),
                                PopMessageRequestHeader.ANY_QUEUE,
                                maxMessages,
                                style.invisibleTime().toMillis(),
                                0,
                                0, // no time of birth: Apache's broker would compare it with its
                                // own clock
                                style.consumeFrom() == ConsumeFrom.CONSUME_FROM_FIRST_OFFSET
                                        ? PopMessageRequestHeader.FROM_FIRST
                                        : PopMessageRequestHeader.FROM_LAST,
                                filter.type(),
                                filter.toString(),
                                style.isOrderly(),
                                attempt,
                                false))
                .withMoreFields(
                        out -> out.put(PopMessageRequestHeader.MAX_RETRIES, style.maxRetries()));
    }

    private List<Lease> leases(RemotingCommand response, long endNanos) {
        List<Lease> popped = read(response, endNanos);
        wasRefused.set(false);
        clearHealth();
        if (isFailing.compareAndSet(true, false)) {
            log.info("pop succeeded again group={} source={}", shared.holder().group(), place);
        }
        if (!popped.isEmpty()) {
            onMessages();
        } else if (emptyPops.incrementAndGet() <= EMPTY_POPS_WITHOUT_DELAY) {
            watch();
        } else { // the broker announces messages that it does not give
            later(shared.timings().busyRetryDelay(), this::watch);
        }
        return wanted(popped);
    }

    final void onMessages() {
        emptyPops.set(0);
        wake();
    }

    final List<Lease> read(RemotingCommand response, long endNanos) {
        try {
            return leasesIn(response, endNanos);
        } finally {
            response.release();
        }
    }

    List<Lease> leasesIn(RemotingCommand response, long endNanos) {
        return switch (response.code()) {
            case ResponseCode.SUCCESS -> {
                List<Lease> leases = new ArrayList<>();
                PoppedMessage.allOf(response, place.brokerName())
                        .forEach(it -> addLease(leases, it, endNanos));
                yield leases;
            }
            case ResponseCode.POLLING_TIMEOUT,
                    ResponseCode.POLLING_FULL,
                    ResponseCode.SYSTEM_BUSY ->
                    List.of();
            default ->
                    throw new BrokerRefusedException(
                            "pop of topic '" + place.topic() + "'",
                            place.address(),
                            response.code(),
                            response.remark());
        };
    }

    /** An answer has the messages of one queue together. */
    private void addLease(List<Lease> ofAnswer, PoppedMessage popped, long endNanos) {
        Lease before = ofAnswer.isEmpty() ? null : ofAnswer.get(ofAnswer.size() - 1);
        ofAnswer.add(new Lease(shared.holder(), place.topic(), "", popped, endNanos, before));
    }

    /** A broker may compare only the hashes of tags, which can collide. */
    List<Lease> wanted(List<Lease> popped) {
        TagExpression tags = filter.tagExpression();
        List<Lease> wanted = new ArrayList<>(popped.size());
        for (Lease lease : popped) {
            if (!hasCurrentFilter()) {
                lease.giveBack();
            } else if (tags.matchesAll()
                    || lease.message().tags().filter(tags::matchesTag).isPresent()) {
                wanted.add(lease);
            } else {
                lease.ack(); // if that fails, it comes again and is dropped again
            }
        }
        return wanted;
    }

    private List<Lease> onPopFailed(Throwable failure, String attempt) {
        Throwable cause = RemotingException.causeOf(failure);
        onAnswerLost(attempt);
        onFailure(
                cause, cause instanceof BrokerRefusedException ? this::wakeIfRouted : this::watch);
        if (cause instanceof BrokerRefusedException refusal
                && refusal.category() == ErrorCategory.CALLER
                && refusal.code() != ResponseCode.TOPIC_NOT_EXIST
                && wasRefused.getAndSet(true)) {
            throw refusal;
        }
        return List.of();
    }

    /** A route without this source retires it. */
    private void wakeIfRouted() {
        shared.connections().routes().refresh(topic()).whenComplete((route, failure) -> wake());
    }

    /** After any answer a pop follows, which also finds the reason of a refusal. */
    private void watch() {
        if (isRetired || !isWatched.compareAndSet(false, true)) {
            return;
        }
        awaitMessages()
                .whenComplete(
                        (done, failure) -> {
                            isWatched.set(false);
                            if (failure == null
                                    || failure.getCause() instanceof BrokerRefusedException) {
                                wake();
                            } else {
                                onFailure(failure, this::watch); // a pop would hold up the others
                            }
                        });
    }

    /** Completes when a pop may find something. */
    CompletableFuture<Void> awaitMessages() {
        return call(notification(shared.timings().pullSuspend()), shared.timings().pullTimeout())
                .thenAccept(RemotingCommand::release);
    }

    private RemotingCommand notification(Duration wait) {
        var header =
                new NotificationRequestHeader(
                        shared.holder().group(),
                        place.topic(),
                        PopMessageRequestHeader.ANY_QUEUE,
                        wait.toMillis(),
                        shared.connections().clock().millis(),
                        shared.style().isOrderly(),
                        lostAttempt.get(),
                        filter.type(),
                        filter.toString());
        return RemotingCommand.request(RequestCode.NOTIFICATION, header);
    }

    private void onFailure(Throwable failure, Runnable next) {
        if (isRetired || shared.connections().isClosed()) {
            return;
        }
        report(failure instanceof BrokerRefusedException ? pops : master, failure);
        Duration delay = shared.timings().pullRetryDelay();
        if (isFailing.compareAndSet(false, true)) {
            log.warn(
                    "pop failed, retrying every {} ms group={} source={} reason={}",
                    delay.toMillis(),
                    shared.holder().group(),
                    place,
                    failure.toString());
        }
        shared.connections().routes().refresh(place.topic()); // there may be a new master
        later(delay, next);
    }

    final CompletableFuture<RemotingCommand> call(RemotingCommand request, Duration timeout) {
        if (place.address().isEmpty()) {
            return CompletableFuture.failedFuture(
                    NoRouteException.noUsableBroker(
                            place.topic(), "broker '" + place.brokerName() + "' has no master"));
        }
        try {
            return shared.connections().call(place.address(), request, timeout);
        } catch (RuntimeException e) { // such as an invalid address
            return CompletableFuture.failedFuture(e);
        }
    }

    private void later(Duration delay, Runnable task) {
        shared.connections().timer().after(delay, task);
    }
}
