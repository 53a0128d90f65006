package io.apogeemq.client.consumer;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.lite.PopLiteRequestHeader;
import io.apogeemq.remoting.protocol.lite.PoppedLiteMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A consumer's lite topics at one master. They have no notifications, so a pop waits in their place. What it brings
 * is kept for the next {@link #pop}, and given back if none comes soon.
 *
 * <p>Threads: safe for any thread.
 */
final class LitePopSource extends PopSource {
    private static final Duration MAX_KEEP = Duration.ofSeconds(1);

    private final LiteSubscriptions subscriptions;
    private final Deque<Lease> kept = new ArrayDeque<>(); // guarded by itself
    private volatile int usualMessages = 1;

    LitePopSource(Shared shared, Place place, LiteSubscriptions subscriptions) {
        super(shared, place, FilterExpression.ALL);
        this.subscriptions = subscriptions;
    }

    @Override
    CompletableFuture<List<Lease>> pop(int maxMessages) {
        usualMessages = maxMessages;
        List<Lease> taken = new ArrayList<>();
        synchronized (kept) {
            while (taken.size() < maxMessages && !kept.isEmpty()) {
                taken.add(kept.remove());
            }
        }
        if (taken.isEmpty()) {
            return super.pop(maxMessages);
        }
        giveBackKept(); // another thread must not get the later messages of these lite topics
        onMessages();
        return CompletableFuture.completedFuture(wanted(taken));
    }

    /** Sends the subscriptions again; they report the outcome. */
    @Override
    void probe() {
        subscriptions.doubt(place.address());
        subscriptions.syncSoon();
    }

    @Override
    void retire() {
        super.retire();
        giveBackKept();
    }

    @Override
    void onQueueFree() {} // the waiting pop gets its next messages

    @Override
    RemotingCommand popRequest(int maxMessages, String attempt) {
        return request(maxMessages, Duration.ZERO, attempt);
    }

    private RemotingCommand request(int maxMessages, Duration wait, String attempt) {
        return RemotingCommand.request(
                RequestCode.POP_LITE_MESSAGE,
                new PopLiteRequestHeader(
                        shared.connections().clientId(),
                        shared.holder().group(),
                        topic(),
                        maxMessages,
                        shared.style().invisibleTime().toMillis(),
                        wait.toMillis(),
                        shared.connections().clock().millis(),
                        attempt,
                        false,
                        true));
    }

    @Override
    List<Lease> leasesIn(RemotingCommand response, long endNanos) {
        if (response.code() == ResponseCode.SUBSCRIPTION_NOT_EXIST) {
            probe();
            return List.of();
        }
        if (response.code() != ResponseCode.SUCCESS) {
            return super.leasesIn(response, endNanos);
        }
        return PoppedLiteMessage.allOf(response, place.brokerName()).stream()
                .map(
                        it ->
                                new Lease(
                                        shared.holder(),
                                        topic(),
                                        it.liteTopic(),
                                        it.popped(),
                                        endNanos,
                                        null))
                .toList();
    }

    @Override
    boolean stillWants(Lease lease) {
        return subscriptions.wants(lease.liteTopic());
    }

    @Override
    List<Lease> wanted(List<Lease> popped) {
        List<Lease> wanted = new ArrayList<>(popped.size());
        for (Lease lease : popped) {
            if (stillWants(lease)) {
                wanted.add(lease);
            } else {
                lease.giveBack();
            }
        }
        return wanted;
    }

    @Override
    CompletableFuture<Void> awaitMessages() {
        String attempt = nextAttempt();
        return call(
                        request(usualMessages, shared.timings().pullSuspend(), attempt),
                        shared.timings().pullTimeout())
                .thenAccept(response -> keep(read(response, endOfLease())))
                .whenComplete(
                        (done, failure) -> {
                            if (failure != null) {
                                onAnswerLost(attempt);
                            }
                        });
    }

    @Override
    void onAnswerLost(String attempt) {
        super.onAnswerLost(attempt);
        subscriptions.doubt(place.address());
    }

    private void keep(List<Lease> leases) {
        if (leases.isEmpty()) {
            return;
        }
        synchronized (kept) {
            kept.addAll(leases);
        }
        if (isRetired()) {
            giveBackKept();
            return;
        }
        Duration half = shared.style().invisibleTime().dividedBy(2);
        shared.connections()
                .timer()
                .after(
                        half.compareTo(MAX_KEEP) < 0 ? half : MAX_KEEP,
                        () -> {
                            synchronized (kept) {
                                if (kept.contains(leases.get(0))) {
                                    giveBackKept();
                                }
                            }
                        });
    }

    /** It only queues requests. If one fails, the message comes again when its time is over. */
    private void giveBackKept() {
        synchronized (kept) {
            kept.forEach(Lease::giveBack);
            kept.clear();
        }
    }
}
