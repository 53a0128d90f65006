package io.apogeemq.client.consumer;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.QueueCalls;
import io.apogeemq.client.connection.Registration;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.ClientClosedException;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.error.NoRouteException;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.lite.LiteSubscription;
import io.apogeemq.remoting.protocol.lite.LiteSubscription.Action;
import io.apogeemq.remoting.protocol.lite.OffsetOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lite topics that one consumer reads. A lite topic need not exist yet: its first message creates it.
 *
 * <p>Masters keep subscriptions only in memory, so each gets the whole set again after a failure, and every 30 seconds.
 *
 * <p>Threads: safe for any thread, also a listener's. Changes reach the masters one after the other.
 */
public final class LiteSubscriptions {
    private static final Logger log = LoggerFactory.getLogger(LiteSubscriptions.class);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration RENEWAL = Duration.ofSeconds(30);

    private final GroupMember member;
    private final ClientConnections connections;
    private final String parent;
    private final Consumer<String> onEvicted;
    private final LogThrottle warnings;
    private final Set<String> names = ConcurrentHashMap.newKeySet();
    private final Set<String> mastersInSync = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isSyncDue = new AtomicBoolean();
    private final List<Registration> timers = new ArrayList<>(); // start and close only
    private CompletableFuture<?> lastChange =
            CompletableFuture.completedFuture(null); // guarded by this
    private volatile boolean hasSubscribed; // a member of a wildcard group never has
    private volatile boolean isRunning;

    LiteSubscriptions(GroupMember member, Consumer<String> onEvicted) {
        this.member = member;
        this.connections = member.connections();
        this.parent = member.subscriptions().popped().iterator().next();
        this.onEvicted = onEvicted;
        this.warnings = new LogThrottle(Duration.ofMinutes(1), connections.clock());
    }

    static void requireOneParent(String group, Map<String, FilterExpression> topics) {
        if (topics.size() != 1 || !topics.containsValue(FilterExpression.ALL)) {
            throw new ClientConfigException(
                    "lite consumer of group '"
                            + group
                            + "' must subscribe to one parent topic, without a filter");
        }
    }

    static LiteSubscriptions required(Optional<LiteSubscriptions> ofConsumer) {
        return ofConsumer.orElseThrow(
                () ->
                        new ClientConfigException(
                                "this consumer reads no lite topics; build it with lite()"));
    }

    /**
     * Reads a lite topic from the group's offset, or else from its first message. A master that is down hears of it later.
     *
     * @throws ClientConfigException unless the name has 1 to 64 letters, digits, '-' and '_'
     * @throws BrokerRefusedException beyond a limit of subscriptions, or in a wildcard group
     */
    public void subscribe(String liteTopic) {
        subscribe(List.of(liteTopic));
    }

    /** The same for several at once: all or none. */
    public void subscribe(Collection<String> liteTopics) {
        Set<String> wanted = checked(liteTopics);
        await(() -> add(wanted, Optional.empty()), "subscription to lite topics");
    }

    /** The same, but first moves the group's offset. That needs every master of the parent: if one is down, it fails. */
    public void subscribe(String liteTopic, OffsetOption from) {
        Set<String> wanted = checked(List.of(liteTopic));
        await(() -> add(wanted, Optional.of(from)), "subscription to a lite topic");
    }

    /** Stops reading a lite topic. A call of the listener that has begun goes on. */
    public void unsubscribe(String liteTopic) {
        Set<String> unwanted = checked(List.of(liteTopic));
        await(
                () -> {
                    names.remove(liteTopic);
                    return tell(masters(), Action.PARTIAL_REMOVE, unwanted, Optional.empty());
                },
                "end of the subscription to a lite topic");
    }

    /** Those that it subscribes to now. */
    public Set<String> names() {
        return Set.copyOf(names);
    }

    /** Closes the member and fails if a master refuses the group for good. */
    void start() {
        isRunning = true;
        Optional<Throwable> refusal =
                inTurn(this::sync).join().stream().filter(LiteSubscriptions::isLasting).findFirst();
        if (refusal.isPresent()) {
            member.close(Duration.ZERO);
            throw (BrokerRefusedException) refusal.get();
        }
        timers.add(connections.timer().every(RETRY, RETRY, this::syncSoon));
        timers.add(connections.timer().every(RENEWAL, RENEWAL, mastersInSync::clear));
    }

    /** Masters that don't answer drop the subscriptions after three minutes. */
    void close() {
        isRunning = false;
        timers.forEach(Registration::close);
        inTurn(() -> tell(masters(), Action.COMPLETE_REMOVE, Set.of(), Optional.empty())).join();
    }

    /** False once it was unsubscribed or evicted. */
    boolean wants(String liteTopic) {
        return !hasSubscribed || names.contains(liteTopic);
    }

    /** Each master reports it. */
    void evicted(String liteTopic) {
        if (names.remove(liteTopic)) {
            connections.timer().execute(() -> onEvicted.accept(liteTopic));
        }
    }

    /** The master may have lost the subscriptions. */
    void doubt(String master) {
        mastersInSync.remove(master);
    }

