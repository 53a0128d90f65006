package io.apogeemq.e2e.soak;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What happened to servers and groups, and when: only that may cause repeated deliveries.
 *
 * <p>Threads: safe for any thread.
 */
final class Events {
    /** How long after an event its effects may begin. */
    static final Duration AFTERMATH = Duration.ofSeconds(10);

    /** Producers wait for half of their three seconds before they try another broker. */
    private static final long SLOW_SEND_MILLIS = 1400;

    private static final Logger log = LoggerFactory.getLogger(Events.class);

    private final List<Event> events = new CopyOnWriteArrayList<>();
    private Event slowSends; // the latest; guarded by this, null before the first

    /** Notes that something begins. */
    Event begin(String name) {
        Event event = new Event(name, System.currentTimeMillis());
        events.add(event);
        log.info("{} begins", name);
        return event;
    }

    /**
     * Notes that the send of a message has ended. If it took long, the producer may have sent it twice:
     * busy machines need no fault for that.
     */
    synchronized void sent(Payload message) {
        long since = message.sentMillis();
        if (System.currentTimeMillis() - since < SLOW_SEND_MILLIS) {
            return;
        }
        if (slowSends == null || slowSends.endedMillis < since) {
            slowSends = new Event("slow sends", since);
            events.add(slowSends);
        }
        slowSends.end();
    }

    /** The latest event with an effect between these times. */
    Optional<String> between(long fromMillis, long toMillis) {
        for (int i = events.size() - 1; i >= 0; i--) {
            Event event = events.get(i);
            if (event.beganMillis <= toMillis
                    && event.endedMillis + AFTERMATH.toMillis() >= fromMillis) {
                return Optional.of(event.name);
            }
        }
        return Optional.empty();
    }

    /** The last events, for whoever looks for a cause. */
    List<Event> last(int count) {
        List<Event> all = List.copyOf(events);
        return all.subList(Math.max(0, all.size() - count), all.size());
    }

    /** Something that takes some time. */
    static final class Event {
        private final String name;
        private final long beganMillis;
        private volatile long endedMillis = Long.MAX_VALUE / 2; // not yet

        private Event(String name, long beganMillis) {
            this.name = name;
            this.beganMillis = beganMillis;
        }

        void end() {
            endedMillis = System.currentTimeMillis();
        }

        @Override
        public String toString() {
            return name
                    + " from "
                    + Instant.ofEpochMilli(beganMillis)
                    + (endedMillis > beganMillis + Duration.ofDays(1).toMillis()
                            ? " on"
                            : " to " + Instant.ofEpochMilli(endedMillis));
        }
    }
}
