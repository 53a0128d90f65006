package io.apogeemq.client.producer;

import io.apogeemq.client.connection.Registration;
import io.apogeemq.client.connection.RouteCache;
import io.apogeemq.client.connection.TopicRoute;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.FailedAttempt;
import io.apogeemq.client.error.NoRouteException;
import io.apogeemq.client.error.SendFailedException;
import io.apogeemq.client.error.TimedOutException;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.DedupFields;
import io.apogeemq.remoting.protocol.send.DedupFields.Place;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.protocol.send.SendMessageResponseHeader;
import io.apogeemq.remoting.transport.RemotingException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A request to store a message or a batch: selects a queue, sends to its broker, and retries until
 * the timeout if that can help.
 *
 * <p>Retries follow connection failures, timeouts, and refusals that other brokers may not repeat
 * (17, 14, 1, 2, 16, 204, 205, 1500). If its queue was chosen, all attempts go there to
 * keep the order. There is a delay between attempts to the same address. If other brokers remain,
 * an attempt gets half of the remaining time, so that a dead broker doesn't use up all of it. It
 * says so, or a broker that changes its role would hold the message for longer, and store it too.
 *
 * <p>If the outcome is unknown at a broker name that de-duplicates the topic, the send <em>stays</em>
 * there, since only that name recognises the repeat. These retries are harmless and not counted, so
 * they can outlast a failover. If there are other brokers, they get the last quarter of the time.
 *
 * <p>Threads: one step at a time, each on the thread that completed the previous one.
 */
final class SendAttempt implements BiConsumer<RemotingCommand, Throwable> {
    private static final Logger log = LoggerFactory.getLogger(SendAttempt.class);
    private static final long PAUSE_MILLIS = 50;
    static final Duration STALE_ROUTE = Duration.ofSeconds(1);
    private static final long STAYING_PAUSE_MILLIS = 200;
    private static final Duration STALE_ROUTE_WHILE_STAYING = Duration.ofMillis(200);
    private static final int MAX_LISTED_FAILURES = 20;
    private static final CommandHeader CAN_LEAVE =
            out -> out.put(SendMessageRequestHeader.CAN_LEAVE, true);

    /** Gets the receipt or the failure, once; must not throw. A send that is not confirmed has both. */
    interface Listener {
        /**
         * @param places of each message; empty if they follow each other, and after a failure
         */
        void done(SendReceipt receipt, List<Place> places, Throwable failure);
    }

    private final Sender sender;
    private final OutgoingMessage message;
    private final boolean keepsQueue;
    private final long timeoutNanos;
    private final long deadlineNanos;
    private final Listener whenDone;

    private List<FailedAttempt> failures = List.of(); // mutable after the first failure
    private int tries; // without those made while staying
    private int triesWhileStaying;
    private boolean isStaying;
    private MessageQueue queue; // of the latest attempt; null: not selected yet
    private String address = ""; // of the latest attempt
    private long triedNanos;
    private Throwable lastFailure;
    private boolean mayBeStored;
    private boolean routeRefreshed;
    private boolean isPacked; // the latest attempt
    private boolean wasRefusedPacked;

    SendAttempt(
            Sender sender,
            OutgoingMessage message,
            boolean keepsQueue,
            long timeoutNanos,
            long deadlineNanos,
            Listener whenDone) {
        this.sender = sender;
        this.message = message;
        this.keepsQueue = keepsQueue;
        this.timeoutNanos = timeoutNanos;
        this.deadlineNanos = deadlineNanos;
        this.whenDone = whenDone;
    }

    private void start() {
        Optional<TopicRoute> known = routes().cachedForSending(message.topic());
        if (known.isPresent()) {
            tryOnce(known.get());
        } else {
            tryWhenKnown(routes().routeForSending(message.topic()));
        }
    }

    /**
     * Starts the send without blocking.
     *
     * @param first the queue for the first attempt; null: not selected yet
     */
    void startAt(MessageQueue first) {
        queue = first;
        start();
    }

