package io.apogeemq.remoting.transport;

import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.concurrent.TimeUnit;

/**
 * Charges a peer for the answers that it leaves unread. They can't be refused, since their requests are
 * done. So a connection is closed if its peer is over the limit and reads nothing. A single answer may exceed
 * the limit while no other is unread, or a small server could not send it over a slow link.
 *
 * <p>Threads: confined to the channel's io thread.
 */
final class UnreadAnswers implements Runnable {
    private static final long CHECK_MILLIS = 100;

    /** What Netty counts besides the bytes of one answer, at most. */
    private static final int OVERHEAD_BYTES = 1024;

    private final Channel channel;
    private final Account account;

    // Since all was read last. Slices of the log take no memory, so only the copied part is
    // charged.
    private long allBytes;
    private long copiedBytes;
    private int largestCopy;

    private long charged;
    private long goneAtLastCheck;
    private boolean isWatching;

    UnreadAnswers(Channel channel, Account account) {
        this.channel = channel;
        this.account = account;
    }

    void staged(int copied, int sliced) {
        copiedBytes += copied;
        largestCopy = Math.max(largestCopy, copied);
        allBytes += (long) copied + sliced;
    }

    /** Call after a flush. */
    void flushed() {
        long unsent = unsentBytes();
        if (unsent == 0) {
            allBytes = 0;
            copiedBytes = 0;
            largestCopy = 0;
            goneAtLastCheck = 0;
        } else if (!isWatching) {
            isWatching = true;
            goneAtLastCheck = goneBytes();
            channel.eventLoop().schedule(this, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void run() {
        long unsent = unsentBytes();
        long now = unsent == 0 ? 0 : (long) (unsent * (copiedBytes / (allBytes + 1.0)));
        account.giveBack(Holding.ANSWERS, charged);
        boolean mayStay = now == 0 || goneBytes() > goneAtLastCheck;
        if (!mayStay && now <= largestCopy + OVERHEAD_BYTES) {
            mayStay = account.isUnused(Holding.ANSWERS);
        }
        if (mayStay || account.hasRoom(Holding.ANSWERS, now)) {
            charged = now;
            account.add(Holding.ANSWERS, now);
        } else {
            charged = 0;
            channel.close();
        }
        isWatching = false;
        flushed();
    }

    /** A buffer counts as unsent until its last byte has gone. */
    private long goneBytes() {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer(); // null: closed
        return allBytes - unsentBytes() + (unsent == null ? 0 : unsent.currentProgress());
    }

    private long unsentBytes() {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer(); // null: closed
        return unsent == null ? 0 : unsent.totalPendingWriteBytes();
    }
}
