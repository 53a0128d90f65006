package io.apogeemq.broker.send;

import io.apogeemq.broker.dedup.Claim;
import io.apogeemq.remoting.protocol.send.SendHints;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.HostAddress;
import java.net.InetSocketAddress;

/**
 * Reusable objects for sends on one thread: the properties buffer, the append receipt, and the
 * encoded addresses of producers.
 *
 * <p>Threads: each instance is confined to one thread.
 */
final class SendScratch {
    private static final int ADDRESSES = 64;

    private final PropertyRewrite properties;
    private final BatchRewrite batches;
    private final Claim claim;
    private final AppendReceipt receipt = new AppendReceipt();
    private final InetSocketAddress[] peers = new InetSocketAddress[ADDRESSES];
    private final HostAddress[] hosts = new HostAddress[ADDRESSES];
    private SendHints hints = SendHints.NONE;

    SendScratch(PropertyRewrite properties, BatchRewrite batches, Claim claim) {
        this.properties = properties;
        this.batches = batches;
        this.claim = claim;
    }

    PropertyRewrite properties() {
        return properties;
    }

    BatchRewrite batches() {
        return batches;
    }

    Claim claim() {
        return claim;
    }

    /** Of the current request. */
    SendHints hints() {
        return hints;
    }

    void setHints(SendHints hints) {
        this.hints = hints;
    }

    /** Receives the result of the current append. */
    AppendReceipt receipt() {
        return receipt;
    }

    /** The encoded address. Direct mapped: a collision only costs a conversion. */
    HostAddress hostOf(InetSocketAddress peer) {
        int slot = peer.hashCode() & (ADDRESSES - 1);
        if (!peer.equals(peers[slot])) {
            peers[slot] = peer;
            hosts[slot] = HostAddress.of(peer);
        }
        return hosts[slot];
    }
}
