package io.apogeemq.client.producer;

import io.apogeemq.common.message.Message;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Sees each message before a producer sends it, and may replace it: for tracing, metrics or
 * properties that every message must have.
 *
 * <p>It is called once for each message, however many attempts follow; also for the messages of a
 * batch, requests, replies and transactional messages.
 *
 * <p>Threads: called on the thread that sends, so on many at once.
 */
@FunctionalInterface
public interface SendInterceptor {

    /**
     * Returns the message to send; the properties that make it a transaction, a request or a reply are
     * put back if it lacks them. If this throws, nothing is sent, and the send fails with that
     * exception; {@code request} and {@code reply} have it as the cause.
     *
     * @param outcome completes before the application learns the result: with the receipt (of the
     *     whole batch; none after a one-way send) or the failure. Only the reply to a request may come
     *     sooner. Callbacks may run on a client thread and must not block; their exceptions do not
     *     affect the send
     */
    Message intercept(Message message, CompletionStage<Optional<SendReceipt>> outcome);
}
