package io.apogeemq.broker;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.broker.member.BrokerCalls;
import io.apogeemq.broker.member.Marks;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.replica.AttachReplicaRequestHeader;
import io.apogeemq.remoting.protocol.replica.AttachReplicaResponseHeader;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.replica.RecordMark;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Decides whether a replica set still needs a broker that should leave it, and closes that broker.
 *
 * <pre>
 * the broker is needed while
 *   its store reports a loss, which doctor and salvage read there
 *   the set has no live master, or its logs wait for an operator
 *   one of the members that stay is down or not in sync
 *   it leads, and the lead is about to return to the preferred member
 *   it has withdrawn, but clients may still take it for the master
 *   the master lacks its last record
 * </pre>
 *
 * <p>Threads: confined to one, which waits for the network. Errors: whatever can't be learned counts as a need.
 */
public final class Departure implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Any but the master's. A mere comparison admits nobody. */
    private static final long SLAVE_ID = 1;

    /** What a store has that the set might miss. */
    private record Content(boolean hasLosses, Optional<RecordMark> last) {
        static Content of(MessageStore store) {
            return new Content(
                    !store.losses().reported().isEmpty(),
                    store.replicaLog().lastRecord(store.offsets().max()));
        }
    }

    private final BrokerServer broker;
    private final Roles roles;
    private final BrokerIdentity identity;
    private final Clock clock;
    private final Caller client;
    private boolean mayLead = true; // until it has tried to hand over
    private boolean isClosed;
    private Optional<Content> atClose = Optional.empty();

    Departure(BrokerServer broker, Roles roles, BrokerIdentity identity, Machine machine) {
        this.broker = broker;
        this.roles = roles;
        this.identity = identity;
        this.clock = machine.clock();
        this.client = machine.client();
    }

    /**
     * Why the set can't do without this broker; empty if it can. Ask before and after each step.
     *
     * @param staying the addresses of the members that stay
     * @param planned the broker's settings under the present plan
     */
    public Optional<String> need(List<String> staying, ConfigValues planned) {
        try {
            return Optional.of(needIn(staying, planned)).filter(it -> !it.isEmpty());
        } catch (IOException | RuntimeException e) { // another process may answer anything
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private String needIn(List<String> staying, ConfigValues planned) throws IOException {
        Optional<Content> content = isClosed ? atClose : roles.fromOpenStore(Content::of);
        if (content.isEmpty()) {
            return "it is changing its role";
        }
        if (content.get().hasLosses()) {
            return "it knows of lost messages, see 'mqadmin doctor'";
        }
        SyncStateData state = ask(planned.addresses(ReplicationKeys.CONTROLLER_ADDR));
        SyncStateData.Group set = state.replicasInfoTable().get(identity.brokerName());
        if (set == null || !state.undecided().isEmpty() || !isInSync(set, set.masterAddress())) {
            return "the set has no master, or waits for an operator";
        }
        if (!staying.stream().allMatch(it -> isInSync(set, it))) {
            return "a member that stays is not in sync";
        }
        if (set.masterAddress().equals(identity.address())) {
            return mayLead && set.returnsTo().isEmpty() ? "" : "it still leads";
        }
        if (!mayLead && !isClosed && roles.isNeededByClients()) { // a stall ends its stay early
            return "clients may still take it for the master";
        }
        Optional<RecordMark> last = content.get().last();
        return last.isEmpty() || has(set, last.get()) ? "" : "the master lacks the end of its log";
    }

    private static boolean isInSync(SyncStateData.Group set, String address) {
        return set.inSyncReplicas().stream()
                .anyMatch(it -> it.alive() && it.brokerAddress().equals(address));
    }

    /** Only the leader answers. */
    private SyncStateData ask(List<String> controllers) throws IOException {
        byte[] names = ("[\"" + identity.brokerName() + "\"]").getBytes(StandardCharsets.UTF_8);
        var answer = new CompletableFuture<byte[]>();
        var calls = Futures.allOf(controllers.stream().map(it -> ask(it, names, answer)));
        clock.awaitEnd(CompletableFuture.anyOf(answer, calls), TIMEOUT);
        if (!answer.isDone()) {
            throw new IOException("no leading controller answers");
        }
        return SyncStateData.fromJson(answer.join());
    }

    private CompletableFuture<?> ask(
            String controller, byte[] names, CompletableFuture<byte[]> first) {
        var request = RemotingCommand.request(RequestCode.CONTROLLER_GET_SYNC_STATE_DATA, names);
        return client.ask(controller, request, TIMEOUT)
                .thenApply(it -> it.isSuccess() && first.complete(it.body()));
    }

    /** Two logs that have the same record are equal before it. */
    private boolean has(SyncStateData.Group set, RecordMark last) throws IOException {
        var header =
                new AttachReplicaRequestHeader(
                        identity.clusterName(),
                        identity.brokerName(),
                        SLAVE_ID,
                        identity.address(),
                        set.masterEpoch(),
                        last.endOffset(),
                        false);
        var request =
                RemotingCommand.request(
                        RequestCode.ATTACH_REPLICA, header, Marks.write(List.of(last)));
        Response answer =
                new BrokerCalls(client, TIMEOUT, clock).call(set.masterAddress(), request);
        if (!answer.isSuccess()) {
            throw new IOException("the master does not compare the logs: " + answer.remark());
        }
        return answer.fields().as(AttachReplicaResponseHeader.class).shared() == 0;
    }

    /** Gives up the lead, and stays for clients as in a restart. The controllers still hear from the broker. */
    public void withdraw(CompletableFuture<?> hurry) {
        mayLead = false;
        broker.handOver(hurry);
        broker.stay(hurry);
    }

    /** Undoes {@link #withdraw}. */
    public void resume() {
        mayLead = true;
        roles.resume();
    }

    /** From then on, {@link #need} is about the log as it has ended. */
    public void closeBroker() {
        isClosed = true;
        broker.close(() -> atClose = roles.fromOpenStore(Content::of));
    }

    @Override
    public void close() {
        client.close();
    }
}