    private void tryWhenKnown(CompletableFuture<TopicRoute> route) {
        CompletableFuture<TopicRoute> inTime = new CompletableFuture<>();
        Runnable giveUp = () -> inTime.completeExceptionally(timedOut(lastFailure));
        Registration guard = sender.timer().after(Duration.ofNanos(leftNanos()), giveUp, giveUp);
        route.whenComplete(
                (found, failure) -> {
                    if (failure != null) {
                        inTime.completeExceptionally(RemotingException.causeOf(failure));
                    } else {
                        inTime.complete(found);
                    }
                });
        inTime.whenComplete(
                (found, failure) -> {
                    guard.close();
                    if (failure != null && isStaying && leftNanos() > 0) {
                        goOn(failure, true); // the route is gone while the topic has no master
                    } else if (failure != null) {
                        fail(failures.isEmpty() ? failure : failedFor(failure));
                    } else {
                        tryOnce(found);
                    }
                });
    }

    private void tryOnce(TopicRoute route) {
        if (isStaying && leftNanos() == 0) {
            fail(failedFor(timedOut(lastFailure)));
            return;
        }
        try {
            isStaying = isStaying && stayNanos(route) > 0;
            if (!isStaying && !chooseQueue(route)) {
                return;
            }
            address = route.masterAddress(queue.brokerName()).orElse("");
            triedNanos = sender.clock().nanoTime();
            tries += isStaying ? 0 : 1;
            if (address.isEmpty()) {
                goOn(sender.noMaster(queue), true);
                return;
            }
            RemotingCommand request =
                    !isStaying && canLeave(route) ? request().withMoreFields(CAN_LEAVE) : request();
            sender.call(address, request, attemptTime(route)).whenComplete(this);
        } catch (Throwable t) { // its line waits for the outcome
            fail(t);
        }
    }

    private RemotingCommand request() {
        isPacked =
                message.canBePacked()
                        && !wasRefusedPacked
                        && sender.packingBrokers().contains(message.topic(), queue.brokerName());
        OutgoingMessage sent = isPacked ? message.packed(sender.batchCompression()) : message;
        return sent.request(sender.group(), queue, sender.clock().millis());
    }

    /** Returns false if the route must be refreshed first. */
    private boolean chooseQueue(TopicRoute route) {
        List<MessageQueue> queues = route.publishQueues();
        if (queues.isEmpty()) {
            if (routeRefreshed) {
                throw NoRouteException.noUsableBroker(message.topic(), route.whyNotWritable());
            }
            routeRefreshed = true;
            tryWhenKnown(routes().refreshForSending(message.topic()));
            return false;
        }
        if (queue == null || (!keepsQueue && tries > 0)) {
            queue = sender.rotation().take(queues, queue == null ? "" : queue.brokerName());
        }
        return true;
    }

    /** How much longer the send may stay with its broker name. */
    private long stayNanos(TopicRoute route) {
        boolean hasOthers =
                !keepsQueue
                        && tries <= sender.maxRetries()
                        && route.publishQueues().stream()
                                .anyMatch(it -> !it.brokerName().equals(queue.brokerName()));
        return hasOthers ? leftNanos() - timeoutNanos / 4 : Long.MAX_VALUE;
    }

    private Duration attemptTime(TopicRoute route) {
        if (isStaying) { // a master that hangs must leave time for its successor
            long half = Math.max(leftNanos() / 2, Math.min(leftNanos(), timeoutNanos / 4));
            return Duration.ofNanos(Math.max(0, Math.min(half, stayNanos(route))));
        }
        return Duration.ofNanos(canLeave(route) ? leftNanos() / 2 : leftNanos());
    }

    /** Whether another broker would get the next attempt. */
    private boolean canLeave(TopicRoute route) {
        return !keepsQueue && tries <= sender.maxRetries() && route.publishBrokers() > 1;
    }

    /** Handles the response or failure of an attempt. Called on an io thread. */
    @Override
    public void accept(RemotingCommand response, Throwable failure) {
        try {
            if (failure != null) {
                onNoAnswer(RemotingException.causeOf(failure));
                return;
            }
            try {
                onAnswer(response);
            } finally {
                response.release();
            }
        } catch (RuntimeException e) { // an invalid response or a bug
            mayBeStored = true;
            goOn(e, false);
        }
    }

