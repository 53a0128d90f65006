package io.apogeemq.namesrv.controller;

import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.remoting.machine.Machine;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Checks whether the port of a broker refuses connections: then its process has ended. A port that
 * does not answer proves nothing.
 *
 * <p>Threads: safe for any thread; the checks run on threads of their own, since they block.
 */
final class PortProbe implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final int THREADS = 4;
    private static final int MAX_QUEUED = 1024;

    private final Machine machine;
    private final Workers threads;
    private final Set<String> running = ConcurrentHashMap.newKeySet();

    PortProbe(Machine machine) {
        this.machine = machine;
        this.threads = machine.workers("probe", THREADS, MAX_QUEUED);
    }

    /** Runs a check in the background, unless one for this address is running already. */
    void run(String address, Runnable check) {
        if (!running.add(address)) {
            return;
        }
        boolean isQueued =
                threads.tryExecute(
                        () -> {
                            try {
                                check.run();
                            } finally {
                                running.remove(address);
                            }
                        });
        if (!isQueued) {
            running.remove(address);
        }
    }

    /** Blocks for up to half a second. */
    boolean isRefused(String address) {
        return machine.isRefused(address, TIMEOUT);
    }

    @Override
    public void close() {
        threads.close();
    }
}
