package io.apogeemq.broker.counters;

import java.util.Queue;
import java.util.concurrent.atomic.LongAdder;

/** Traffic that is counted in three striped counters. Threads: any. */
final class Tally extends Traffic {
    private final LongAdder requests = new LongAdder();
    private final LongAdder messages = new LongAdder();
    private final LongAdder bytes = new LongAdder();

    Tally(Queue<Traffic> changedTraffic, long nowMillis, Scope scope) {
        super(changedTraffic, nowMillis, scope);
    }

    /** Counts a request with its messages and bytes. Hot. */
    void add(int newMessages, long newBytes) {
        requests.increment();
        messages.add(newMessages);
        bytes.add(newBytes);
        changed();
    }

    @Override
    long requests() {
        return requests.sum();
    }

    @Override
    long messages() {
        return messages.sum();
    }

    @Override
    long bytes() {
        return bytes.sum();
    }
}
