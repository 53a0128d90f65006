package io.apogeemq.grpc.call;

import apache.rocketmq.v2.Code;
import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.grpc.status.Refusal;

/** The memory that one call or client takes from its connection's account, in steps. */
public final class Charge {
    /** The objects of a call or client, with room for a small message. */
    private static final int BASE_BYTES = 4096;

    private final Account account;
    private long used;
    private long reserved;
    private boolean isReleased;

    Charge(Peer peer) {
        this.account = peer.account();
    }

    /** @throws Refusal if there is no room; nothing was added then */
    public void add(long bytes) {
        if (isReleased) {
            return; // its owner has ended, and is about to notice
        }
        long wanted = BASE_BYTES * (1 + (used + bytes) / BASE_BYTES);
        if (wanted > reserved) {
            var refusal = account.refusalOrNull(Holding.GRPC_CALLS, wanted - reserved);
            if (refusal != null) {
                throw new Refusal(Code.TOO_MANY_REQUESTS, refusal.text());
            }
            reserve(wanted);
        }
        used += bytes;
    }

    public void remove(long bytes) {
        used = Math.max(0, used - bytes);
        reserve(Math.min(reserved, BASE_BYTES * (1 + used / BASE_BYTES)));
    }

    long bytes() {
        return used;
    }

    void release() {
        isReleased = true;
        reserve(0);
    }

    private void reserve(long bytes) {
        account.add(Holding.GRPC_CALLS, bytes - reserved);
        reserved = bytes;
    }
}
