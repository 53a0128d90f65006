package io.apogeemq.client.consumer;

import io.apogeemq.common.message.MessageExt;
import java.util.List;

/**
 * A listener with an interceptor around it.
 *
 * <p>Threads: as the listener.
 */
record InterceptedListener(String group, ConsumeInterceptor interceptor, BatchListener listener)
        implements BatchListener {

    /** The first interceptor is the outermost; without any, the listener itself. */
    static BatchListener of(
            String group, List<ConsumeInterceptor> interceptors, BatchListener listener) {
        BatchListener chain = listener;
        for (int i = interceptors.size() - 1; i >= 0; i--) {
            chain = new InterceptedListener(group, interceptors.get(i), chain);
        }
        return chain;
    }

    @Override
    public ConsumeResult consume(List<MessageExt> messages) throws Exception {
        int count = messages.size();
        return interceptor.intercept(
                group,
                messages,
                passed -> {
                    if (passed.size() != count) { // the others would count as consumed
                        throw new IllegalArgumentException(
                                "an interceptor got "
                                        + count
                                        + " messages and passed on "
                                        + passed.size()
                                        + "; pass on as many, or return a result without the listener");
                    }
                    return listener.consume(passed);
                });
    }
}
