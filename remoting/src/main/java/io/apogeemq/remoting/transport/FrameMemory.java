package io.apogeemq.remoting.transport;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

/**
 * Memory budget for incomplete frames and for requests that wait for a thread. Shared by all
 * connections of a process, so that no peer can exhaust the memory needed for answers.
 *
 * <p>All connections of one address share half of what other addresses leave free, and a single
 * frame may use half of what is left of that. So small frames find room while large ones wait.
 *
 * <p>Threads: safe for any thread.
 */
public final class FrameMemory {

    /** Bytes already read of a frame that waits for memory. */
    private static final int READ_BYTES = 64 * 1024;

    private final long budgetBytes;
    private final Object lock = new Object();
    private final Map<InetAddress, Long> takenByAddress = new HashMap<>(); // guarded by lock
    private long taken; // guarded by lock
    private int waiting; // connections, guarded by lock

    public FrameMemory(long budgetBytes) {
        this.budgetBytes = budgetBytes;
    }

    /** Reserves memory for a frame of this peer; false if it exceeds the peer's share. */
    public boolean take(InetAddress peer, int bytes) {
        synchronized (lock) {
            long takenByPeer = takenByAddress.getOrDefault(peer, 0L);
            long share = (budgetBytes - (taken - takenByPeer)) / 2;
            // A frame may always use an otherwise empty budget, or a large one would never be
            // accepted.
            if (taken > 0 && bytes > (share - takenByPeer) / 2) {
                return false;
            }
            takenByAddress.put(peer, takenByPeer + bytes);
            taken += bytes;
            return true;
        }
    }

    /** Returns false if too many connections wait for memory already. */
    boolean startWaiting() {
        synchronized (lock) {
            if (waiting >= Math.max(1, budgetBytes / 4 / READ_BYTES)) {
                return false;
            }
            waiting++;
            return true;
        }
    }

    void stopWaiting() {
        synchronized (lock) {
            waiting--;
        }
    }

    /** Releases reserved memory. */
    public void giveBack(InetAddress peer, int bytes) {
        synchronized (lock) {
            long left = takenByAddress.get(peer) - bytes;
            if (left == 0) {
                takenByAddress.remove(peer);
            } else {
                takenByAddress.put(peer, left);
            }
            taken -= bytes;
        }
    }
}
