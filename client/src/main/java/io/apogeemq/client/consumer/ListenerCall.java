package io.apogeemq.client.consumer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.message.MessageExt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes messages to the application's listener: decompressed, under their original topic, with the number
 * of earlier deliveries. Exceptions and null count as failures.
 *
 * <p>Threads: safe for any thread.
 */
final class ListenerCall {
    private static final Logger log = LoggerFactory.getLogger(ListenerCall.class);

    /** Every twelfth failure of the same messages is logged: about one a minute. */
    private static final int LOGGED_FAILURES = 12;

    private final String group;
    private final BatchListener listener;
    private final ReceivedMessages received;

    /** The listener of an application that wants single messages. */
    record OneByOne(MessageListener listener) implements BatchListener {
        @Override
        public ConsumeResult consume(List<MessageExt> messages) throws Exception {
            return listener.consume(messages.get(0));
        }
    }

    ListenerCall(String group, BatchListener listener, ReceivedMessages received) {
        this.received = requireNonNull(received, "received");
        this.group = requireNonNull(group, "group");
        this.listener = requireNonNull(listener, "listener");
    }

    /** Calls the listener; a failure of any kind is {@link ConsumeResult#RETRY_LATER}. */
    ConsumeResult call(List<MessageExt> messages, int failuresBefore) {
        try {
            ConsumeResult result = callOnce(messages, failuresBefore);
            if (result == null) {
                throw new NullPointerException("the listener returned null, not a ConsumeResult");
            }
            return result;
        } catch (Throwable failure) { // the boundary to the application's code
            if (failure instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            report(messages, failuresBefore, failure);
            return ConsumeResult.RETRY_LATER.because(textOf(failure));
        }
    }

    private static String textOf(Throwable failure) {
        try {
            return String.valueOf(failure.toString());
        } catch (RuntimeException e) { // that is the application's code too
            return failure.getClass().getName();
        }
    }

    /** Calls the listener and propagates its exceptions. */
    ConsumeResult callOnce(List<MessageExt> messages, int failuresBefore) throws Exception {
        if (listener instanceof OneByOne single) { // saves a list for each message
            return single.listener().consume(shown(messages.get(0), failuresBefore));
        }
        List<MessageExt> shown = new ArrayList<>(messages.size());
        for (int i = 0; i < messages.size(); i++) {
            shown.add(shown(messages.get(i), failuresBefore));
        }
        return listener.consume(shown);
    }

    void reportLate(List<MessageExt> messages, Duration timeout) {
        MessageExt first = messages.get(0);
        log.warn(
                "listener takes too long, messages will be redelivered; raise consumeTimeout if it"
                        + " needs more time group={} topic={} msgId={} queueId={} queueOffset={}"
                        + " count={} timeoutMillis={}",
                group,
                first.topic(),
                first.msgId(),
                first.queueId(),
                first.queueOffset(),
                messages.size(),
                timeout.toMillis());
    }

    private MessageExt shown(MessageExt stored, int failuresBefore) {
        MessageExt message = received.plain(stored);
        return failuresBefore == 0
                ? message
                : message.withReconsumeTimes(message.reconsumeTimes() + failuresBefore);
    }

    private void report(List<MessageExt> messages, int failuresBefore, Throwable failure) {
        if (failuresBefore % LOGGED_FAILURES == 0) {
            MessageExt first = messages.get(0);
            log.warn(
                    "listener failed, messages will be redelivered group={} topic={}"
                            + " msgId={} queueId={} queueOffset={} count={} failuresBefore={}",
                    group,
                    first.topic(),
                    first.msgId(),
                    first.queueId(),
                    first.queueOffset(),
                    messages.size(),
                    failuresBefore,
                    failure);
        }
    }
}
