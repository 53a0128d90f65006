package io.apogeemq.broker.feature;

import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.store.MessageStore;

/**
 * Holds a request until every acknowledged message is in its queue and in the index. A send is answered
 * a moment before that, so a test that looks for its message at once would otherwise fail now and then.
 *
 * <p>Threads: safe for any thread. It blocks io threads, so only brokers for tests have it.
 */
final class DispatchBarrier {
    /** Each wait ends after a second. A dispatch that is stuck, as on a full disk, costs them only once. */
    private static final int MAX_IDLE_WAITS = 5;

    private final MessageStore store;
    private volatile long stuckAt = -1;

    DispatchBarrier(MessageStore store) {
        this.store = store;
    }

    RequestProcessor before(RequestProcessor handler) {
        return (request, reply) -> {
            await(store.confirmed().value());
            handler.process(request, reply);
        };
    }

    private void await(long confirmed) {
        long reached = store.dispatched().value();
        int idleWaits = 0;
        while (reached < confirmed && reached != stuckAt) {
            long before = reached;
            reached = store.awaitDispatched(confirmed);
            idleWaits = reached > before ? 0 : idleWaits + 1;
            if (idleWaits == MAX_IDLE_WAITS) {
                stuckAt = reached;
            }
        }
    }
}
