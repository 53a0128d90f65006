package io.apogeemq.compare.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/** Knows whether each group has got each acknowledged message. Threads: safe for any thread. */
final class Ledger {
    private final BitSet acknowledged = new BitSet();
    private final List<BitSet> received;
    private long missing;
    private long failures;
    private Exception lastFailure;

    Ledger(int groups) {
        received = Stream.generate(BitSet::new).limit(groups).toList();
    }

    synchronized void acknowledged(int message) {
        acknowledged.set(message);
        for (BitSet group : received) {
            missing += group.get(message) ? 0 : 1;
        }
    }

    synchronized void failed(Exception failure) {
        failures++;
        lastFailure = failure;
    }

    synchronized void received(int group, int message) {
        if (acknowledged.get(message) && !received.get(group).get(message)) {
            missing--;
        }
        received.get(group).set(message);
    }

    /** The deliveries of acknowledged messages that have not happened yet. */
    synchronized long missing() {
        return missing;
    }

    /** Waits for the missing deliveries, and says what has gone wrong since the last call. */
    List<String> settle(Duration patience) throws InterruptedException {
        long end = System.nanoTime() + patience.toNanos();
        while (missing() > 0 && System.nanoTime() - end < 0) {
            Thread.sleep(20);
        }
        return takeFaults();
    }

    private synchronized List<String> takeFaults() {
        List<String> faults = new ArrayList<>();
        if (failures > 0) {
            faults.add(failures + " sends failed, the last with " + lastFailure);
        }
        if (missing > 0) {
            faults.add(missing + " deliveries of acknowledged messages are missing");
        }
        acknowledged.clear();
        failures = 0;
        missing = 0;
        return faults;
    }
}
