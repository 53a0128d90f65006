package io.apogeemq.grpc.call;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.TelemetryCommand;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.grpc.cluster.BrokerConnections;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.ClientQuirk;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.protocol.pop.NotificationRequestHeader;
import io.grpc.MethodDescriptor.MethodType;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A producer or consumer of an SDK, as one connection sees it. It exists from its first call, whichever
 * that is, and holds nothing that its next calls could not restore.
 */
public final class Client {
    /** The open telemetry stream. */
    public interface Commands {
        /** Sends a command that has no reply; false if the client does not read its stream. */
        boolean tell(TelemetryCommand command);

        /** Sends a command and returns the reply that repeats its nonce. */
        CompletableFuture<TelemetryCommand> ask(String nonce, TelemetryCommand command);
    }

    /** A master that renews leases of a group for this client. */
    public record Lender(String address, String group, String topic) {}

    private static final int BYTES_OF_CONNECTIONS = 4096;
    private static final int BYTES_OF_A_NAME = 512;

    /** A client that only lost its stream has opened another by then. */
    private static final int NEW_STREAM_SECONDS = 3;

    private final String id;
    private final Peer.Key key;
    private final Sdk sdk;
    private final Peer peer;
    private final Charge charge;
    private final BrokerConnections brokers;
    private final LiteTopics liteTopics;
    private final Watches watches;
    private final LastAnswers lastAnswers;
    private final OrderlyAcks orderlyAcks;
    private final Recent<TopicConfig> topics = new Recent<>(this);
    private final Recent<SubscriptionGroupConfig> groups = new Recent<>(this);
    private final Starts starts = new Starts(this);
    private final StreamRecovery streamRecovery = new StreamRecovery(this);
    private final Set<String> published = new LinkedHashSet<>();
    private final Set<String> consumed = new HashSet<>();
    private final Set<Runnable> waitingCalls = new HashSet<>();
    private final Set<Lender> lenders = new HashSet<>();
    private OptionalLong usualWaitMillis = OptionalLong.empty();
    private Optional<ConsumerData> consuming = Optional.empty();
    private Optional<Commands> commands = Optional.empty();
    private Optional<Boolean> isLite = Optional.empty();
    private Optional<Boolean> isFifo = Optional.empty();
    private Forwarded lastAccepted;
    private int turn = ThreadLocalRandom.current().nextInt();
    private int silentSweeps;
    private int openCalls;
    private boolean isPushing;
    private boolean hasNamedType;
    private boolean mayHaveLeft;
    private boolean isClosed;

    Client(String id, Sdk sdk, Forwarded identity, Peer peer, Peers.Connector connector) {
        this.id = id;
        this.key = new Peer.Key(id, identity.accessKey());
        this.sdk = sdk;
        this.peer = peer;
        this.lastAccepted = identity;
        this.charge = Charge.ofClient(peer);
        charge.add(BYTES_OF_CONNECTIONS);
        this.liteTopics = new LiteTopics(charge);
        this.watches = new Watches(charge);
        this.lastAnswers = new LastAnswers(charge);
        this.orderlyAcks = new OrderlyAcks(charge::add);
        this.brokers = connector.connect(this, peer.ioThread());
    }

    public String id() {
        return id;
    }

    public Sdk sdk() {
        return sdk;
    }

    /** The memory of its topics and subscriptions. */
    public long bytes() {
        return charge.bytes();
    }

    /** A number that grows with each send, for choosing queues. */
    public int nextTurn() {
        return turn++;
    }

    /** The topics that it produces, which a broker has let it see. */
    public Set<String> published() {
        return Collections.unmodifiableSet(published);
    }

    /** Returns whether the topic is new to it. */
    public boolean publish(String topic) {
        return published.add(topic); // charged with its entry in topics
    }

    /** Its group and subscriptions, if it is a consumer. */
    public Optional<ConsumerData> consuming() {
        return consuming;
    }

    public void consume(ConsumerData now) {
        charge.add(bytesOf(now));
        consuming.ifPresent(before -> charge.remove(bytesOf(before)));
        consuming = Optional.of(now);
        consumed.clear();
        now.subscriptionDataSet().forEach(it -> consumed.add(it.topic()));
    }

    /** Whether {@link #consuming} has this topic. */
    public boolean consumes(String topic) {
        return consumed.contains(topic);
    }

    private static long bytesOf(ConsumerData consumer) {
        // A short tag takes many times its length, in the sets of tags and codes.
        return consumer.subscriptionDataSet().stream()
                .mapToLong(
                        it ->
                                BYTES_OF_A_NAME
                                        + 2L * it.subString().length()
                                        + 160L * it.tagsSet().size())
                .sum();
    }

    /** Whether it is a lite consumer; empty if its settings went to another gateway. */
    public Optional<Boolean> isLite() {
        return isLite;
    }

    public void setLite(boolean isLiteConsumer) {
        isLite = Optional.of(isLiteConsumer);
    }

    /** Whether it has shown this gateway that it is a push consumer. */
    public boolean isPushing() {
        return isPushing;
    }

    /** Whether its settings or a heartbeat have come here, so that {@link #isPushing} is no guess. */
    public boolean hasNamedType() {
        return hasNamedType;
    }

    /** Only push consumers ask for renewed leases, but not all of them do. */
    public void noteRenewal() {
        isPushing |= !hasNamedType;
    }

    public void noteType(ClientType type) {
        if (type != ClientType.CLIENT_TYPE_UNSPECIFIED) {
            hasNamedType = true;
            isPushing = type == ClientType.PUSH_CONSUMER || type == ClientType.LITE_PUSH_CONSUMER;
        }
    }

