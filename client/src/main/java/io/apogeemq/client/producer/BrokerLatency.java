package io.apogeemq.client.producer;

import io.apogeemq.common.concurrent.Clock;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;

/**
 * Tracks slow and failed brokers, to avoid them for a while.
 *
 * <pre>
 * latency at least   550   1800   3000    5000   15000 ms
 * avoided for           2000   5000   6000   10000   30000 ms
 * </pre>
 *
 * No response counts as ten seconds, and a send that is not confirmed as the slowest. If all brokers are avoided, all are used. Source: wire spec,
 * client behaviour, section 3. Unlike in Apache's clients, this is on by default, so that sends
 * don't wait for a failing broker.
 *
 * <p>Threads: safe for any thread. Hot path: no lock and no allocation while all brokers are
 * healthy.
 */
final class BrokerLatency {
    private static final long[] SLOW_MILLIS = {550, 1800, 3000, 5000, 15000};
    private static final long[] AVOID_MILLIS = {2000, 5000, 6000, 10000, 30000};
    private static final long FAILED_COUNTS_AS_MILLIS = 10_000;

    private final Clock clock;
    private final ConcurrentMap<String, Long> avoidedUntilNanos = new ConcurrentHashMap<>();

    BrokerLatency(Clock clock) {
        this.clock = clock;
    }

    /** Records the latency of a response. */
    void answered(String brokerName, long tookMillis) {
        if (tookMillis < SLOW_MILLIS[0]) {
            if (!avoidedUntilNanos.isEmpty()) {
                avoidedUntilNanos.remove(brokerName);
            }
            return;
        }
        avoid(brokerName, tookMillis);
    }

    /** Records a connection failure or a timeout. */
    void failed(String brokerName) {
        avoid(brokerName, FAILED_COUNTS_AS_MILLIS);
    }

    /** Records a status other than SEND_OK. It is avoided longest, since each probe fails a send. */
    void notConfirmed(String brokerName) {
        avoid(brokerName, Long.MAX_VALUE);
    }

    /** Records a refusal by a busy broker. */
    void busy(String brokerName) {
        avoid(brokerName, SLOW_MILLIS[0]);
    }

    boolean isAvoided(String brokerName) {
        if (avoidedUntilNanos.isEmpty()) {
            return false;
        }
        Long until = avoidedUntilNanos.get(brokerName);
        if (until == null) {
            return false;
        }
        if (until - clock.nanoTime() > 0) {
            return true;
        }
        avoidedUntilNanos.remove(brokerName, until);
        return false;
    }

    private void avoid(String brokerName, long tookMillis) {
        long millis = 0;
        for (int i = 0; i < SLOW_MILLIS.length && tookMillis >= SLOW_MILLIS[i]; i++) {
            millis = AVOID_MILLIS[i];
        }
        long until = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        avoidedUntilNanos.merge(
                brokerName, until, (known, fresh) -> fresh - known > 0 ? fresh : known);
    }
}