    private void onAnswer(RemotingCommand response) {
        long tookMillis = tookMillis();
        int code = response.code();
        if (SendStatus.isStored(code)) {
            if (code == ResponseCode.SUCCESS) {
                sender.latency().answered(queue.brokerName(), tookMillis);
            } else {
                sender.latency().notConfirmed(queue.brokerName());
            }
            SendMessageResponseHeader header = SendMessageResponseHeader.read(response.fields());
            if (header.traceOn()) { // brokers can switch tracing off
                sender.trace(message, address, tookMillis, header.regionId(), header.msgId());
            }
            DedupFields dedup = DedupFields.read(response.fields());
            sender.dedupBrokers().answered(message.topic(), queue.brokerName(), dedup.isOn());
            boolean packs = response.fields().booleanOr(SendMessageResponseHeader.PACKED, false);
            sender.packingBrokers().answered(message.topic(), queue.brokerName(), packs);
            SendReceipt receipt = receipt(code, header, dedup.places());
            whenDone.done(
                    receipt,
                    dedup.places(),
                    code == ResponseCode.SUCCESS ? null : notConfirmed(receipt));
            return;
        }
        if (isPacked
                && (code == ResponseCode.MESSAGE_ILLEGAL || code == ResponseCode.SYSTEM_ERROR)) {
            wasRefusedPacked = true; // the topic or the broker may have been replaced
            if (code == ResponseCode.MESSAGE_ILLEGAL) {
                tries = Math.max(0, tries - (isStaying ? 0 : 1));
                start();
                return;
            }
        }
        BrokerRefusedException refused =
                new BrokerRefusedException(
                        "send to topic '" + message.topic() + "'",
                        address,
                        code,
                        response.remark());
        if (refused.category() == ErrorCategory.BUSY) {
            sender.latency().busy(queue.brokerName());
        }
        if (code == ResponseCode.TOPIC_NOT_EXIST || code == ResponseCode.NO_PERMISSION) {
            routes().refreshIfOlderThan(message.topic(), STALE_ROUTE);
        }
        goOn(refused, isWorthRetrying(code));
    }

    private void onNoAnswer(Throwable failure) {
        if (failure instanceof RemotingException.ConnectFailed) {
            sender.latency().failed(queue.brokerName());
        } else if (failure instanceof RemotingException.TimedOut
                || failure instanceof RemotingException.Closed) {
            mayBeStored = true;
            isStaying = isStaying || mayBeginToStay();
            sender.latency().failed(queue.brokerName());
        }
        if (failure instanceof RemotingException) {
            routes().refreshIfOlderThan(message.topic(), STALE_ROUTE);
        }
        goOn(failure, failure instanceof RemotingException);
    }

    private boolean mayBeginToStay() {
        return triesWhileStaying == 0
                && sender.maxRetries() > 0
                && sender.dedupBrokers().contains(message.topic(), queue.brokerName());
    }

    private void goOn(Throwable failure, boolean isWorthRetrying) {
        lastFailure = failure;
        sender.trace(message, address, tookMillis(), "", "");
        noteFailure(outcome(failure));
        log.debug(
                "send attempt failed topic={} broker={} attempt={} reason={}",
                message.topic(),
                queue.brokerName(),
                tries,
                failure.getMessage());
        if (sender.isClosed()) {
            fail(sender.closedError());
        } else if (!isWorthRetrying || (tries > sender.maxRetries() && !isStaying)) {
            fail(
                    failedFor(
                            failure instanceof RemotingException.TimedOut
                                    ? timedOut(failure)
                                    : failure));
        } else if (leftNanos() <= 0) {
            fail(failedFor(timedOut(failure)));
        } else if (isStaying) {
            tryAgainStaying();
        } else {
            tryAgain();
        }
    }

    private void noteFailure(String outcome) {
        if (failures.isEmpty()) {
            failures = new ArrayList<>();
        } else if (failures.size() == MAX_LISTED_FAILURES) {
            failures.remove(MAX_LISTED_FAILURES - 1);
        }
        failures.add(
                new FailedAttempt(
                        queue.brokerName() + (address.isEmpty() ? "" : '@' + address),
                        outcome,
                        tookMillis()));
    }

    private SendNotConfirmedException notConfirmed(SendReceipt receipt) {
        noteFailure("stored with status " + receipt.status());
        return new SendNotConfirmedException(receipt, failures);
    }

