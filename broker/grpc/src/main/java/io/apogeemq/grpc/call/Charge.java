package io.apogeemq.grpc.call;

import apache.rocketmq.v2.Code;
import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.grpc.status.Refusal;
import io.grpc.MethodDescriptor;

/** The memory that one call or client takes from its connection's account, in steps. */
public final class Charge {
    /** The objects of a call or client, with room for a small message. */
    private static final int BASE_BYTES = 4096;

    private final Account account;
    private final Holding ofBase;
    private final Holding ofRest;
    private long used;
    private long reserved;
    private boolean isReleased;

    private Charge(Peer peer, Holding ofBase, Holding ofRest) {
        this.account = peer.account();
        this.ofBase = ofBase;
        this.ofRest = ofRest;
    }

    static Charge ofClient(Peer peer) {
        return new Charge(peer, Holding.CLIENTS, Holding.CLIENTS);
    }

    /** An idle client keeps its telemetry and its receives open, which must not take the room of calls. */
    static Charge ofCall(Peer peer, MethodDescriptor.MethodType type) {
        Holding ofBase =
                switch (type) {
                    case BIDI_STREAMING -> Holding.CLIENTS;
                    case SERVER_STREAMING -> Holding.WAITING_PULLS;
                    case UNARY, CLIENT_STREAMING, UNKNOWN -> Holding.GRPC_CALLS;
                };
        return new Charge(peer, ofBase, Holding.GRPC_CALLS);
    }

    /** @throws Refusal if there is no room; nothing was added then */
    public void add(long bytes) {
        if (isReleased) {
            return; // its owner has ended, and is about to notice
        }
        if (reserved == 0) {
            requireRoom(ofBase, BASE_BYTES);
        }
        long more = inSteps(used + bytes) - Math.max(BASE_BYTES, reserved);
        if (more > 0) {
            requireRoom(ofRest, more);
        }
        addAnyway(bytes);
    }

    void addAnyway(long bytes) {
        used += bytes;
        reserve(inSteps(used));
    }

    public void remove(long bytes) {
        used = Math.max(0, used - bytes);
        reserve(Math.min(reserved, inSteps(used)));
    }

    long bytes() {
        return used;
    }

    void release() {
        isReleased = true;
        reserve(0);
    }

    private static long inSteps(long bytes) {
        return BASE_BYTES * (1 + bytes / BASE_BYTES);
    }

    private void requireRoom(Holding holding, long more) {
        var refusal = account.refusalOrNull(holding, more);
        if (refusal != null) {
            throw new Refusal(Code.TOO_MANY_REQUESTS, refusal.text());
        }
    }

    private void reserve(long bytes) {
        long moreOfBase = Math.min(BASE_BYTES, bytes) - Math.min(BASE_BYTES, reserved);
        long moreOfRest = bytes - reserved - moreOfBase;
        if (moreOfBase != 0) {
            account.add(ofBase, moreOfBase);
        }
        if (moreOfRest != 0) {
            account.add(ofRest, moreOfRest);
        }
        reserved = bytes;
    }
}