    /** Whether all its settings have told it to consume in order; empty if they went to another gateway. */
    public Optional<Boolean> isFifo() {
        return isFifo;
    }

    /** A push consumer keeps the way of consuming with which it has started. */
    public void toldFifo(boolean isOrderly) {
        isFifo = Optional.of(isOrderly && isFifo.orElse(true));
    }

    public LiteTopics liteTopics() {
        return liteTopics;
    }

    public Starts starts() {
        return starts;
    }

    public StreamRecovery streamRecovery() {
        return streamRecovery;
    }

    public Watches watches() {
        return watches;
    }

    public LastAnswers lastAnswers() {
        return lastAnswers;
    }

    public OrderlyAcks orderlyAcks() {
        return orderlyAcks;
    }

    /** How long its receives wait, if its settings say that. */
    public OptionalLong usualWaitMillis() {
        return usualWaitMillis;
    }

    public void waitUsually(long millis) {
        usualWaitMillis = OptionalLong.of(millis);
    }

    public Set<Lender> lenders() {
        return Collections.unmodifiableSet(lenders);
    }

    public void borrowFrom(Lender lender) {
        if (!lenders.contains(lender)) {
            chargeName();
            lenders.add(lender);
        }
    }

    /** If this gateway stops: has the master answer the pops that wait, and renew the held leases. */
    public void moveFrom(Lender master) {
        if (peer.all().isStopping()) {
            renewAt(master);
        }
    }

    private void renewAt(Lender master) {
        var header = NotificationRequestHeader.moving(master.group(), master.topic());
        new Call(peer, this, lastAccepted, MethodType.UNARY, null)
                .ask(
                        master.address(),
                        Request.repeatable(RequestCode.NOTIFICATION, header),
                        answer -> null);
    }

    /** Closes a client that has not said that it leaves. Its listeners may still work, so their leases get their whole time. */
    void evict() {
        lenders.forEach(this::renewAt);
        close();
    }

    public Optional<Commands> commands() {
        return commands;
    }

    public void attach(Commands stream) {
        commands = Optional.of(stream);
        streamRecovery.end();
        peer.all().withStream.put(key, this);
    }

    public void detach(Commands stream) {
        commands = commands.filter(attached -> !attached.equals(stream));
        if (commands.isEmpty()) {
            peer.all().withStream.remove(key, this);
            if (sdk.has(ClientQuirk.SDK_LEAVES_SILENTLY) && !mayHaveLeft) {
                mayHaveLeft = true;
                closeOnceIdle();
            }
        }
    }

    private void closeOnceIdle() {
        peer.ioThread()
                .schedule(
                        () -> {
                            if (isClosed || commands.isPresent()) {
                                mayHaveLeft = false;
                            } else if (isIdle()) {
                                evict();
                            } else {
                                closeOnceIdle();
                            }
                        },
                        NEW_STREAM_SECONDS,
                        TimeUnit.SECONDS);
    }

    /** The same client on another connection, if only that one has a telemetry stream. Its thread may differ. */
    Optional<Client> twinWithStream() {
        return commands.isPresent()
                ? Optional.empty()
                : Optional.ofNullable(peer.all().withStream.get(key));
    }

    Peer peer() {
        return peer;
    }

    /** Notes the signature of a call that a broker has accepted. */
    public void accepted(Call call) {
        lastAccepted = call.identity();
    }

    /** The newest valid signature, for a stream that has been open for too long to use its own. */
    public Forwarded lastAccepted() {
        return lastAccepted;
    }

    /** Runs long work on another thread; the future completes on the io thread. */
    public <T> CompletableFuture<T> elsewhere(Supplier<T> work) {
        return peer.elsewhere(work);
    }

    /** Adds a call that may wait for long, with what ends it when the client leaves or the gateway stops. */
    public void addWaiting(Runnable end) {
        waitingCalls.add(end);
        if (peer.all().isStopping()) {
            peer.ioThread().execute(this::endWaitingCalls);
        }
    }

    public void removeWaiting(Runnable end) {
        waitingCalls.remove(end);
    }

    /** Ends its calls that wait, and closes its connections to brokers. */
    public void close() {
        if (!isClosed) {
            isClosed = true;
            peer.remove(this);
            peer.all().withStream.remove(key, this);
            endWaitingCalls();
            lenders.forEach(this::moveFrom);
            watches.masters().forEach(this::moveFrom);
            if (peer.all().isStopping()) {
                brokers.closeWhenAnswered(peer.all().expectSettlement());
            } else {
                brokers.closeSoon();
            }
            charge.release();
        }
    }

    boolean isClosed() {
        return isClosed;
    }

    BrokerConnections brokers() {
        return brokers;
    }

    Recent<TopicConfig> topics() {
        return topics;
    }

    Recent<SubscriptionGroupConfig> groups() {
        return groups;
    }

    void chargeName() {
        charge.add(BYTES_OF_A_NAME);
    }

    void releaseName() {
        charge.remove(BYTES_OF_A_NAME);
    }

    void beginCall() {
        silentSweeps = 0;
        openCalls++;
    }

    void endCall() {
        openCalls--;
    }

    /** Whether it has neither a stream nor another call. */
    boolean isIdle() {
        return openCalls == 0;
    }

    void closeIfIdle() {
        // A recovery leaves a stream behind on a channel that makes no more calls.
        if ((waitingCalls.isEmpty() || streamRecovery.applies()) && ++silentSweeps > 2) {
            endWaitingCalls();
            close();
        }
    }

    void endWaitingCalls() {
        List<Runnable> ending = List.copyOf(waitingCalls);
        waitingCalls.clear();
        ending.forEach(Runnable::run);
    }
}
