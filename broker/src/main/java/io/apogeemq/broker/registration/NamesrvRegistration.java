package io.apogeemq.broker.registration;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.broker.topic.TopicChangeListener;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.register.BrokerAddressHeader;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this broker registered at all name servers: at start, periodically, after topic changes,
 * and soon after a lost connection. Name servers are independent: a dead one delays no other.
 * Source: wire spec, "NameServer requests" sections 1 to 3.
 *
 * <p>Threads: runs on the scheduler thread, which also handles responses and lost connections.
 * {@link #awaitRegistered} and {@link #close} block briefly.
 */
public final class NamesrvRegistration implements TopicChangeListener, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NamesrvRegistration.class);
    private static final Duration UNREGISTER_TIMEOUT = Duration.ofMillis(500);
    private static final Duration REGISTER_TIMEOUT = Duration.ofSeconds(3); // mqadmin waits for 5

    private static final Lasting<Line> LINE = Lasting.withPorts();

    private final TopicConfigs topics;
    private final ScheduledExecutorService scheduler;
    private final Line line;
    private final Caller client;
    private final boolean succeedsMaster;
    private final boolean isHeir; // of a role that leaves by itself if this one can't be built
    private volatile boolean isStarted;
    private volatile boolean isPassedOn;
    private final Clock clock;
    private final RegistrationBody body;
    private final BooleanSupplier relays;

    // written by: admin, one change at a time
    private volatile BrokerIdentity identity;
    private volatile RegistrationConfig config;
    private volatile List<NamesrvLink> links;

    public NamesrvRegistration(
            FeatureHost host,
            BrokerIdentity identity,
            RegistrationConfig config,
            TopicConfigs topics,
            long startMillis,
            BooleanSupplier relays) {
        this.relays = relays;
        this.identity = identity;
        this.topics = topics;
        this.scheduler = host.scheduler();
        this.line = LINE.in(host, () -> new Line(host.machine()));
        this.isHeir = line.client != null;
        this.client = line.open();
        this.succeedsMaster = line.wasMaster && identity.brokerId() != BrokerData.MASTER_ID;
        this.clock = host.machine().clock();
        this.body = new RegistrationBody(identity.brokerName(), topics, host.live(), startMillis);
        this.config = config;
        this.links = newLinks();
    }

    private List<NamesrvLink> newLinks() {
        return config.nameServers().stream()
                .map(
                        address ->
                                new NamesrvLink(
                                        address,
                                        identity,
                                        config,
                                        body,
                                        client,
                                        scheduler,
                                        succeedsMaster,
                                        relays))
                .toList();
    }

    /** The connections to the name servers. These drop a broker whose connection ends, so they outlast a role. */
    private static final class Line implements ConnectionListener {
        private final Machine machine;
        private volatile Caller client;
        private volatile Runnable onOpened = () -> {};
        private volatile Runnable onLost = () -> {};
        private volatile boolean wasMaster; // and is still registered as that

        Line(Machine machine) {
            this.machine = machine;
        }

        Caller open() {
            if (client == null) {
                client = machine.routingClient(this);
            }
            return client;
        }

        void close() {
            if (client != null) {
                client.close();
            }
            client = null;
            wasMaster = false;
        }

        @Override
        public void onOpen(Connection connection) {
            onOpened.run();
        }

        @Override
        public void onClose(Connection connection) {
            onLost.run();
        }
    }

    /** Begins to register at all name servers. */
    public void start() {
        isStarted = true;
        topics.addListener(this);
        // The name server may be restarting. A heartbeat is the first to find it again.
        line.onOpened = () -> onScheduler(() -> links.forEach(NamesrvLink::retryNow));
        line.onLost = () -> onScheduler(() -> links.forEach(NamesrvLink::registerSoon));
        withAllTopics(NamesrvLink::start);
    }

    /**
     * Registers anew if addresses or intervals have changed, and waits for that like {@link
     * #awaitRegistered}. A name server that is left drops the broker when heartbeats stay away: it
     * is not told, since it may be on the new list under another name.
     */
    public void change(BrokerIdentity advertised, RegistrationConfig changed) {
        if (advertised.equals(identity) && changed.equals(config)) {
            return;
        }
        if (advertised.equals(identity)) {
            links.forEach(NamesrvLink::stop);
        } else {
            leave(); // or the old address would hold the broker's id
        }
        identity = advertised;
        config = changed;
        links = newLinks();
        withAllTopics(NamesrvLink::start);
        awaitRegistered();
    }

    /** The addresses of the name servers. Any thread. */
    public List<String> nameServers() {
        return config.nameServers();
    }

    /** Waits like {@link #changesRegistered}. */
    public void awaitRegistered() {
        clock.awaitEnd(changesRegistered(), REGISTER_TIMEOUT);
    }

    @Override
    public void onChanged(List<TopicConfig> changed) {
        onScheduler(
                () -> {
                    changed.forEach(it -> body.note(it.topicName()));
                    links.forEach(link -> link.topicsChanged(changed));
                });
    }

    @Override
    public void onDeleted(String topic) {
        onScheduler(
                () -> {
                    body.note(topic);
                    links.forEach(link -> link.topicDeleted(topic));
                });
    }

    @Override
    public void onRoutesChanged() {
        registerAll();
    }

    /** This slave has begun or ceased to be fit to stand in for its master. */
    public void onRelayingChanged() {
        onScheduler(() -> links.forEach(NamesrvLink::beatNow));
    }

    /** Sends full registrations now, for changes that affect many topics. */
    public void registerAll() {
        withAllTopics(NamesrvLink::registerFully);
    }

    private void withAllTopics(Consumer<NamesrvLink> step) {
        onScheduler(
                () -> {
                    body.noteAll();
                    links.forEach(step);
                });
    }

    /**
     * Completes when all name servers that respond know all changes made up to now. Ignores those
     * that are down, and waits up to three seconds for a response.
     */
    public CompletableFuture<Void> changesRegistered() {
        List<CompletableFuture<Void>> each = new ArrayList<>();
        for (NamesrvLink link : links) {
            CompletableFuture<Void> one = new CompletableFuture<>();
            each.add(one);
            onScheduler(() -> link.whenRegistered(one));
        }
        CompletableFuture<Void> all =
                CompletableFuture.allOf(each.toArray(CompletableFuture[]::new));
        if (!all.isDone()) {
            try {
                Future<?> timeout =
                        scheduler.schedule(
                                () -> all.complete(null),
                                REGISTER_TIMEOUT.toNanos(),
                                TimeUnit.NANOSECONDS);
                all.thenRun(() -> timeout.cancel(false));
            } catch (RejectedExecutionException e) {
                all.complete(null); // the broker is closing
            }
        }
        return all;
    }

    private void onScheduler(Runnable work) {
        try {
            scheduler.execute(work);
        } catch (RejectedExecutionException e) {
            log.debug("the broker is closing, no further registrations");
        }
    }

    /** Unregisters the broker at all name servers that respond quickly. */
    @Override
    public void close() {
        if (isPassedOn) {
            links.forEach(NamesrvLink::stop);
        } else if (!isHeir || isStarted) {
            leave();
            line.close();
        }
    }

    /** Lets the next role replace this registration, so that no route lacks the broker in between. */
    public void passOn() {
        isPassedOn = true;
        line.wasMaster = identity.brokerId() == BrokerData.MASTER_ID;
    }

    /** No role has followed after all. */
    public void leaveIfPassedOn() {
        if (isPassedOn) {
            isPassedOn = false;
            leave();
            line.close();
        }
    }

    private void leave() {
        List<CompletableFuture<Void>> left = new ArrayList<>();
        for (NamesrvLink link : links) {
            link.stop();
            left.add(unregister(link.address()));
        }
        clock.awaitEnd(
                CompletableFuture.allOf(left.toArray(CompletableFuture[]::new)),
                UNREGISTER_TIMEOUT);
    }

    private CompletableFuture<Void> unregister(String nameServer) {
        RemotingCommand request =
                RemotingCommand.request(
                        RequestCode.UNREGISTER_BROKER,
                        new BrokerAddressHeader(
                                identity.brokerName(),
                                identity.address(),
                                identity.clusterName(),
                                identity.brokerId()));
        return client.call(nameServer, request, UNREGISTER_TIMEOUT)
                .thenAccept(RemotingCommand::release)
                .exceptionally(down -> null); // that name server will expire this broker
    }

    /** Number of name servers that know this broker, as far as it can tell. */
    public int registeredCount() {
        int count = 0;
        for (NamesrvLink link : links) {
            count += link.isRegistered() ? 1 : 0;
        }
        return count;
    }

    /** Whether name servers are configured, and none of them has taken a registration yet. */
    public boolean isUnknown() {
        List<NamesrvLink> now = links;
        return !now.isEmpty() && now.stream().noneMatch(NamesrvLink::wasRegistered);
    }

    /** Why registrations fail; empty if none does. */
    public String trouble() {
        return String.join(
                "; ",
                links.stream().map(NamesrvLink::trouble).filter(it -> !it.isEmpty()).toList());
    }
}
