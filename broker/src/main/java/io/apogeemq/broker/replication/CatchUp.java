package io.apogeemq.broker.replication;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.failover.Master;
import io.apogeemq.broker.member.GroupMembers;
import io.apogeemq.broker.state.RecentCut;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.commitlog.DamagedLog;
import io.apogeemq.store.repair.LogCopy;
import io.apogeemq.store.replica.CommonHistory;
import io.apogeemq.store.replica.RecordMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the end of the log from the slaves and the standby, for a master that has lost it: in a power cut, or because
 * its store is an older copy. Otherwise the slaves would delete messages that only they still have.
 *
 * <p>Threads: confined to one, which waits for the network.
 */
public final class CatchUp {
    private static final Logger log = LoggerFactory.getLogger(CatchUp.class);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);
    private static final int NAME_SERVER_ATTEMPTS = 3;
    private static final int SLAVE_ATTEMPTS = 2;
    private static final int READ_BYTES = 1 << 20;
    private static final int MAX_DAMAGED_READS = 64;
    private static final Duration RETRY = Duration.ofMillis(200);

    private final BrokerIdentity identity;
    private final MessageStore store;
    private final Machine machine;

    public CatchUp(BrokerIdentity identity, MessageStore store, Machine machine) {
        this.identity = identity;
        this.store = store;
        this.machine = machine;
    }

    /**
     * Fetches what the slaves have more than this broker. The store must not accept messages yet.
     *
     * @param patience how long to wait for slaves: after a power cut they may start later
     * @return whether the slaves have answered
     * @throws MqException if this broker must not be the master
     */
    public boolean run(GroupMembers members, Duration patience) {
        GroupMembers.Known known = ask(members);
        known.master().ifPresent(this::requireStopped);
        Clock clock = machine.clock();
        long deadline = clock.nanoTime() + patience.toNanos();
        long before = store.offsets().max();
        Optional<String> problem = fetch(known.slaves());
        for (int i = 1; i < SLAVE_ATTEMPTS && problem.isPresent(); i++) {
            problem = fetch(known.slaves());
        }
        if (problem.isPresent() && !patience.isZero()) {
            log.warn(
                    "the end of the log may be lost, waiting for slaves seconds={} why={}",
                    patience.toSeconds(),
                    problem.get());
            while (problem.isPresent() && clock.nanoTime() - deadline < 0) {
                clock.awaitEnd(new CompletableFuture<>(), RETRY);
                problem = fetch(members.slaves());
            }
        }
        if (!patience.isZero() || !known.slaves().isEmpty()) {
            problem.ifPresent(
                    why -> log.warn("a slave can't be asked for the end of the log why={}", why));
        }
        if (store.offsets().max() > before) {
            log.warn(
                    "the end of the log was lost, and is fetched from a slave bytes={}",
                    store.offsets().max() - before);
        }
        return problem.isEmpty();
    }

    /** A standby leads its own site and would count a follower among its slaves, so its log is read as in a repair. */
    void fetchFromStandby(LogCopy standby) {
        long before = store.replicaLog().restart();
        try {
            if (isContinuedBy(standby, before)) {
                append(standby, before);
            }
        } catch (IOException e) {
            log.warn(
                    "the standby can't be asked for the end of the log standby={} why={}",
                    standby.name(),
                    e.getMessage());
        }
        if (store.offsets().max() > before) {
            new RecentCut(store).mark(before); // a standby does not say whether that part has one
            log.warn(
                    "the end of the log was lost, and is fetched from the standby bytes={}",
                    store.offsets().max() - before);
        }
    }

    private boolean isContinuedBy(LogCopy other, long end) throws IOException {
        CommonHistory.Log mine = store.repairs()::read;
        RecordMark last = store.replicaLog().lastRecord(end).orElse(null);
        if (last == null
                || !CommonHistory.shareRecordAt(last.physicalOffset(), mine, other::bytes)) {
            return false;
        }
        // This log may end with a filler where the other one has more records.
        ByteBuffer filler = mine.read(last.endOffset(), RecordLayout.BLANK_BYTES);
        return !filler.hasRemaining()
                || filler.equals(other.bytes(last.endOffset(), filler.remaining()));
    }

    private void append(LogCopy other, long from) throws IOException {
        int damagedReads = 0;
        long at = from;
        ByteBuffer bytes = other.bytes(at, READ_BYTES);
        while (bytes.hasRemaining()) {
            at += bytes.remaining();
            try {
                store.replicaLog().append(bytes);
            } catch (
                    DamagedLog
                            e) { // it is accepted when it comes again, so what follows is not lost
                if (++damagedReads > MAX_DAMAGED_READS) {
                    throw e;
                }
                at = store.replicaLog().restart();
            }
            bytes = other.bytes(at, READ_BYTES);
        }
    }

    /** A busy name server must not pass for one that knows no other member. */
    private static GroupMembers.Known ask(GroupMembers members) {
        GroupMembers.Known known = members.ask();
        for (int i = 1; i < NAME_SERVER_ATTEMPTS && !known.isAnswered(); i++) {
            known = members.ask();
        }
        return known;
    }

    private void requireStopped(Master other) {
        if (machine.isAccepted(other.address(), PROBE_TIMEOUT)) {
            throw new MqException(
                    ErrorCategory.CALLER,
                    "broker '"
                            + other.address()
                            + "' is the master of '"
                            + identity.brokerName()
                            + "': start this one with brokerRole=SLAVE and a brokerId above 0");
        }
    }

    /** Returns why messages may still be missing. */
    private Optional<String> fetch(List<String> slaves) {
        Optional<String> problem =
                slaves.isEmpty() ? Optional.of("no name server knows a slave") : Optional.empty();
        for (String slave : slaves) {
            try (MasterLink link =
                    new MasterLink(
                            identity, store, Optional.empty(), Master.configured(slave), machine)) {
                if (link.compare() instanceof LogComparison.Result.Follow equal) {
                    receive(link, link.connect(equal), equal.logEnd());
                }
            } catch (IOException | RuntimeException e) { // it may answer anything
                problem = Optional.of("slave '" + slave + "': " + e.getMessage());
            }
        }
        return problem;
    }

    private void receive(MasterLink link, LogReceiver receiver, long logEnd) throws IOException {
        Loop.Turn closeIfSilent =
                () -> {
                    if (receiver.isSilent(ReplicationConfig.SILENCE)) {
                        link.close();
                    }
                    return RETRY.toNanos();
                };
        try (Loop watch = machine.loop("ha-watch", closeIfSilent, e -> link.close())) {
            watch.start();
            // Not the end of this log: it never takes the last bytes of one that ends in damage.
            while (receiver.receivedEnd() < logEnd) {
                receiver.receive();
            }
        }
    }
}
