package io.apogeemq.e2e.soak;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.QueueSelector;
import io.apogeemq.client.producer.SendOptions;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.transport.EventLoops;
import io.netty.buffer.PooledByteBufAllocator;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Two applications that send and consume all the time: messages one by one without waiting, ordered
 * ones, delayed ones, and transactions.
 *
 * <p>Threads: confined to the test's thread, which owns the senders and the clients.
 */
final class Traffic implements AutoCloseable {
    static final Duration ROUTE_INTERVAL = Duration.ofSeconds(2);

    private static final String PLAIN = "plain";
    private static final String ORDERED = "ordered";
    private static final String DELAYED = "delayed";
    private static final String PAID = "paid";
    private static final int QUEUES = 4; // of each broker
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int SHORT_DELAY_LEVEL = 2;
    private static final Duration SHORT_DELAY = Duration.ofSeconds(2); // of that level

    private final String nameServers;
    private final List<String> brokers;
    private final Administrator administrator;
    private final Events events;
    private final Consumer<String> violations;
    private final EventLoops loops = new EventLoops("soak-io", 2, EventLoops.Transport.AUTO);
    private final List<ClientConnections> applications = new ArrayList<>();
    private final List<AutoCloseable> clients = new ArrayList<>();
    private final List<Deliveries> groups = new ArrayList<>();
    private final Senders senders;
    private final Visitors visitors;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final Map<String, Integer> failedSends = new ConcurrentHashMap<>(); // by exception

    Traffic(String nameServers, List<String> brokers, Events events, Consumer<String> violations) {
        this.nameServers = nameServers;
        this.brokers = brokers;
        this.events = events;
        this.violations = violations;
        this.senders = new Senders(violations);
        this.administrator = new Administrator(nameServers, brokers);
        this.visitors = new Visitors(administrator, events, violations);
    }

    /** Creates topics and groups, and begins to send so many messages a second. */
    void start(int perSecond) {
        for (int i = 0; i < 2; i++) {
            applications.add(
                    ClientConnections.builder()
                            .nameServers(nameServers)
                            .name("application-" + i)
                            .eventLoops(loops)
                            .routeRefreshInterval(ROUTE_INTERVAL)
                            .heartbeatInterval(ROUTE_INTERVAL)
                            .build());
        }
        for (String topic : List.of(PLAIN, ORDERED, DELAYED, PAID)) {
            administrator.createTopic(topic, QUEUES);
        }
        startPlain(perSecond);
        startOrdered(perSecond / 20);
        startDelayed(perSecond / 20);
        startTransactions(perSecond / 20);
        senders.start("visit", 1, visitors::visit);
    }

    private void startPlain(int perSecond) {
        Stream stream = new Stream(PLAIN);
        Deliveries oneByOne = new Deliveries("one-by-one", stream, 1, 0, events, violations);
        Deliveries inBatches = new Deliveries("in-batches", stream, 16, 0, events, violations);
        applications.forEach(application -> join(oneByOne, application));
        join(inBatches, applications.get(0));
        for (ClientConnections application : applications) {
            Producer producer = producer(application, "plain-senders");
            senders.start(
                    "send-plain",
                    perSecond / applications.size(),
                    () -> {
                        Payload payload = Payload.now(stream.nextNumber());
                        send(producer, stream, payload, Message.builder(PLAIN));
                    });
        }
    }

    /** Each message is sent until it is acknowledged, and only then the next one of its queue. */
    private void startOrdered(int perSecond) {
        Stream stream = new Stream(ORDERED);
        int lanes = QUEUES * brokers.size();
        Deliveries deliveries = new Deliveries("in-order", stream, 1, lanes, events, violations);
        applications.forEach(application -> join(deliveries, application));
        for (int i = 0; i < brokers.size(); i++) {
            String broker = brokers.get(i);
            int firstLane = i * QUEUES;
            Producer producer =
                    producer(applications.get(i % applications.size()), "ordered-senders");
            AtomicInteger sent = new AtomicInteger();
            senders.start(
                    "send-ordered-" + i,
                    perSecond / brokers.size(),
                    () -> {
                        int index = sent.getAndIncrement();
                        int queue = index % QUEUES;
                        int number = index / QUEUES * lanes + firstLane + queue;
                        sendUntilAcknowledged(producer, stream, Payload.now(number), broker, queue);
                    });
        }
    }

    private void startDelayed(int perSecond) {
        Stream stream = new Stream(DELAYED);
        join(new Deliveries("later", stream, 1, 0, events, violations), applications.get(0));
        Producer producer = producer(applications.get(1), "delayed-senders");
        senders.start(
                "send-delayed",
                perSecond,
                () -> {
                    int number = stream.nextNumber();
                    long now = System.currentTimeMillis();
                    boolean hasLevel = number % 2 == 0;
                    long due = now + (hasLevel ? SHORT_DELAY.toMillis() : number % 5000);
                    Message.Builder message = Message.builder(DELAYED);
                    send(
                            producer,
                            stream,
                            new Payload(number, now, due),
                            hasLevel
                                    ? message.delayLevel(SHORT_DELAY_LEVEL)
                                    : message.deliverAt(Instant.ofEpochMilli(due)));
                });
    }

