package io.apogeemq.broker;

import io.apogeemq.broker.RoleState.Phase;
import io.apogeemq.broker.RoleState.Role;
import io.apogeemq.broker.config.BrokerConfigKeys.BrokerRole;
import io.apogeemq.broker.config.LookupKeys;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.broker.failover.Election;
import io.apogeemq.broker.failover.FailoverConfig;
import io.apogeemq.broker.failover.FlushSpeed;
import io.apogeemq.broker.failover.Leadership;
import io.apogeemq.broker.failover.LogEpochs;
import io.apogeemq.broker.failover.NodeSeat;
import io.apogeemq.broker.failover.RoleKeeper;
import io.apogeemq.broker.failover.Slaves;
import io.apogeemq.broker.failover.Stall;
import io.apogeemq.broker.failover.StartingMembers;
import io.apogeemq.broker.failover.WriteStall;
import io.apogeemq.broker.relay.Relay;
import io.apogeemq.broker.replication.MemberStore;
import io.apogeemq.common.concurrent.FailingTasks;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Condition;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Standing;
import io.apogeemq.remoting.protocol.controller.FlushTimes;
import io.apogeemq.store.LogOffsets;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.flush.FlushConfig;
import io.apogeemq.store.retention.DiskRoom;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** A broker whose master is elected, as its {@link RoleKeeper} sees it. Threads: any. */
final class ElectedMember implements RoleKeeper.Broker {
    private static final Duration SYNC_FLUSH_STALL = Duration.ofSeconds(10); // all sends time out
    private static final Duration OTHER_STALL = Duration.ofMinutes(1);

    private final Roles broker;
    private final MemberStore store;
    private final LogEpochs epochs;
    private final RoleKeeper keeper;
    private final Relay relay;
    private final StartingMembers starting;
    private final FlushConfig flush;
    private final Duration awaitedFlushLimit;
    private final WriteStall writeStall;
    private final FlushSpeed flushSpeed;
    private final Stall flushing;
    private final Stall changing;
    private volatile boolean hasServed;

    ElectedMember(
            Roles broker,
            MemberStore store,
            BrokerConfig config,
            Optional<NodeSeat> seat,
            StoreFiles files,
            Machine machine) {
        this.broker = broker;
        this.store = store;
        FailoverConfig failover = config.failover().orElseThrow();
        this.flush = config.store().flush();
        this.awaitedFlushLimit =
                Collections.max(List.of(SYNC_FLUSH_STALL, failover.silenceLimit()));
        this.writeStall = new WriteStall(machine);
        this.flushSpeed = new FlushSpeed(machine.clock());
        this.flushing = new Stall(machine.clock());
        this.changing = new Stall(machine.clock());
        this.epochs = new LogEpochs(files, config.store().rootDir());
        this.starting = new StartingMembers(config.identity(), failover, files, machine);
        this.keeper = new RoleKeeper(config.identity(), failover, this, seat, files, machine);
        this.relay = new Relay(keeper, machine);
    }

    /** Once the store is open, the role keeper speaks for this broker. */
    List<String> startingMembers() {
        return store.get() == null ? starting.find() : List.of();
    }

    RoleKeeper keeper() {
        return keeper;
    }

    Relay relay() {
        return relay;
    }

    LogEpochs epochs() {
        return epochs;
    }

    Election election() {
        return new Election(keeper::master, epochs, keeper::wake, keeper::dispute, keeper::doubts);
    }

    /** This broker leads from an offset on; everything below must be on disk. */
    void begin(int epoch, long logEnd) throws IOException {
        if (epochs.at(logEnd) == epoch) { // after a dispute
            epochs.resume(logEnd);
            return;
        }
        if (keeper.isColdStart(epoch)) {
            epochs.setColdStart(logEnd);
        }
        epochs.begin(epoch, logEnd);
    }

    /** It leads, or has caught up with its master. */
    void noteServed() {
        hasServed = true;
    }

    @Override
    public void lead(Leadership leadership) {
        broker.assign(new Role(BrokerRole.SYNC_MASTER, 0, leadership));
    }

    @Override
    public void follow(long brokerId) {
        broker.assign(new Role(BrokerRole.SLAVE, brokerId, Leadership.CONFIGURED));
        broker.term().ifPresent(term -> keeper.master().ifPresent(term::follow));
    }

    @Override
    public void recordBatches(BooleanSupplier isResigning) {
        broker.term().ifPresent(term -> term.state().journal().resign(isResigning));
    }

    @Override
    public FailingTasks failingTasks() {
        return store.get().failingTasks();
    }

