package io.apogeemq.broker.flow;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.remoting.code.RequestCode.UPDATE_AND_GET_GROUP_FORBIDDEN;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.counters.StatsFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.remoting.server.KeptRequest;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Slows producers and consumers down: when the log can't keep up, by quotas, and by pauses. */
public final class FlowFeature {
    private static final long MAX_WAITING_BYTES = 64 << 20;
    private static final Duration EXPIRY_INTERVAL = Duration.ofMinutes(1);

    private final FeatureHost host;
    private final StatsFeature stats;
    private final StateJournal journal;
    private final TopicGates gates;
    private final ReadQuotas reads;
    private final DiskRefusals disk;
    private final WaitingSends waiting =
            new WaitingSends(Math.min(MAX_WAITING_BYTES, KeptRequest.budgetBytes()));
    private volatile BooleanSupplier awaitsDisk = () -> false;
    private volatile long maxWaitNanos; // written by: admin

    public FlowFeature(Core core) {
        FeatureHost host = core.host();
        this.host = host;
        this.stats = core.stats();
        this.journal = core.state().journal();
        this.gates = new TopicGates(core.topics().configs(), host.clock());
        this.disk = new DiskRefusals(host.store(), core.groups().producers());
        this.reads = new ReadQuotas(core.groups().configs(), host.clock());
        // Nothing changes the tables while features are built.
        if (host.isMaster()) {
            gates.onChanged(List.copyOf(core.topics().configs().table().topics().values()));
            core.topics().configs().addListener(gates);
            core.holds().forgetsTopic(gates::forget);
        }
        core.groups().configs().follow(reads::changed);
        host.every(EXPIRY_INTERVAL, "read-quotas", reads::expire);
        host.onStop("read quotas", reads::close);

        var pauses =
                new PauseProcessor(
                        core.groups().configs(), core.state().confirmations(), host.isMaster());
        core.holds().settings(PauseProcessor.KIND, scope -> pauses.settings(), pauses::set);
        host.serve(
                UPDATE_AND_GET_GROUP_FORBIDDEN, pauses, PauseProcessor.PERMISSION, ADMIN, ANY_ROLE);
    }

    /**
     * Lets sends wait before they reach their processor, which stages them. Call once.
     *
     * @param isBehind whether the processor wants no more sends of a connection for the moment
     * @param lacksReplicas whether it refuses all sends for that reason
     */
    public RequestProcessor admitting(
            RequestProcessor sends, Predicate<Connection> isBehind, BooleanSupplier lacksReplicas) {
        MessageStore store = host.store();
        var room =
                new LogRoom(
                        store.flushBacklog(),
                        store.confirmed(),
                        () ->
                                store.state() instanceof StoreState.Writable
                                        && !lacksReplicas.getAsBoolean(),
                        maxUnflushedBytes(),
                        store.neighbours()::stores,
                        host.scheduler(),
                        host.clock());
        var shared =
                new SendLane.Shared(
                        sends,
                        isBehind,
                        store::publish,
                        room,
                        waiting,
                        () -> maxWaitNanos,
                        host.clock());
        var admission = new SendAdmission(shared, gates);
        awaitsDisk = room::isDiskBehind;
        configure(room);
        host.live().onChange(() -> configure(room));
        host.onDisconnect(admission::connectionClosed);
        host.onStop("waiting sends", admission);
        journal.onResign(admission::storeWaiting);
        stats.addStatusRows(waiting::status);
        stats.addStatusRows(() -> status(room));
        return admission;
    }

    /** Number of sends that wait. */
    public int waitingSends() {
        return waiting.count();
    }

    /** Whether so much of the log is unflushed that sends have to wait. */
    public boolean sendsAwaitDisk() {
        return awaitsDisk.getAsBoolean();
    }

    public DiskRefusals disk() {
        return disk;
    }

    public ReadQuotas reads() {
        return reads;
    }

    private void configure(LogRoom room) {
        maxWaitNanos =
                host.live().values().duration(BrokerConfigKeys.WAIT_TIME_IN_SEND_QUEUE).toNanos();
        room.limitUnflushed(maxUnflushedBytes());
    }

    private long maxUnflushedBytes() {
        return host.live().values().bytes(BrokerConfigKeys.MAX_UNFLUSHED_BYTES);
    }

    private static Map<String, String> status(LogRoom room) {
        return Map.of(
                "apogee.unflushedBytes", String.valueOf(room.unflushedBytes()),
                "apogee.unconfirmedBytes", String.valueOf(room.unconfirmedBytes()),
                "apogee.maxUnconfirmedBytes", String.valueOf(room.windowBytes()));
    }
}