    void syncSoon() {
        if (isSyncDue.compareAndSet(false, true)) {
            inTurn(this::sync).whenComplete((failures, none) -> isSyncDue.set(false));
        }
    }

    private static Set<String> checked(Collection<String> liteTopics) {
        for (String name : liteTopics) {
            LightQueueName.channelProblem(name)
                    .ifPresent(
                            problem -> {
                                throw new ClientConfigException(problem);
                            });
        }
        return Set.copyOf(liteTopics);
    }

    private <T> void await(Supplier<CompletableFuture<T>> change, String what) {
        if (!isRunning) {
            throw new ClientClosedException(
                    "consumer of group '" + member.settings().group() + "'");
        }
        member.await(inTurn(change), what);
    }

    /** Otherwise a whole set could overtake a later addition, and undo it. */
    private synchronized <T> CompletableFuture<T> inTurn(Supplier<CompletableFuture<T>> change) {
        CompletableFuture<T> done = lastChange.thenCompose(earlier -> change.get());
        lastChange = done.exceptionally(failure -> null);
        return done;
    }

    private CompletableFuture<Void> add(Set<String> wanted, Optional<OffsetOption> from) {
        Set<String> masters = masters();
        if (from.isPresent() && (masters.isEmpty() || masters.contains(""))) {
            throw NoRouteException.noUsableBroker(
                    parent, "an offset can't be set while a master is missing");
        }
        Set<String> added = wanted.stream().filter(names::add).collect(Collectors.toSet());
        return tell(masters, Action.PARTIAL_ADD, wanted, from)
                .thenAccept(
                        failures -> {
                            for (Throwable failure : failures) {
                                if (from.isPresent() || isLasting(failure)) {
                                    names.removeAll(added);
                                    mastersInSync.clear();
                                    throw new CompletionException(failure);
                                }
                            }
                            hasSubscribed |= !wanted.isEmpty();
                        });
    }

    private CompletableFuture<List<Throwable>> sync() {
        Set<String> due = isRunning ? masters() : new HashSet<>();
        due.removeIf(master -> !mastersInSync.add(master));
        return tell(due, Action.COMPLETE_ADD, due.isEmpty() ? Set.of() : names(), Optional.empty());
    }

    /** Their addresses; an empty one stands for brokers without a master. */
    private Set<String> masters() {
        Set<String> addresses = new HashSet<>();
        connections
                .routes()
                .cached(parent)
                .map(PopSources::masters)
                .orElse(Set.of())
                .forEach(place -> addresses.add(place.address()));
        return addresses;
    }

    /** Completes with the failures. Those masters get the whole set next. */
    private CompletableFuture<List<Throwable>> tell(
            Set<String> masters,
            Action action,
            Set<String> liteTopics,
            Optional<OffsetOption> from) {
        var change =
                new LiteSubscription(
                        action,
                        connections.clientId(),
                        member.settings().group(),
                        parent,
                        liteTopics,
                        from,
                        connections.clock().millis());
        List<CompletableFuture<Optional<Throwable>>> answers =
                masters.stream()
                        .filter(master -> !master.isEmpty())
                        .map(master -> tell(master, change))
                        .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> answers.stream().flatMap(it -> it.join().stream()).toList());
    }

    private CompletableFuture<Optional<Throwable>> tell(String master, LiteSubscription change) {
        return CompletableFuture.completedFuture(
                        RemotingCommand.request(
                                RequestCode.LITE_SUBSCRIPTION_CTL, change.toRequestBody()))
                .thenCompose(
                        request -> connections.call(master, request, connections.requestTimeout()))
                .thenAccept(
                        response ->
                                QueueCalls.requireSuccess(
                                        "subscription to lite topics of '" + parent + "'",
                                        master,
                                        response))
                .whenComplete(
                        (done, failure) -> {
                            if (change.action() == Action.COMPLETE_ADD) {
                                noteHealth(master, failure);
                            }
                        })
                .handle(
                        (done, failure) ->
                                Optional.ofNullable(failure)
                                        .map(it -> failed(master, it.getCause())));
    }

    private void noteHealth(String master, Throwable failureOrNull) {
        Health.Part part = Health.Part.master(parent, master);
        if (failureOrNull != null && masters().contains(master)) {
            member.health().fail(part, failureOrNull);
        } else {
            member.health().clear(part);
        }
    }

    private Throwable failed(String master, Throwable failure) {
        doubt(master);
        warnings.warn(
                log,
                "a master did not take the subscriptions to lite topics group={} master={} reason={}",
                member.settings().group(),
                master,
                failure.getMessage());
        return failure;
    }

    /** Whether waiting won't cure it. */
    private static boolean isLasting(Throwable failure) {
        return failure instanceof BrokerRefusedException refusal
                && refusal.code() != ResponseCode.TOPIC_NOT_EXIST
                && (refusal.category() == ErrorCategory.CALLER
                        || refusal.isUnsupported()
                        || refusal.code() == ResponseCode.LITE_SUBSCRIPTION_QUOTA_EXCEEDED);
    }
}