    /**
     * Retries immediately at another broker, or after a delay at the same one, which may recover.
     */
    private void tryAgain() {
        TopicRoute route = routes().cachedForSending(message.topic()).orElse(null);
        if (route != null && !keepsQueue && route.publishBrokers() > 1) {
            tryOnce(route);
            return;
        }
        tryAfter(PAUSE_MILLIS << (2 * tries - 2), leftNanos() / 2);
    }

    /** Looks for a new master meanwhile. No pause reaches into the last quarter of the time. */
    private void tryAgainStaying() {
        routes().refreshIfOlderThan(message.topic(), STALE_ROUTE_WHILE_STAYING);
        long pauseMillis = triesWhileStaying++ == 0 ? PAUSE_MILLIS : STAYING_PAUSE_MILLIS;
        long stayNanos =
                routes().cachedForSending(message.topic())
                        .map(this::stayNanos)
                        .orElse(Long.MAX_VALUE);
        long untilLastQuarter = leftNanos() - timeoutNanos / 4;
        long maxNanos = untilLastQuarter > 0 ? untilLastQuarter : leftNanos();
        tryAfter(pauseMillis, stayNanos > 0 ? maxNanos : 0);
    }

    private void tryAfter(long pauseMillis, long maxNanos) {
        long pauseNanos = Math.min(maxNanos, TimeUnit.MILLISECONDS.toNanos(pauseMillis));
        sender.timer()
                .after(
                        Duration.ofNanos(pauseNanos),
                        () -> tryWhenKnown(routes().routeForSending(message.topic())),
                        () -> fail(sender.closedError()));
    }

    private SendReceipt receipt(int code, SendMessageResponseHeader header, List<Place> places) {
        return new SendReceipt(
                SendStatus.ofResponse(code),
                places.isEmpty() ? message.ids() : storedIds(places),
                message.offsetIds(header.msgId()),
                new MessageQueue(message.topic(), queue.brokerName(), header.queueId()),
                header.queueOffset(),
                header.transactionId(),
                header.regionId(),
                Optional.of(header.recallHandle()).filter(handle -> !handle.isEmpty()));
    }

    /** A message that repeats the keys of another is stored under that one's id. */
    private List<String> storedIds(List<Place> places) {
        List<String> ids = new ArrayList<>(message.ids());
        for (int i = 0; i < ids.size(); i++) {
            if (!places.get(i).otherId().isEmpty()) {
                ids.set(i, places.get(i).otherId());
            }
        }
        return ids;
    }

    private void fail(Throwable failure) {
        whenDone.done(null, List.of(), failure);
    }

    private SendFailedException failedFor(Throwable cause) {
        return new SendFailedException(message.topic(), failures, mayBeStored, cause);
    }

    private TimedOutException timedOut(Throwable last) {
        String what = "send to topic '" + message.topic() + "'";
        long timeoutMillis = TimeUnit.NANOSECONDS.toMillis(timeoutNanos);
        return last == null
                ? new TimedOutException(what, timeoutMillis)
                : new TimedOutException(what, timeoutMillis, last);
    }

    private RouteCache routes() {
        return sender.routes();
    }

    private long leftNanos() {
        return Math.max(0, deadlineNanos - sender.clock().nanoTime());
    }

    private long tookMillis() {
        return TimeUnit.NANOSECONDS.toMillis(sender.clock().nanoTime() - triedNanos);
    }

    private static boolean isWorthRetrying(int code) {
        return switch (code) {
            case ResponseCode.TOPIC_NOT_EXIST,
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    ResponseCode.SYSTEM_ERROR,
                    ResponseCode.SYSTEM_BUSY,
                    ResponseCode.NO_PERMISSION,
                    ResponseCode.NO_BUYER_ID,
                    ResponseCode.NOT_IN_CURRENT_UNIT,
                    ResponseCode.GO_AWAY ->
                    true;
            default -> false;
        };
    }

    private static String outcome(Throwable failure) {
        if (failure instanceof BrokerRefusedException refused) {
            return "refused with code "
                    + refused.code()
                    + " "
                    + ResponseCode.nameOf(refused.code())
                    + (refused.remark().isEmpty() ? "" : " '" + refused.remark() + "'");
        }
        return String.valueOf(failure.getMessage());
    }
}
