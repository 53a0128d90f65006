package io.apogeemq.remoting.server;

import io.apogeemq.common.budget.Account;
import java.util.concurrent.Executor;

/**
 * An executor that gets a request for every queue at once, as after a restart. Its requests are charged like waiting pulls,
 * whose limit grows with the heap. So they leave the fixed places of queued work to others, and it must have no such limit itself.
 */
@FunctionalInterface
public interface BurstExecutor extends Executor {
    /** Runs the work of a user's request. */
    default void executeFor(Account user, Runnable work) {
        execute(work);
    }
}
