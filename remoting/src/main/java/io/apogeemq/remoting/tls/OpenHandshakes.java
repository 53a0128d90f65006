package io.apogeemq.remoting.tls;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The unfinished handshakes of a process, whose number is limited. At the limit the oldest one that
 * waits for its peer is closed, so peers that never finish can't keep others out.
 *
 * <p>Threads: guarded by this.
 */
final class OpenHandshakes {
    private final int limit;
    private final Set<ServerHandshake> oldestFirst = new LinkedHashSet<>();

    OpenHandshakes(int limit) {
        this.limit = limit;
    }

    /** Adds one. Returns the one that must end for that, which may be the same; else null. */
    synchronized ServerHandshake add(ServerHandshake handshake) {
        ServerHandshake ending = oldestFirst.size() < limit ? null : removeStalled();
        if (oldestFirst.size() >= limit) {
            return handshake;
        }
        oldestFirst.add(handshake);
        return ending;
    }

    private ServerHandshake removeStalled() {
        for (Iterator<ServerHandshake> all = oldestFirst.iterator(); all.hasNext(); ) {
            ServerHandshake next = all.next();
            if (next.waitsForPeer()) {
                all.remove();
                return next;
            }
        }
        return null;
    }

    synchronized void remove(ServerHandshake handshake) {
        oldestFirst.remove(handshake);
    }

    synchronized int size() {
        return oldestFirst.size();
    }
}
