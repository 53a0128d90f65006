package io.apogeemq.e2e.monitoring;

import static io.apogeemq.console.ConsoleCluster.ROOT;
import static io.apogeemq.e2e.monitoring.MonitoredCluster.BUSY;
import static io.apogeemq.e2e.monitoring.MonitoredCluster.FILLING;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.MessageListener;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.UserType;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.gateway.GrpcConsumer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * A producer that sends two messages a second, and a group of consumers for each of their faults.
 *
 * <p>Threads: the test's; the causes of different faults may run at the same time.
 */
final class Applications implements AutoCloseable {
    private static final String TOPIC = "Orders";
    private static final String PRIVATE_TOPIC = "Salaries";
    private static final Credentials WITHOUT_RIGHTS =
            new Credentials("intern", "passw0rd-of-intern");

    /** Healthy deliveries before a fault, which must not hide it. */
    private static final int HISTORY = 10;

    private static final CompletableFuture<Boolean> WORKS = CompletableFuture.completedFuture(true);

    private final MonitoredCluster cluster;
    private final ScheduledExecutorService senders = Executors.newScheduledThreadPool(2);
    private final Map<String, Runnable> stops = new ConcurrentHashMap<>(); // by group
    private final Map<String, CompletableFuture<Boolean>> outcomes =
            new ConcurrentHashMap<>(); // by group
    private final Map<String, AtomicInteger> deliveries = new ConcurrentHashMap<>(); // by group

    Applications(MonitoredCluster cluster) {
        this.cluster = cluster;
        AdminClient admin = cluster.admin();
        for (BrokerNode master : admin.cluster().masters()) {
            admin.users()
                    .create(
                            master.address(),
                            WITHOUT_RIGHTS.accessKey(),
                            Secret.of(WITHOUT_RIGHTS.secretKey()),
                            UserType.NORMAL);
        }
        createTopic(TOPIC, BUSY);
        createTopic(PRIVATE_TOPIC, FILLING);
        stops.put("shop", send("shop", ROOT));
    }

    private void createTopic(String topic, String brokerName) {
        AdminClient admin = cluster.admin();
        admin.topics()
                .update(
                        admin.cluster().master(brokerName).address(),
                        TopicConfig.named(topic).withQueueNums(2, 2));
        Deadline.awaitServers(
                () -> admin.topics().findRoute(topic).isPresent(), () -> "no route of " + topic);
    }

    /** Returns what stops the producer. */
    private Runnable send(String group, Credentials user) {
        Producer producer =
                Producer.builder()
                        .nameServers(cluster.nameServers())
                        .credentials(user)
                        .group(group)
                        .build();
        var sending =
                senders.scheduleWithFixedDelay(
                        () -> trySend(producer), 0, 500, TimeUnit.MILLISECONDS);
        return () -> {
            sending.cancel(false);
            producer.close();
        };
    }

    private static void trySend(Producer producer) {
        try {
            producer.send(Message.builder(TOPIC).body("order").build());
        } catch (MqException e) {
            // An application goes on with its next message.
        }
    }

    Fault.Cause refused(String why) {
        return why.equals("wrong password")
                ? visit(
                        "mistyped",
                        BUSY,
                        () -> send("mistyped", new Credentials("billing", "mistyped")))
                : visit(
                        "curious",
                        FILLING,
                        () ->
                                member("curious", WITHOUT_RIGHTS, PRIVATE_TOPIC)
                                                .listener(message -> ConsumeResult.SUCCESS)
                                                .build()
                                        ::close);
    }

    private Fault.Cause visit(String group, String brokerName, Supplier<Runnable> start) {
        return new Fault.Cause(
                () -> stops.put(group, start.get()),
                () -> stops.remove(group).run(),
                List.of(brokerName));
    }

    /** Starts a healthy group for the fault. */
    Fault.Cause consumer(String fault, String style) {
        String group = fault + "-" + style;
        outcomes.put(group, WORKS);
        deliveries.put(group, new AtomicInteger());
        join(group, style);
        var hang = new CompletableFuture<Boolean>();
        Runnable begin =
                switch (fault) {
                    case "failing" ->
                            () -> outcomes.put(group, CompletableFuture.completedFuture(false));
                    case "hanging" -> () -> outcomes.put(group, hang);
                    case "missing" -> () -> stops.remove(group).run();
                    default -> throw new IllegalArgumentException(fault);
                };
        Runnable end =
                () -> {
                    outcomes.put(group, WORKS);
                    hang.complete(true);
                    if (!stops.containsKey(group)) {
                        join(group, style);
                    }
                };
        return new Fault.Cause(begin, end, List.of(group));
    }

    /** Waits until every group has consumed for a while. */
    void awaitTraffic() {
        Deadline.await(
                () -> deliveries.values().stream().allMatch(it -> it.get() >= HISTORY),
                deliveries::toString);
    }

    private void join(String group, String style) {
        MessageListener listener =
                message -> process(group) ? ConsumeResult.SUCCESS : ConsumeResult.RETRY_LATER;
        PushConsumer.Builder member = member(group, ROOT, TOPIC);
        Runnable stop =
                switch (style) {
                    case "pull" -> member.listener(listener).build()::close;
                    case "orderly" -> member.orderly(listener).build()::close;
                    case "pop" -> member.listener(listener).pop().build()::close;
                    case "grpc" ->
                            new GrpcConsumer(
                                            cluster.grpcPort(),
                                            ROOT,
                                            group,
                                            TOPIC,
                                            BUSY,
                                            () -> process(group))
                                    ::close;
                    default -> throw new IllegalArgumentException(style);
                };
        stops.put(group, stop);
    }

    private PushConsumer.Builder member(String group, Credentials user, String topic) {
        return PushConsumer.builder()
                .nameServers(cluster.nameServers())
                .credentials(user)
                .group(group)
                .subscribe(topic)
                .threads(2)
                .closeTimeout(Duration.ofSeconds(1));
    }

    private boolean process(String group) {
        deliveries.get(group).incrementAndGet();
        return outcomes.get(group).join();
    }

    @Override
    public void close() {
        outcomes.values().forEach(it -> it.complete(true));
        stops.values().parallelStream().forEach(Runnable::run);
        senders.shutdownNow();
    }
}
