package io.apogeemq.client.consumer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.ConsumerMember;
import io.apogeemq.client.connection.QueueCalls;
import io.apogeemq.client.connection.Registration;
import io.apogeemq.client.connection.RouteCache;
import io.apogeemq.client.connection.TopicRoute;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.error.TimedOutException;
import io.apogeemq.client.offset.ConsumeOffsets;
import io.apogeemq.client.offset.QueueOffsets;
import io.apogeemq.client.offset.RemoteOffsets;
import io.apogeemq.client.offset.StartOffsets;
import io.apogeemq.client.rebalance.AllocationStrategy;
import io.apogeemq.client.rebalance.Rebalancer;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.topic.MessageQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The common part of all consumers: registers with brokers, takes part in rebalancing,
 * and pulls the assigned queues.
 *
 * <p>Threads: safe for any thread; {@link #start} and {@link #close} from one. Owns a rebalancing
 * thread when it pulls subscribed topics, and the connections unless they are shared.
 */
final class GroupMember {
    private static final Logger log = LoggerFactory.getLogger(GroupMember.class);

    /** Calls send at most two requests, each with its own timeout. */
    private static final int LIMITS_TO_WAIT = 3;

    private final Settings settings;
    private final ClientConnections connections;
    private final boolean ownsConnections;
    private final Subscriptions subscriptions;
    private final Delivery delivery;
    private final Announcer announcer;
    private final HeldQueues queues;
    private final GrowingRoutes growingRoutes;
    private final Optional<Rebalancer> rebalancer;
    private final List<Registration> registrations = new ArrayList<>(); // start and close only
    private final AtomicBoolean closed = new AtomicBoolean();

    /**
     * The settings of a member.
     *
     * @param sinceMillis where {@link ConsumeFrom#CONSUME_FROM_TIMESTAMP} starts, milliseconds
     *     since 1970
     * @param hasListener whether there is a listener, which keeps the process running
     * @param isLocking whether queues must be locked at the broker while consumed
     */
    record Settings(
            String group,
            MessageModel model,
            ConsumeFrom consumeFrom,
            long sinceMillis,
            AllocationStrategy strategy,
            boolean hasListener,
            boolean isLocking,
            FlowLimits limits,
            PullStyle pullStyle,
            ConsumerTimings timings) {}

    GroupMember(
            Settings settings,
            Subscriptions subscriptions,
            ConsumeOffsets offsets,
            Delivery delivery,
            ClientConnections connections,
            boolean ownsConnections) {
        this.settings = requireNonNull(settings, "settings");
        this.subscriptions = requireNonNull(subscriptions, "subscriptions");
        this.delivery = requireNonNull(delivery, "delivery");
        this.connections = requireNonNull(connections, "connections");
        this.ownsConnections = ownsConnections;
        String group = settings.group();
        ConsumerTimings timings = settings.timings();
        QueueCalls calls = new QueueCalls(connections);
        this.announcer = new Announcer(group, connections, subscriptions, timings.busyRetryDelay());
        this.growingRoutes =
                new GrowingRoutes(connections.routes(), subscriptions::topics, connections.clock());
        this.queues =
                new HeldQueues(
                        group,
                        connections,
                        offsets,
                        new StartOffsets(
                                offsets,
                                new QueueOffsets(calls),
                                settings.consumeFrom(),
                                settings.sinceMillis()),
                        settings.isLocking()
                                ? Optional.of(new QueueLocks(calls, group, connections.clientId()))
                                : Optional.empty(),
                        settings.limits(),
                        delivery,
                        timings,
                        this::startPulling);
        this.rebalancer =
                subscriptions.pulled().isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                new Rebalancer(
                                        group,
                                        connections.clientId(),
                                        settings.model(),
                                        settings.strategy(),
                                        new BrokerGroupView(connections, group),
                                        new QueueShares(subscriptions, queues, announcer),
                                        timings.rebalance(),
                                        connections.clock()));
    }

    /** A member without queues: what concerns pulls is never used. */
    static GroupMember thatOnlyPops(
            String group,
            ConsumeFrom consumeFrom,
            Map<String, FilterExpression> topics,
            ClientConnections connections,
            boolean ownsConnections) {
        return new GroupMember(
                new Settings(
                        group,
                        MessageModel.CLUSTERING,
                        consumeFrom,
                        0,
                        AllocationStrategy.averagely(),
                        false,
                        false,
                        new FlowLimits(1, 1, 1),
                        new PullStyle(1, 1, false, false, false),
                        ConsumerTimings.DEFAULT),
                new Subscriptions(topics, topics.keySet(), connections.clock().millis()),
                new RemoteOffsets(new QueueCalls(connections), group),
                new PolledDelivery(new ReceivedMessages(1)),
                connections,
                ownsConnections);
    }

    Settings settings() {
        return settings;
    }

    Subscriptions subscriptions() {
        return subscriptions;
    }

    ClientConnections connections() {
        return connections;
    }

    /** The queues of this member. */
    HeldQueues queues() {
        return queues;
    }

    /** Requests a rebalance. */
    void rebalance() {
        rebalancer.ifPresent(Rebalancer::request);
    }

    /**
     * Joins the group. Waits briefly for routes and brokers, but doesn't need them.
     *
     * @param requests handles requests from brokers
     */
    void start(ConsumerMember requests) {
        try {
            join(requests);
        } catch (RuntimeException e) {
            close(Duration.ZERO);
            throw e;
        }
    }

    private void join(ConsumerMember requests) {
        ConsumerTimings timings = settings.timings();
        registrations.add(connections.registerConsumer(requests));
        registrations.add(connections.routes().onChange(this::onRouteChanged));
        repeat(timings.persistPeriod(), queues::store);
        repeat(GrowingRoutes.PERIOD, growingRoutes::refresh);
        if (settings.isLocking()) {
            repeat(timings.lockPeriod(), queues::renewLocks);
        }
        List<CompletableFuture<TopicRoute>> routes = new ArrayList<>();
        for (String topic : subscriptions.topics()) {
            routes.add(connections.routes().route(topic));
        }
        routes.forEach(route -> announcer.await(route, "route"));
        subscriptions.topics().forEach(t -> requireAccepted(t, subscriptions.filter(t)));
        announcer.announce(); // before the first rebalance, since brokers only list known members
        rebalancer.ifPresent(started -> started.start(settings.hasListener()));
        log.info(
                "consumer started group={} clientId={} topics={} model={}",
                settings.group(),
                connections.clientId(),
                subscriptions.topics(),
                settings.model());
    }

    /** Has a part closed after the last listener has ended. */
    void closeBeforeConnections(Registration part) {
        registrations.add(part);
    }

    /**
     * Asks the brokers of a topic whether they can apply the filter.
     *
     * @throws ClientConfigException if one can't
     */
    void requireAccepted(String topic, FilterExpression filter) {
        announcer.requireAccepted(topic, filter);
    }

    /**
     * Stops pulling, waits for running listeners, stores offsets and leaves the group.
     *
     * @param timeout maximum wait for listeners
     */
    void close(Duration timeout) {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        rebalancer.ifPresent(Rebalancer::close);
        queues.retireAll();
        delivery.close(timeout);
        queues.leaveAll();
        registrations.forEach(Registration::close);
        if (ownsConnections) {
            connections.close();
        }
        log.info("consumer closed group={} clientId={}", settings.group(), connections.clientId());
    }

    boolean isClosed() {
        return closed.get();
    }

    void awaitRoute(MessageQueue queue) {
        RouteCache routes = connections.routes();
        await(routes.route(routes.topicLeadingTo(queue)), "route of " + queue);
    }

    /** Waits for a call of the application; fails with a {@link ClientException}. */
    <T> T await(CompletableFuture<T> answer, String what) {
        long limitMillis = connections.requestTimeout().toMillis() * LIMITS_TO_WAIT;
        try {
            return answer.get(limitMillis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof ClientException known
                    ? known
                    : new ClientException(
                            ErrorCategory.BUSY,
                            what + " failed: " + e.getCause().getMessage(),
                            e.getCause());
        } catch (TimeoutException e) {
            throw new TimedOutException(what, limitMillis, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientException(ErrorCategory.BUSY, what + " was interrupted", e);
        }
    }

    private void repeat(Duration period, Runnable task) {
        registrations.add(connections.timer().every(period, period, task));
    }

    private void onRouteChanged(TopicRoute route) {
        if (subscriptions.topics().contains(route.topic())) {
            growingRoutes.onRouteChanged();
            rebalance();
        }
    }

    private void startPulling(HeldQueue held) {
        new PullLoop(
                        settings.group(),
                        held,
                        subscriptions,
                        settings.pullStyle(),
                        new PullOwner(),
                        connections,
                        settings.timings())
                .start();
    }

    /** Handles events of pull loops. Threads: io threads and the timer. */
    private final class PullOwner implements PullLoop.Owner {
        @Override
        public boolean mayPull(HeldQueue queue) {
            return delivery.mayPull(queue);
        }

        @Override
        public void onPulled(HeldQueue queue) {
            delivery.deliver(queue);
        }

        @Override
        public CompletableFuture<Void> onReconnect(HeldQueue queue) {
            return queues.catchUp(queue);
        }

        @Override
        public void onReset(HeldQueue queue, long offset) {
            connections.timer().execute(() -> queues.startOver(queue, progress -> offset));
        }

        @Override
        public void onTruncated(HeldQueue queue, long endOffset) {
            connections
                    .timer()
                    .execute(
                            () ->
                                    queues.startOver(
                                            queue, progress -> Math.min(progress, endOffset)));
        }

        @Override
        public void onSubscriptionUnknown() {
            announcer.repeat();
        }
    }
}
