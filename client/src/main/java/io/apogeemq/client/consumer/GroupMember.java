package io.apogeemq.client.consumer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.ConsumerMember;
import io.apogeemq.client.connection.QueueCalls;
import io.apogeemq.client.connection.Registration;
import io.apogeemq.client.connection.RouteCache;
import io.apogeemq.client.connection.TopicRoute;
import io.apogeemq.client.error.ClientClosedException;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.error.NoRouteException;
import io.apogeemq.client.error.TimedOutException;
import io.apogeemq.client.offset.ConsumeOffsets;
import io.apogeemq.client.offset.RemoteOffsets;
import io.apogeemq.client.rebalance.AllocationStrategy;
import io.apogeemq.client.rebalance.Rebalancer;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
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
    private final Observers observers;
    private final Health health;
    private final QueueGate gate;
    private final QueueShares shares;
    private final Rebalancer rebalancer;
    private final Object subscribeLock = new Object();
    private final List<Registration> registrations = new CopyOnWriteArrayList<>();
    private final AtomicBoolean closing = new AtomicBoolean();
    private final AtomicBoolean isBalanced = new AtomicBoolean();
    private volatile Optional<PopSources> popSources = Optional.empty();
    private volatile boolean isClosed;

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
            Observers observers,
            ClientConnections connections,
            boolean ownsConnections) {
        this.settings = requireNonNull(settings, "settings");
        this.subscriptions = requireNonNull(subscriptions, "subscriptions");
        this.delivery = requireNonNull(delivery, "delivery");
        this.connections = requireNonNull(connections, "connections");
        this.ownsConnections = ownsConnections;
        String group = settings.group();
        ConsumerTimings timings = settings.timings();
        this.observers = observers;
        this.health = new Health(group, observers.ofErrors());
        this.gate = new QueueGate(subscriptions);
        this.announcer = new Announcer(group, connections, subscriptions, timings.busyRetryDelay());
        this.growingRoutes =
                new GrowingRoutes(
                        connections.routes(),
                        subscriptions::topics,
                        topic -> watch(topic, connections.routes().refresh(topic)),
                        connections.clock());
        this.queues =
                new HeldQueues(
                        settings, connections, offsets, delivery, gate, health, this::startPulling);
        this.shares = new QueueShares(subscriptions, queues, announcer, gate, health, observers);
        this.rebalancer =
                new Rebalancer(
                        group,
                        connections.clientId(),
                        settings.model(),
                        settings.strategy(),
                        new BrokerGroupView(connections, group, health),
                        shares,
                        timings.rebalance(),
                        connections.clock());
    }

    /** A member without queues: what concerns pulls is never used. */
    static GroupMember thatOnlyPops(
            String group,
            ConsumeFrom consumeFrom,
            Map<String, FilterExpression> topics,
            Observers observers,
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
                new Subscriptions(topics, topic -> true, connections.clock().millis()),
                new RemoteOffsets(new QueueCalls(connections), group),
                new PolledDelivery(new ReceivedMessages(1)),
                observers,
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

    Health health() {
        return health;
    }

    Observers observers() {
        return observers;
    }

    /** Makes this a member that pops; before its start. */
    PopSources popFrom(PopStyle style, Optional<LiteSubscriptions> lite) {
        PopSources sources = new PopSources(this, style, lite);
        popSources = Optional.of(sources);
        closeBeforeConnections(sources::close);
        return sources;
    }

    boolean pops() {
        return popSources.isPresent();
    }

    /** Whether the group chooses its queues: from its first subscription on. */
    boolean isBalanced() {
        return isBalanced.get();
    }

    boolean isPaused() {
        return gate.isAllPaused();
    }

    void changePauses(Consumer<QueueGate> change) {
        requireOpen();
        change.accept(gate);
        queues.applyGate();
        popSources.ifPresent(PopSources::onPauseChanged);
    }

    /** Adds a topic or replaces its filter. Waits briefly for its route and brokers. */
    void subscribe(String topic, FilterExpression filter) {
        CompletableFuture<TopicRoute> route = connections.routes().route(topic);
        announcer.await(route, "route");
        requireAccepted(topic, filter);
        synchronized (subscribeLock) {
            if (subscriptions.put(topic, filter, connections.clock().millis())) {
                expect(topic, route);
                announcer.announce();
                queues.refetch(topic);
                startBalancing();
            }
        }
    }

    void unsubscribe(String topic) {
        synchronized (subscribeLock) {
            if (subscriptions.remove(topic)) {
                queues.applyGate();
                popSources.ifPresent(it -> it.follow(topic));
                health.clearIf(part -> part.topic().equals(topic));
                rebalance();
                announcer.announce();
            }
        }
    }

    /** Requests a rebalance. */
    void rebalance() {
        rebalancer.request();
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
            routes.add(expect(topic, connections.routes().route(topic)));
        }
        health.start();
        routes.forEach(route -> announcer.await(route, "route"));
        subscriptions.topics().forEach(t -> requireAccepted(t, subscriptions.filter(t)));
        announcer.announce(); // before the first rebalance, since brokers only list known members
        startBalancing();
        log.info(
                "consumer started group={} clientId={} topics={} model={}",
                settings.group(),
                connections.clientId(),
                subscriptions.topics(),
                settings.model());
    }

    private void startBalancing() {
        if (!subscriptions.pulled().isEmpty() && isBalanced.compareAndSet(false, true)) {
            rebalancer.start(settings.hasListener());
        } else {
            rebalance();
        }
    }

    /** The consumer is not ready before it reads the topic. */
    private CompletableFuture<TopicRoute> expect(
            String topic, CompletableFuture<TopicRoute> route) {
        if (isNeeded(topic)) {
            health.expect(Health.Part.route(topic));
            if (!pops()) {
                health.expect(Health.Part.share(topic));
            }
        }
        return watch(topic, route);
    }

    private CompletableFuture<TopicRoute> watch(
            String topic, CompletableFuture<TopicRoute> lookUp) {
        return lookUp.whenComplete(
                (route, failure) -> {
                    Optional<TopicRoute> known = connections.routes().cached(topic);
                    if (known.isPresent()) {
                        follow(known.get());
                    } else if (failure != null && isNeeded(topic)) {
                        health.fail(Health.Part.route(topic), failure);
                    }
                });
    }

    private void follow(TopicRoute route) {
        String topic = route.topic();
        popSources.ifPresent(it -> it.follow(topic));
        if (route.subscribeQueues().isEmpty() && isNeeded(topic)) {
            health.fail(
                    Health.Part.route(topic),
                    NoRouteException.noUsableBroker(
                            topic,
                            "no queue is readable; set its permission with 'mqadmin updateTopic -p 6'"));
        } else {
            health.clear(Health.Part.route(topic));
        }
    }

    /** Brokers create a retry topic when they need it. */
    private boolean isNeeded(String topic) {
        return subscriptions.reads(topic) && !TopicName.isRetry(topic);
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
        if (!closing.compareAndSet(false, true)) {
            return;
        }
        health.close();
        rebalancer.close();
        queues.retireAll();
        delivery.close(timeout);
        shares.revokeAll(); // its listener may still commit
        isClosed = true;
        queues.leaveAll();
        registrations.forEach(Registration::close);
        if (ownsConnections) {
            connections.close();
        }
        log.info("consumer closed group={} clientId={}", settings.group(), connections.clientId());
    }

    void requireOpen() {
        if (isClosed) {
            throw new ClientClosedException("consumer of group '" + settings.group() + "'");
        }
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
            follow(route);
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
                        health,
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
