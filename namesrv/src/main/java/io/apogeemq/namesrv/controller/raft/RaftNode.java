package io.apogeemq.namesrv.controller.raft;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.namesrv.controller.model.Answer;
import io.apogeemq.namesrv.controller.model.Command;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestRefused;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This process as a member of the controller's Raft group: commits commands, and holds the state that
 * results from them.
 *
 * <p>Threads: safe for any thread. Futures complete on Ratis' threads.
 */
public final class RaftNode implements Consensus {
    private static final Logger log = LoggerFactory.getLogger(RaftNode.class);
    private static final TimeDuration ELECTION_MIN =
            TimeDuration.valueOf(300, TimeUnit.MILLISECONDS);
    private static final TimeDuration ELECTION_MAX =
            TimeDuration.valueOf(600, TimeUnit.MILLISECONDS);
    private static final long PROOF_TIMEOUT_MILLIS = 2_000;
    private static final long ENTRIES_PER_SNAPSHOT = 10_000;
    private static final SizeInBytes MAX_MESSAGE = SizeInBytes.valueOf("1MB");
    private static final SizeInBytes WRITE_BUFFER = SizeInBytes.valueOf("2MB"); // holds a message
    private static final SizeInBytes SEGMENT = SizeInBytes.valueOf("4MB");
    private static final SizeInBytes PREALLOCATED = SizeInBytes.valueOf("64KB");

    private final RaftConfig config;
    private final RaftGroupId groupId;
    private final LeaderContact contact;
    private final GroupStateMachine machine;
    private final Newcomer newcomer;
    private final RaftLink link;
    private final RaftServer server;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong nextCall = new AtomicLong();

    /**
     * Opens log and snapshots. The member takes part after {@link #start}.
     *
     * @throws MqException if they can't be read
     */
    public RaftNode(RaftConfig config, Caller client) {
        this.config = config;
        this.groupId =
                RaftGroupId.valueOf(
                        UUID.nameUUIDFromBytes(config.group().getBytes(StandardCharsets.UTF_8)));
        this.contact = new LeaderContact(config.peers().size());
        this.machine = new GroupStateMachine(contact);
        try {
            this.newcomer =
                    new Newcomer(
                            config.directory(),
                            config.directory().resolve(groupId.getUuid().toString()),
                            machine::getLastAppliedTermIndex);
            this.link = new RaftLink(client, config, contact, newcomer);
            this.server = newServer();
        } catch (IOException e) {
            throw new MqException(
                    ErrorCategory.FAULT,
                    "the controller's data in '"
                            + config.directory()
                            + "' can't be opened: "
                            + e.getMessage(),
                    e);
        }
    }

    private RaftServer newServer() throws IOException {
        List<RaftPeer> peers =
                config.peers().entrySet().stream()
                        .map(
                                peer ->
                                        RaftPeer.newBuilder()
                                                .setId(peer.getKey())
                                                .setAddress(peer.getValue())
                                                .build())
                        .toList();
        return RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(config.selfId()))
                .setGroup(RaftGroup.valueOf(groupId, peers))
                .setStateMachine(machine)
                .setOption(StartupOption.RECOVER)
                .setProperties(properties())
                .setParameters(RaftLink.Type.parameters(link))
                .build();
    }

    private RaftProperties properties() {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new RaftLink.Type());
        RaftServerConfigKeys.setStorageDir(properties, List.of(config.directory().toFile()));
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, ELECTION_MIN);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, ELECTION_MAX);
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SEGMENT);
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, PREALLOCATED);
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, WRITE_BUFFER);
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, MAX_MESSAGE);
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(properties, MAX_MESSAGE);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, ENTRIES_PER_SNAPSHOT);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 2);
        return properties;
    }

    /**
     * Joins the group.
     *
     * @throws MqException if the log can't be read
     */
    @Override
    public void start(RaftListener listener) {
        machine.listen(listener, newcomer);
        try {
            server.start();
            link.open(server);
        } catch (IOException e) {
            throw new MqException(
                    ErrorCategory.FAULT, "the controller can't start: " + e.getMessage(), e);
        }
    }

    @Override
    public void serve(RemotingCommand request, Reply reply) throws IOException {
        link.serve(request, reply);
    }

    @Override
    public CompletableFuture<Answer> submit(Command command) {
        RaftClientRequest request =
                RaftClientRequest.newBuilder()
                        .setClientId(clientId)
                        .setServerId(server.getId())
                        .setGroupId(groupId)
                        .setCallId(nextCall.incrementAndGet())
                        .setMessage(Message.valueOf(ByteString.copyFrom(command.toJson())))
                        .setType(RaftClientRequest.writeRequestType())
                        .build();
        try {
            return server.submitClientRequestAsync(request).thenApply(RaftNode::answer);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(notLeader(e.toString()));
        }
    }

    private static Answer answer(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            throw notLeader(String.valueOf(reply.getException()));
        }
        return Answer.read(WireJson.object(reply.getMessage().getContent().toByteArray()));
    }

    @Override
    public CompletableFuture<ControllerState> confirmedState() {
        if (!isLeading()) {
            return CompletableFuture.failedFuture(notLeader("another member leads"));
        }
        return contact.prove(System.nanoTime())
                .orTimeout(PROOF_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .handle(
                        (proved, failure) -> {
                            if (failure != null || !isLeading()) {
                                throw notLeader("the other members do not answer");
                            }
                            return machine.state();
                        });
    }

    @Override
    public ControllerState state() {
        return machine.state();
    }

    @Override
    public boolean isLeading() {
        DivisionInfo info = info();
        return info.isLeader() && info.isLeaderReady();
    }

    @Override
    public Optional<String> leaderId() {
        return Optional.ofNullable(info().getLeaderId()).map(RaftPeerId::toString);
    }

    private DivisionInfo info() {
        try {
            return server.getDivision(groupId).getInfo();
        } catch (IOException e) {
            throw new IllegalStateException("the controller is closed", e);
        }
    }

    static RequestRefused notLeader(String reason) {
        return new RequestRefused(
                ResponseCode.CONTROLLER_NOT_LEADER,
                "this controller is not the leader, ask another one: " + reason);
    }

    /** Leaves without a message to the others; they elect another leader if this was one. */
    @Override
    public void close() {
        try {
            server.close();
        } catch (IOException e) {
            log.warn("the controller did not close its files", e);
        }
    }
}