    @Override
    public List<String> nameServersWhileWaiting() {
        return broker.phase() == Phase.WAITING
                ? LookupKeys.nameServers(broker.settings())
                : List.of();
    }

    @Override
    public long logEnd() {
        return store.get().offsets().max();
    }

    @Override
    public long confirmedOffset() {
        return Math.min(store.get().confirmed().value(), logEnd());
    }

    @Override
    public int epoch() {
        return epochs.at(logEnd());
    }

    @Override
    public int epochOfLastRecord() {
        return epochs.at(logEnd() - 1);
    }

    @Override
    public boolean hasClients() {
        return relay.hasClients();
    }

    @Override
    public void onRelayingChanged() {
        broker.term().ifPresent(it -> it.registration().onRelayingChanged());
    }

    @Override
    public boolean isBuildingTimerWheel() {
        return broker.term().filter(BrokerTerm::isBuildingTimerWheel).isPresent();
    }

    @Override
    public boolean lacksMaster() {
        return broker.phase() != Phase.CHANGING
                && broker.term().filter(BrokerTerm::isConnectedToMaster).isEmpty();
    }

    @Override
    public Condition condition() {
        Phase phase = broker.phase();
        LogOffsets at = store.get().offsets();
        Duration ofFlush = flushing.lasts(at.flushed() < at.max(), at.flushed());
        Duration ofChange =
                changing.lasts(
                        phase == Phase.CHANGING,
                        at.flushed() + at.dispatched() + store.repairAttempts());
        Duration flushLimit =
                flushesFirst() ? awaitedFlushLimit : OTHER_STALL.plus(flush.interval());
        boolean hangs = ofFlush.compareTo(flushLimit) > 0 || ofChange.compareTo(OTHER_STALL) > 0;
        if (phase == Phase.FAILED || store.isBroken() || hangs) {
            return Condition.LEAVING;
        }
        if (store.isOutdated()) {
            return Condition.OUTDATED;
        }
        return store.isIncomplete() ? Condition.RECOVERING : Condition.READY;
    }

    private boolean flushesFirst() {
        return flush.mode().flushesFirst(broker.isMaster());
    }

    @Override
    public FlushTimes flushTimes() {
        return flush.isAwaited() ? flushSpeed.measure(store.get()) : FlushTimes.UNKNOWN;
    }

    @Override
    public Duration writeStall() {
        boolean takesOver = broker.phase() == Phase.CHANGING && keeper.master().isEmpty();
        boolean isFlushAwaited =
                flushesFirst()
                        || takesOver
                        || broker.term().filter(BrokerTerm::sendsAwaitDisk).isPresent();
        // A write that has failed stays unwritten, but does not hang.
        return store.isBroken() ? Duration.ZERO : writeStall.measure(store.get(), isFlushAwaited);
    }

    @Override
    public Standing standing() {
        if (hasServed) {
            return Standing.SERVED;
        }
        // An earlier release leaves the marker in place, but gives the log an epoch.
        return store.isRestored() && epochs.all().isEmpty() ? Standing.RESTORED : Standing.STARTING;
    }

    @Override
    public long origin() {
        return epochs.all().isEmpty() ? logEnd() : epochs.all().get(0).startOffset();
    }

    @Override
    public int minCopies() {
        int written = ReplicationKeys.writtenMinCopies(broker.settings());
        return written > 0 ? written : keeper.defaultCopies();
    }

    @Override
    public OptionalLong sharedEnd() {
        return broker.isMaster() ? OptionalLong.empty() : OptionalLong.of(epochs.sharedEnd());
    }

    @Override
    public <T> Optional<T> fromOpenStore(Function<MessageStore, T> read) {
        MessageStore open = store.get();
        BooleanSupplier isOpen =
                () ->
                        store.get() == open
                                && (broker.phase() == Phase.WAITING
                                        || broker.phase() == Phase.SERVING);
        return isOpen.getAsBoolean()
                ? Optional.of(read.apply(open)).filter(it -> isOpen.getAsBoolean())
                : Optional.empty();
    }

    /** Controllers of every release let a stuck member lead only if no other can, which also suits one that would lock users out. */
    @Override
    public DiskRoom room() {
        return broker.term().filter(BrokerTerm::locksUsersOut).isPresent()
                ? DiskRoom.STUCK
                : store.get().retention().roomToLead();
    }

    @Override
    public void markOutdated() throws IOException {
        store.markOutdated();
    }

    @Override
    public Optional<Slaves> slaves(int epoch) {
        return broker.term()
                .filter(term -> condition() == Condition.READY)
                .flatMap(term -> term.replication().slaves(epoch));
    }
}
