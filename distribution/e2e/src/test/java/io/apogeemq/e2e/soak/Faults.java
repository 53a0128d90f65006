package io.apogeemq.e2e.soak;

import io.apogeemq.e2e.failover.Stutter;
import io.apogeemq.remoting.client.FaultyProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Lets random things go wrong, up to two at a time. Confined to the test's thread. */
final class Faults {
    private static final int MOST_AT_ONCE = 2;
    private static final int LONGEST_MILLIS = 8000;
    private static final int LONGEST_PAUSE_MILLIS = 5000;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Long enough for the others to find the node sick. */
    private static final int STUTTER_MILLIS = 12_000;

    private final Random random;
    private final Events events;
    private final List<Fault> faults = new ArrayList<>();

    /** What may go wrong with a target; the supplier begins it and returns what ends it. */
    private record Fault(String name, Object target, int leastMillis, Supplier<Runnable> begin) {}

    /** A fault that has begun. */
    private record Active(Fault fault, Events.Event event, long endNanos, Runnable end) {}

    Faults(Random random, Events events) {
        this.random = random;
        this.events = events;
    }

    /** Something that may happen; one thing at a time happens to each target. */
    void add(String name, Object target, Supplier<Runnable> begin) {
        faults.add(new Fault(name + " " + target, target, 0, begin));
    }

    /** Adds what may happen to a node while it runs. */
    void addFor(Node node) {
        add(
                "freeze",
                node,
                () -> {
                    node.process().signal("STOP");
                    return () -> node.process().signal("CONT");
                });
        faults.add(
                new Fault(
                        "stutter " + node,
                        node,
                        STUTTER_MILLIS,
                        () -> Stutter.of(node.process())::close));
        add(
                "slow down",
                node,
                () -> {
                    Duration delay = Duration.ofMillis(1 + random.nextInt(200));
                    node.proxies().forEach(it -> it.delay(delay));
                    return () -> node.proxies().forEach(it -> it.delay(Duration.ZERO));
                });
        add(
                "cut off",
                node,
                () -> {
                    node.cutConnections();
                    return () -> {};
                });
        add(
                "silence",
                node,
                () -> {
                    node.proxies().forEach(FaultyProxy::swallowOpenConnections);
                    // A host that is back resets them. Until then, or for two minutes, brokers keep
                    // queues for consumers that left unheard.
                    return node::cutConnections;
                });
    }

    /** Adds the ways in which a node may end. */
    void addEndsOf(Node node) {
        add(
                "kill",
                node,
                () -> {
                    node.process().close();
                    return node::start;
                });
        add(
                "restart",
                node,
                () -> {
                    node.stop();
                    return node::start;
                });
    }

    /** Returns after this time, when every fault has ended. */
    void rage(Duration time) {
        List<Active> active = new ArrayList<>();
        long end = System.nanoTime() + time.toNanos();
        long next = System.nanoTime();
        while (System.nanoTime() < end || !active.isEmpty()) {
            long now = System.nanoTime();
            for (Active one : List.copyOf(active)) {
                if (one.endNanos() <= now) {
                    one.end().run();
                    one.event().end();
                    active.remove(one);
                }
            }
            if (now < end && now >= next && active.size() < MOST_AT_ONCE) {
                begin(active);
                next = now + millis(random.nextInt(LONGEST_PAUSE_MILLIS));
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private void begin(List<Active> active) {
        Fault fault = faults.get(random.nextInt(faults.size()));
        long length = millis((long) fault.leastMillis() + random.nextInt(LONGEST_MILLIS));
        if (active.stream().noneMatch(one -> one.fault().target().equals(fault.target()))) {
            Events.Event event = events.begin(fault.name());
            Runnable end = fault.begin().get();
            active.add(new Active(fault, event, System.nanoTime() + length, end));
        }
    }

    private static long millis(long count) {
        return TimeUnit.MILLISECONDS.toNanos(count);
    }
}
