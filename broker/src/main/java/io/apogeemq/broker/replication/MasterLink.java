package io.apogeemq.broker.replication;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.failover.LogEpochs;
import io.apogeemq.broker.failover.Master;
import io.apogeemq.broker.member.BrokerCalls;
import io.apogeemq.broker.member.Marks;
import io.apogeemq.broker.state.RecentCut;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.Remarks;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.machine.Link;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.replica.AttachReplicaRequestHeader;
import io.apogeemq.remoting.protocol.replica.AttachReplicaResponseHeader;
import io.apogeemq.remoting.protocol.replica.BrokerEpochs;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.replica.RecordMark;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * One attempt to follow another broker: compares the logs, and connects.
 *
 * <p>Threads: one compares and connects. Any thread closes, which ends all waiting for that broker.
 */
final class MasterLink implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration PROMOTION_POLL = Duration.ofMillis(25);

    private final BrokerIdentity identity;
    private final MessageStore store;
    private final Optional<LogEpochs> epochs;
    private final Master master;
    private final Optional<CommandHeader> standbySite;
    private final Machine machine;
    private final Caller client;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private boolean isMasterOurs;
    private boolean isSynchronous;
    private boolean takesProof;
    private boolean asksToDiscard;
    private long masterStart;
    private boolean hasLost;
    private long cutAt = -1; // negative: its log was not cut lately
    private long confirmedEnd = Long.MAX_VALUE; // of the master, if it says so
    private long coldStart = LogEpochs.NO_COLD_START;
    private byte[] masterEpochs; // from its last answer
    private volatile Link link; // null: not connected

    MasterLink(
            BrokerIdentity identity,
            MessageStore store,
            Optional<LogEpochs> epochs,
            Master master,
            Machine machine) {
        this(identity, store, epochs, master, Optional.empty(), machine);
    }

    /** @param standbySite the site of this broker, if the master is at another one */
    MasterLink(
            BrokerIdentity identity,
            MessageStore store,
            Optional<LogEpochs> epochs,
            Master master,
            Optional<CommandHeader> standbySite,
            Machine machine) {
        this.standbySite = standbySite;
        this.identity = identity;
        this.store = store;
        this.epochs = epochs;
        this.master = master;
        this.machine = machine;
        this.client = machine.client();
    }

    Master master() {
        return master;
    }

    /** For requests that end with this link. */
    BrokerCalls calls(Duration timeout) {
        return new BrokerCalls(client, timeout, machine.clock());
    }

    /** Completes when this link is closed. */
    CompletableFuture<Void> closed() {
        return closed;
    }

    /** Compares the logs, from the end of ours. */
    LogComparison.Result compare() throws IOException {
        long end = store.replicaLog().restart();
        boolean isOfEarlierMasters =
                epochs.filter(it -> it.at(0) > 0 && it.at(end) < master.epoch()).isPresent();
        return new LogComparison(
                        store.replicaLog(),
                        end,
                        new LogComparison.Origin(
                                new SharedLogMarker(identity, store).isSet(), isOfEarlierMasters),
                        (marks, isAtEnd) -> compare(end, marks, isAtEnd))
                .run();
    }

    private AttachReplicaResponseHeader compare(long end, List<RecordMark> marks, boolean isAtEnd)
            throws IOException {
        BrokerCalls calls = calls(TIMEOUT);
        AttachReplicaRequestHeader header =
                new AttachReplicaRequestHeader(
                        identity.clusterName(),
                        identity.brokerName(),
                        identity.brokerId(),
                        identity.address(),
                        master.epoch(),
                        end,
                        isAtEnd);
        Response response =
                callWhenItLeads(
                        calls,
                        () ->
                                RemotingCommand.request(
                                        standbySite.isPresent()
                                                ? RequestCode.ATTACH_STANDBY
                                                : RequestCode.ATTACH_REPLICA,
                                        out -> {
                                            header.write(out);
                                            standbySite.ifPresent(it -> it.write(out));
                                        },
                                        Marks.write(marks)));
        isMasterOurs = !response.isUnsupported();
        if (!isMasterOurs && standbySite.isPresent()) {
            throw new IOException(
                    "broker '" + master.address() + "' can't have a standby: upgrade it");
        }
        if (!isMasterOurs) {
            var answer = new PeerMaster(calls, master.address(), end).compare(marks, isAtEnd);
            masterStart = answer.logStart();
            return answer;
        }
        if (!response.isSuccess()) {
            throw new IOException(
                    "broker '" + master.address() + "' refuses this one: " + response.remark());
        }
        masterEpochs = response.body();
        AttachReplicaResponseHeader answer =
                response.fields().as(AttachReplicaResponseHeader.class);
        isSynchronous = answer.isSynchronous() || epochs.isPresent();
        masterStart = answer.logStart();
        takesProof = answer.takesProof();
        hasLost = response.fields().booleanOr(Replication.HAS_LOST_FIELD, false);
        confirmedEnd = response.fields().longOr(Replication.CONFIRMED_END_FIELD, Long.MAX_VALUE);
        cutAt = response.fields().longOr(RecentCut.NAME, -1);
        coldStart = response.fields().longOr(LogEpochs.COLD_START, LogEpochs.NO_COLD_START);
        asksToDiscard = response.fields().booleanOr(Standbys.DISCARD_FIELD, false);
        return answer;
    }

    /** An elected master may still be taking its role. Sends wait for this slave, so it asks often, and keeps the connection. */
    private Response callWhenItLeads(BrokerCalls calls, Supplier<RemotingCommand> request)
            throws IOException {
        Deadline deadline =
                Deadline.after(epochs.isPresent() ? TIMEOUT : Duration.ZERO, machine.clock());
        while (true) {
            Response response = calls.call(master.address(), request.get());
            boolean isEarly = !response.isSuccess() && Remarks.isNotYetMaster(response.remark());
            if (!isEarly || deadline.hasPassed()) {
                return response;
            }
            machine.clock().awaitEnd(closed, PROMOTION_POLL);
        }
    }

    /** The master has deleted its log below this offset. */
    long masterStart() {
        return masterStart;
    }

    /** Whether the master lacks our tail for another reason than a failover or a power cut. */
    boolean hasLost() {
        return hasLost;
    }

    /**
     * Whether the master could give way to this log, which equals its own up to an offset. It must have confirmed nothing
     * behind that, and no operator may have chosen between the two logs.
     */
    boolean couldGiveWay(long sharedEnd) {
        if (confirmedEnd > sharedEnd) {
            return false;
        }
        // Epochs can repeat, so only a shared record proves that this log comes from that choice.
        return master.forcedEpoch() == 0
                || WireJson.read(masterEpochs, BrokerEpochs.class).epochs().stream()
                        .anyMatch(
                                it ->
                                        it.number() >= master.forcedEpoch()
                                                && it.startOffset() < sharedEnd);
    }

    /** Whether one of the two logs has had a {@link LogEpochs#coldStart} since they were equal up to an offset. */
    boolean hadColdStartSince(long sharedEnd) {
        return epochs.filter(it -> sharedEnd <= Math.max(coldStart, it.coldStart())).isPresent();
    }

    /** Where the master's log has a {@link RecentCut}. */
    OptionalLong recentCut() {
        return cutAt >= 0 ? OptionalLong.of(cutAt) : OptionalLong.empty();
    }

    /** Whether the master is a standby that has given up confirmed messages, as an operator said. */
    boolean asksToDiscard() {
        return asksToDiscard;
    }

    /** Whether the master acknowledges only what its slaves have. */
    boolean isSynchronous() {
        return isSynchronous;
    }

    /** Connects after an equal comparison. */
    LogReceiver connect(LogComparison.Result.Follow admitted) throws IOException {
        if (epochs.isPresent() && isMasterOurs) {
            epochs.get().setColdStart(coldStart);
            epochs.get().copy(WireJson.read(masterEpochs, BrokerEpochs.class));
        }
        if (cutAt >= 0) {
            new RecentCut(store).mark(cutAt);
        }
        if (isSynchronous) {
            store.replicaLog().knownConfirmed().create();
        }
        long end = store.offsets().max();
        if (store.persistedOffset() < end) { // the master counts on what the greeting says
            machine.clock().await(store.flush(), TIMEOUT);
        }
        link =
                machine.connect(
                        admitted.haAddress(),
                        standbySite.isPresent()
                                ? ReplicationConfig.STANDBY_SILENCE
                                : ReplicationConfig.SILENCE);
        if (closed.isDone()) {
            link.close();
        }
        LogReceiver receiver =
                new LogReceiver(
                        link,
                        store,
                        end,
                        isMasterOurs,
                        isSynchronous,
                        standbySite.isPresent(),
                        machine.clock());
        receiver.greet(admitted.ticket(), takesProof ? machine.credentials() : Credentials.NONE);
        return receiver;
    }

    @Override
    public void close() {
        closed.complete(null);
        client.close();
        if (link != null) {
            link.close();
        }
    }
}
