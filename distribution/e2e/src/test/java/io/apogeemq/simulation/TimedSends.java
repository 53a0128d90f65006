package io.apogeemq.simulation;

import io.apogeemq.client.connection.TopicRoute;
import io.apogeemq.node.ClusterPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Sends 30 messages a second to each set of a cluster of nodes, and knows how long they took. Three NameServers start
 * with one producer each, which asks for routes every second. Like Apache's, a producer keeps a NameServer that answers.
 */
final class TimedSends {
    static final String HOST = "127.0.4.2";

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int PRODUCERS = 3;
    private static final long INTERVAL = 100 * Timeline.MILLISECOND;

    /** A failed send counts with the whole timeout. */
    private record Sample(String set, long dueAt, long nanos) {}

    private final Timeline time;
    private final NodeCluster cluster;
    private final NodeLedger ledger;
    private final List<Sample> samples = new ArrayList<>();
    private boolean isSending = true;
    private long restNanos;

    TimedSends(NodeCluster cluster, NodeLedger ledger) {
        this.time = cluster.time;
        this.cluster = cluster;
        this.ledger = ledger;
    }

    void start() {
        for (int i = 0; i < PRODUCERS; i++) {
            new Producer(i).start();
        }
    }

    /** From now on, each producer rests for up to so long after a send. */
    void thinOut(long nanos) {
        restNanos = nanos;
    }

    /** Returns when all sends have ended. */
    void stop() {
        isSending = false;
        time.sleep(TIMEOUT.toNanos());
    }

    /** Of the sends that were due since this time, and have ended. */
    long p99Millis(String set, long since) {
        long[] sorted =
                samples.stream()
                        .filter(it -> it.set().equals(set) && it.dueAt() >= since)
                        .mapToLong(Sample::nanos)
                        .sorted()
                        .toArray();
        return sorted.length == 0
                ? TIMEOUT.toMillis()
                : sorted[sorted.length * 99 / 100] / Timeline.MILLISECOND;
    }

    private final class Producer {
        private final SimulatedProcess process = new SimulatedProcess(time, cluster.network, HOST);
        private final RoutedClient client =
                new RoutedClient(time, cluster.network, process, TIMEOUT);
        private int nameServer;
        private TopicRoute route;

        Producer(int nameServer) {
            this.nameServer = nameServer;
        }

        void start() {
            poll();
            for (String set : cluster.sets()) {
                process.after(time.random().nextLong(INTERVAL), () -> send(set));
            }
        }

        /** An error leaves the last route in use. */
        private void poll() {
            List<String> nodes = cluster.plan.nodes();
            String address = ClusterPlan.nameServerOf(nodes.get(nameServer % nodes.size()));
            Optional<TopicRoute> answer = client.askForRoute(address, NodeLedger.TOPIC);
            if (answer.isEmpty()) {
                nameServer++;
            }
            route = answer.filter(it -> !it.brokers().isEmpty()).orElse(route);
            if (isSending) {
                process.after(Timeline.SECOND, this::poll);
            }
        }

        private void send(String set) {
            if (!isSending) {
                return;
            }
            long start = time.now();
            Optional<Long> copies =
                    Optional.ofNullable(route)
                            .flatMap(it -> it.masterAddress(set))
                            .flatMap(any -> ledger.send(client, route, set));
            copies.ifPresent(
                    it ->
                            time.check(
                                    it >= cluster.plan.minInSyncReplicas(),
                                    () ->
                                            set
                                                    + " has confirmed a message that "
                                                    + it
                                                    + " logs have"));
            // The sends that this one has held up count too.
            long dueAt = start;
            for (; dueAt <= time.now(); dueAt += INTERVAL) {
                samples.add(
                        new Sample(
                                set,
                                dueAt,
                                copies.isPresent() ? time.now() - dueAt : TIMEOUT.toNanos()));
            }
            long rest = restNanos == 0 ? 0 : time.random().nextLong(restNanos);
            process.after(dueAt - time.now() + rest, () -> send(set));
        }
    }
}
