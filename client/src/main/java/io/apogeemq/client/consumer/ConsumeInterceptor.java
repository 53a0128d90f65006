package io.apogeemq.client.consumer;

import io.apogeemq.common.message.MessageExt;
import java.util.List;

/**
 * Runs around each call of a push consumer's listener, on the same thread: for tracing, metrics or
 * logging context.
 */
@FunctionalInterface
public interface ConsumeInterceptor {

    /**
     * Passes the messages to {@code next} and returns its result, or returns a result without calling
     * it. An exception counts as {@link ConsumeResult#RETRY_LATER}.
     *
     * @param messages one, unless the listener takes batches. They may be replaced, but results refer
     *     to their positions, so {@code next} must get as many
     */
    ConsumeResult intercept(String group, List<MessageExt> messages, BatchListener next)
            throws Exception;
}
