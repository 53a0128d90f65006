package io.apogeemq.broker.transaction;

import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.store.append.AppendReceipt;

/**
 * Ends half messages, each once, whoever tries: their producer, or the broker when it moves them or
 * gives them up.
 *
 * <p>Threads: safe for any thread.
 */
final class HalfEnding {
    private final HalfMessages halves;
    private final MessageCopier copier;
    private final Runnable onEnd;

    /**
     * @param onEnd called after each end, so that it gets recorded
     */
    HalfEnding(HalfMessages halves, MessageCopier copier, Runnable onEnd) {
        this.halves = halves;
        this.copier = copier;
        this.onEnd = onEnd;
    }

    /** Whether its topic was deleted since it was sent. */
    boolean isOrphan(HalfRecord half) {
        return copier.isOrphan(half.record());
    }

    /** Ends a half message without a copy. Any other result than OPEN is why it did not. */
    HalfState rollBack(long queueOffset) {
        HalfState state = halves.claim(queueOffset);
        if (state == HalfState.OPEN) {
            halves.finish(queueOffset, HalfState.ROLLED_BACK, 0);
            onEnd.run();
        }
        return state;
    }

    /**
     * Ends a half message with a copy. Any other result than OPEN is why it did not.
     *
     * @param isStaged whether the copy is only staged: the caller's thread publishes it
     * @param receipt filled in if the result is OPEN. If the copy is not stored, the half message
     *     stays open
     */
    HalfState copy(
            long queueOffset, Copy copy, HalfState how, boolean isStaged, AppendReceipt receipt) {
        HalfState state = halves.claim(queueOffset);
        if (state != HalfState.OPEN) {
            return state;
        }
        boolean isStored = false;
        try {
            if (isStaged) {
                copier.stage(copy, receipt);
            } else {
                copier.append(copy, receipt);
            }
            isStored = receipt.isStored();
        } finally {
            if (isStored) {
                halves.finish(queueOffset, how, receipt.endOffset());
                onEnd.run();
            } else {
                halves.release(queueOffset);
            }
        }
        return state;
    }
}