    /** The number of a message decides about its transaction, and whether the broker has to ask. */
    private void startTransactions(int perSecond) {
        Stream stream = new Stream(PAID, number -> decision(number) == TransactionState.COMMIT);
        join(new Deliveries("paid-orders", stream, 1, 0, events, violations), applications.get(0));
        TransactionProducer producer =
                TransactionProducer.builder()
                        .sending(
                                Producer.builder()
                                        .connections(applications.get(1))
                                        .group("payments"))
                        .checker(half -> decision(Payload.of(half).number()))
                        .build();
        clients.add(producer);
        senders.start(
                "send-transactions",
                perSecond,
                () -> {
                    Payload payload = Payload.now(stream.nextNumber());
                    int number = payload.number();
                    try {
                        producer.send(
                                Message.builder(PAID).body(payload.body()).build(),
                                id -> {
                                    events.sent(payload);
                                    if (stream.isDelivered(number)) {
                                        stream.acknowledge(number);
                                    }
                                    return number % 10 < 2
                                            ? TransactionState.UNKNOWN
                                            : decision(number);
                                });
                    } catch (ClientException e) {
                        events.sent(payload);
                        countFailure(e);
                    }
                });
    }

    private static TransactionState decision(int number) {
        return number % 3 == 0 ? TransactionState.ROLLBACK : TransactionState.COMMIT;
    }

    private Producer producer(ClientConnections application, String group) {
        Producer producer = Producer.builder().connections(application).group(group).build();
        clients.add(producer);
        return producer;
    }

    private void join(Deliveries deliveries, ClientConnections application) {
        if (!groups.contains(deliveries)) {
            groups.add(deliveries);
        }
        clients.add(deliveries.member().connections(application).build());
    }

    private void send(Producer producer, Stream stream, Payload payload, Message.Builder message) {
        inFlight.incrementAndGet();
        producer.sendAsync(message.keys("k" + payload.number()).body(payload.body()).build())
                .whenComplete(
                        (receipt, failure) -> {
                            events.sent(payload);
                            if (failure == null) {
                                stream.acknowledge(payload.number());
                            } else {
                                countFailure(failure);
                            }
                            inFlight.decrementAndGet();
                        });
    }

    private void countFailure(Throwable failure) {
        failedSends.merge(failure.getClass().getSimpleName(), 1, Integer::sum);
    }

    private void sendUntilAcknowledged(
            Producer producer, Stream stream, Payload payload, String broker, int queueId) {
        QueueSelector selector =
                (queues, message) ->
                        queues.stream()
                                .filter(queue -> queue.brokerName().equals(broker))
                                .filter(queue -> queue.queueId() == queueId)
                                .findFirst()
                                .orElse(null); // refused by the producer: the broker is away
        Message message = Message.builder(ORDERED).body(payload.body()).build();
        while (!senders.isStopped()) {
            try {
                producer.send(message, SendOptions.DEFAULT.withSelector(selector));
                events.sent(payload);
                stream.acknowledge(payload.number());
                return;
            } catch (ClientException e) {
                countFailure(e);
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    /** Adds members that join a group for a while, with connections of their own. */
    void addGuests(Faults faults) {
        for (Deliveries group : groups) {
            faults.add(
                    "another member of",
                    group.group(),
                    () -> group.member().nameServers(nameServers).build()::close);
        }
    }

    /** Waits until every group has all that was acknowledged by now. */
    void awaitDeliveries(Duration atMost) {
        long deadline = System.nanoTime() + atMost.toNanos();
        Map<Deliveries, BitSet> expected = new HashMap<>();
        groups.forEach(group -> expected.put(group, group.stream().acknowledged()));
        expected.forEach(
                (group, acknowledged) -> {
                    BitSet missing = group.missing(acknowledged);
                    while (!missing.isEmpty()) {
                        if (System.nanoTime() > deadline) {
                            throw new AssertionError(
                                    "after "
                                            + atMost
                                            + " group "
                                            + group.group()
                                            + " still misses "
                                            + missing.cardinality()
                                            + " messages, the first is "
                                            + missing.nextSetBit(0)
                                            + ", the last "
                                            + (missing.length() - 1));
                        }
                        LockSupport.parkNanos(PAUSE_NANOS);
                        missing = group.missing(acknowledged);
                    }
                });
    }

    /** Runs this while nothing is sent and everything was consumed. */
    void whileResting(Runnable action) {
        senders.whileResting(
                () -> {
                    Deadline.await(() -> inFlight.get() == 0, () -> inFlight + " sends in flight");
                    awaitDeliveries(Deadline.LONG);
                    action.run();
                });
    }

    /** Buffers of the clients that are not released; none when they are closed. */
    long pinnedBytes() {
        return ((PooledByteBufAllocator) loops.allocator()).pinnedDirectMemory();
    }

    @Override
    public String toString() {
        return visitors + ", failed sends: " + failedSends + ", " + groups;
    }

    @Override
    public void close() {
        senders.close();
        for (AutoCloseable client : clients) {
            try {
                client.close();
            } catch (Exception e) {
                throw new IllegalStateException("a client cannot be closed", e);
            }
        }
        applications.forEach(ClientConnections::close);
        loops.close();
    }
}
