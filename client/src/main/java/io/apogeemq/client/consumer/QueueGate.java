package io.apogeemq.client.consumer;

import io.apogeemq.common.topic.MessageQueue;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * Decides which queues may pass messages to the application. It holds back those that are paused, those of a topic that was
 * unsubscribed, and those that the listeners for assigned and revoked queues don't count as the consumer's.
 *
 * <p>Threads: safe for any thread; changes are guarded by its monitor, and take effect by {@link HeldQueues#applyGate()}.
 */
final class QueueGate {
    private final Subscriptions subscriptions;
    private final Set<MessageQueue> paused = new HashSet<>();
    private final Set<MessageQueue> unannounced = new HashSet<>();
    private volatile boolean isAllPaused;

    QueueGate(Subscriptions subscriptions) {
        this.subscriptions = subscriptions;
    }

    boolean isAllPaused() {
        return isAllPaused;
    }

    synchronized void pauseAll() {
        isAllPaused = true;
    }

    synchronized void resumeAll() {
        isAllPaused = false;
        paused.clear();
    }

    synchronized void pause(Collection<MessageQueue> queues) {
        paused.addAll(queues);
    }

    synchronized void resume(Collection<MessageQueue> queues) {
        paused.removeAll(queues);
    }

    synchronized void holdUntilAnnounced(Collection<MessageQueue> queues) {
        unannounced.addAll(queues);
    }

    synchronized void announced(Collection<MessageQueue> queues) {
        unannounced.removeAll(queues);
    }

    /** Under the monitor, so that an older decision can't overwrite a newer one. */
    synchronized void applyTo(ProcessQueue messages) {
        MessageQueue queue = messages.queue();
        messages.holdBack(
                isAllPaused
                        || paused.contains(queue)
                        || unannounced.contains(queue)
                        || !subscriptions.reads(queue.topic()));
    }
}
