package io.apogeemq.simulation;

import io.apogeemq.client.connection.TopicRoute;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.command.HeaderFields;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The producer of one topic. It sends either all kinds of messages to any queue, or plain ones in the order of their keys. */
final class Sender {
    private static final Logger log = LoggerFactory.getLogger(Sender.class);
    private static final int KEYS = 7;

    private final Timeline time;
    private final Fleet fleet;
    private final RoutedClient client;
    private final String topic;
    private final boolean isOrdered;
    private final IntSupplier numbers;
    private final SortedSet<String> acknowledged = new TreeSet<>();
    private TopicRoute route;
    private long routeUntil;
    private String unacknowledged = ""; // of an ordered producer, which sends it again
    private boolean isPaused;
    private boolean isOver;

    /** @param numbers gives each message of the simulation another one */
    Sender(Timeline time, Fleet fleet, String topic, boolean isOrdered, IntSupplier numbers) {
        this.time = time;
        this.fleet = fleet;
        this.client = fleet.client();
        this.topic = topic;
        this.isOrdered = isOrdered;
        this.numbers = numbers;
    }

    void start() {
        client.repeat(
                Timeline.SECOND * 3 / 4,
                () -> {
                    if ((time.now() < routeUntil || fetchRoute())
                            && !isPaused
                            && !route.publishQueues().isEmpty()) {
                        send();
                    }
                    return !isOver;
                });
    }

    /** It still answers questions about its transactions. */
    void pause(boolean paused) {
        isPaused = paused;
    }

    void stop() {
        isPaused = true;
        isOver = true;
    }

    /** The names of the messages that every group must get. */
    SortedSet<String> acknowledged() {
        return acknowledged;
    }

    static int keyOf(String name) {
        return Integer.parseInt(name.substring(1)) % KEYS;
    }

    /** A route that lacks a dead broker would move keys, which no plan is to blame for. */
    private boolean fetchRoute() {
        long askedAt = time.now();
        Optional<TopicRoute> fetched =
                isOrdered
                        ? fleet.undisturbed(() -> client.route(topic))
                        : Optional.of(client.route(topic));
        fetched.ifPresent(
                it -> {
                    route = it;
                    routeUntil = askedAt + RoutedClient.ROUTE_AGE;
                    // A restarted broker tells a group's applications apart by client id.
                    byte[] heartbeat = Producers.heartbeatOf("producer-" + topic);
                    RoutedClient.masters(it).forEach(master -> client.heartbeat(master, heartbeat));
                });
        return fetched.isPresent();
    }

    private void send() {
        List<MessageQueue> queues = route.publishQueues();
        if (isOrdered) {
            String name = unacknowledged.isEmpty() ? name('O') : unacknowledged;
            unacknowledged =
                    send(
                                            queues.get(keyOf(name) % queues.size()),
                                            name,
                                            Map.of(PropertyKeys.SHARDING_KEY, "key" + keyOf(name)))
                                    .isPresent()
                            ? ""
                            : name;
            return;
        }
        MessageQueue queue = time.anyOf(queues);
        switch (time.random().nextInt(8)) {
            case 0 -> send(queue, name('D'), Map.of("DELAY", time.oneIn(2) ? "1" : "2"));
            case 1 ->
                    send(
                            queue,
                            name('T'),
                            Map.of(
                                    "TIMER_DELAY_MS",
                                    Integer.toString(time.random().nextInt(1, 10_000))));
            case 2 -> transact(queue, name(time.oneIn(4) ? 'R' : 'C'));
            default -> send(queue, name('P'), Map.of());
        }
    }

    private String name(char kind) {
        return kind + Integer.toString(100_000 + numbers.getAsInt());
    }

    private Optional<HeaderFields> send(
            MessageQueue queue, String name, Map<String, String> properties) {
        Optional<HeaderFields> receipt = client.send(route, queue, name, 0, properties);
        if (receipt.isPresent() && !Producers.isRolledBack(name)) {
            log.info("acknowledged {} {}", name, queue);
            acknowledged.add(name);
        }
        return receipt;
    }

    /** Some are left to the broker's question. */
    private void transact(MessageQueue queue, String name) {
        String master = route.masterAddress(queue.brokerName()).orElseThrow();
        send(queue, name, Map.of("TRAN_MSG", "true", "PGROUP", Producers.GROUP))
                .filter(receipt -> time.oneIn(2))
                .ifPresent(
                        receipt -> {
                            long physicalOffset =
                                    Long.parseLong(
                                            receipt.requireString("msgId").substring(16), 16);
                            client.oneway(
                                    master,
                                    Producers.end(
                                            topic,
                                            receipt.requireLong("queueOffset"),
                                            physicalOffset,
                                            name,
                                            false));
                        });
    }
}
