package io.apogeemq.grpc.call;

import apache.rocketmq.v2.Code;
import io.apogeemq.grpc.status.Refusal;

/**
 * The memory that one call or client takes from its connection's share. It is reserved as a whole, so a
 * large one is refused while small ones still find room.
 */
public final class Charge {
    /** The objects of a call or client, with room for a small message. */
    private static final int BASE_BYTES = 4096;

    private final Peer peer;
    private long used;
    private int reserved;
    private boolean isReleased;

    Charge(Peer peer) {
        this.peer = peer;
    }

    /** @throws Refusal if there is no room; nothing was added then */
    public void add(long bytes) {
        if (isReleased) {
            return; // its owner has ended, and is about to notice
        }
        long wanted = BASE_BYTES * (1 + (used + bytes) / BASE_BYTES);
        if (wanted > reserved) {
            int before = reserved;
            reserve(0);
            if (!reserve(wanted)) {
                reserve(before);
                throw new Refusal(
                        Code.TOO_MANY_REQUESTS,
                        "the calls of this connection or address take too much of the broker's"
                                + " memory: make fewer at once, or raise its -Xmx");
            }
        }
        used += bytes;
    }

    public void remove(long bytes) {
        used = Math.max(0, used - bytes);
        int kept = (int) Math.min(reserved, BASE_BYTES * (1 + used / BASE_BYTES));
        peer.giveBack(reserved - kept);
        reserved = kept;
    }

    long bytes() {
        return used;
    }

    void release() {
        isReleased = true;
        reserve(0);
    }

    private boolean reserve(long bytes) {
        peer.giveBack(reserved);
        reserved = bytes > 0 && peer.take(bytes) ? (int) bytes : 0;
        return reserved == bytes;
    }
}
