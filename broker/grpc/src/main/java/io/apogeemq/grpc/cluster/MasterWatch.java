package io.apogeemq.grpc.cluster;

import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Finds masters that have been replaced. One that has lost power or is frozen closes no connection, so receives would
 * wait there until their deadline. While the gateway has clients, one question a second covers all topics.
 *
 * <p>Threads: {@link #wake} on any; one look at a time.
 */
public final class MasterWatch {
    private static final long PAUSE_MILLIS = 1000;

    private final NameServers nameServers;
    private final Routes routes;
    private final ScheduledExecutorService timer;
    private final BooleanSupplier hasClients;
    private final Consumer<String> onReplaced;
    private final AtomicBoolean isLooking = new AtomicBoolean();
    private volatile Set<String> replacedBefore = Set.of();

    /** @param onReplaced gets the address of a former master, and must end the requests that wait there */
    public MasterWatch(
            NameServers nameServers,
            Routes routes,
            ScheduledExecutorService timer,
            BooleanSupplier hasClients,
            Consumer<String> onReplaced) {
        this.nameServers = nameServers;
        this.routes = routes;
        this.timer = timer;
        this.hasClients = hasClients;
        this.onReplaced = onReplaced;
    }

    /** Call when a client has connected. */
    public void wake() {
        if (hasClients.getAsBoolean() && isLooking.compareAndSet(false, true)) {
            timer.schedule(this::look, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void look() {
        CompletableFuture.completedFuture(Routes.OF_CLUSTER)
                .thenCompose(nameServers::brokers)
                .thenAccept(this::judge)
                .whenComplete(
                        (done, failure) -> {
                            isLooking.set(false);
                            wake();
                        });
    }

    /** A master that has handed over gets one pause for its last answers, and the name servers get it to agree. */
    private void judge(TopicRouteData listed) {
        Map<String, String> masters = new HashMap<>();
        listed.brokerDatas()
                .forEach(
                        set ->
                                set.masterAddress()
                                        .ifPresent(it -> masters.put(set.brokerName(), it)));
        Map<String, String> successors = routes.successors(masters);
        successors.forEach(
                (former, successor) -> {
                    if (replacedBefore.contains(former)) {
                        routes.replace(former, successor);
                        onReplaced.accept(former);
                    }
                });
        replacedBefore = successors.keySet();
    }
}
