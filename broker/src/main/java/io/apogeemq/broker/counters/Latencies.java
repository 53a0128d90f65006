package io.apogeemq.broker.counters;

import io.apogeemq.common.concurrent.Histogram;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.server.RequestTimes;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * How long the broker's requests take, in nanoseconds.
 *
 * <p>Threads: any; the samples are guarded by this object's monitor.
 */
public final class Latencies {
    private static final int SAMPLES_PER_MINUTE = 6;

    private final RequestTimes requests = new RequestTimes();
    private final Deque<Histogram.Snapshot> earlierSends = new ArrayDeque<>(); // oldest first

    /** Filled by the ports. */
    public RequestTimes requests() {
        return requests;
    }

    public static boolean isSend(RequestTimes.Row row) {
        return row.requestCode() == RequestCode.SEND_MESSAGE
                || row.requestCode() == RequestCode.SEND_MESSAGE_V2
                || row.requestCode() == RequestCode.SEND_BATCH_MESSAGE;
    }

    /** All sends, with their waits for the disk and the slaves. */
    public Histogram.Snapshot sends() {
        return requests.sum(Latencies::isSend);
    }

    /** The sends of the last 60 to 70 seconds. */
    public synchronized Histogram.Snapshot recentSends() {
        return earlierSends.size() > SAMPLES_PER_MINUTE
                ? sends().since(earlierSends.getFirst())
                : sends();
    }

    /** The pulls that have not waited for a message. */
    public Histogram.Snapshot pulls() {
        return requests.sum(
                row ->
                        !row.isLongPolling()
                                && (row.requestCode() == RequestCode.PULL_MESSAGE
                                        || row.requestCode() == RequestCode.LITE_PULL_MESSAGE));
    }

    /** Call every ten seconds. */
    synchronized void sample() {
        earlierSends.addLast(sends());
        if (earlierSends.size() > SAMPLES_PER_MINUTE + 1) {
            earlierSends.removeFirst();
        }
    }
}
