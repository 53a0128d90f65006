package io.apogeemq.broker.pop;

import io.apogeemq.broker.lite.Cursor;
import io.apogeemq.broker.lite.LiteGroup;
import io.apogeemq.broker.lite.OpenLeases;
import io.apogeemq.broker.offset.CommitResult;
import io.apogeemq.broker.offset.CommittedOffsets;

/**
 * Joins a {@link PopQueue} to a group's cursor in a channel. It exists only while there are leases, so an idle channel
 * costs nothing here.
 *
 * <p>Threads: guarded by the monitor of its queue's {@link Ledger}.
 */
final class ChannelQueue implements OpenLeases, CommittedOffsets, PopQueue.Home {
    private final LiteGroup group;
    private final Cursor cursor;
    private final PopQueue queue;
    private long committed;

    ChannelQueue(PopTopic parent, LiteGroup group, Cursor cursor) {
        this.group = group;
        this.cursor = cursor;
        this.committed = cursor.committed();
        this.queue = new PopQueue(parent, group.queueOf(cursor), this);
    }

    PopQueue queue() {
        return queue;
    }

    Cursor cursor() {
        return cursor;
    }

    @Override
    public void offer(PopQueue own) {
        if (!releaseIfEmpty()) {
            group.offer(cursor);
        }
    }

    /** Hands a channel without leases back to its group, which offers it again if it has messages. */
    boolean releaseIfEmpty() {
        synchronized (queue.ledger()) {
            boolean isEmpty = queue.ledger().size() == 0;
            if (isEmpty) {
                queue.ledger().close();
                group.release(cursor, this);
            }
            return isEmpty;
        }
    }

    @Override
    public void describe() {
        synchronized (queue.ledger()) {
            queue.ledger().takeChange().ifPresent(row -> group.describe(cursor, this, row.bytes()));
        }
    }

    @Override
    public int count() {
        return queue.ledger().size();
    }

    @Override
    public void close() {
        queue.ledger().close();
    }

    @Override
    public long committed(String groupName, String topic, int queueId) {
        return committed;
    }

    @Override
    public CommitResult commit(String groupName, String topic, int queueId, long offset) {
        committed = offset;
        group.commit(cursor, this, offset);
        return CommitResult.STORED;
    }

    /** A reset closes the queue instead. */
    @Override
    public int resets(String groupName, String topic, int queueId) {
        return 0;
    }

    @Override
    public boolean isResetPending(String groupName, String topic, int queueId) {
        return false;
    }
}
