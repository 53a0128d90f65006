package io.apogeemq.namesrv.controller.raft;

import io.apogeemq.common.concurrent.BoundedExecutor;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.error.MqException;
import io.apogeemq.namesrv.controller.model.Command;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.namesrv.controller.model.Decision;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.controller.RaftMessageRequestHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.ProtoUtils;

/** A member of a Raft group with its own port, client and threads. */
final class RaftMember implements AutoCloseable {
    /** Sends a call at any time, and any number of times. The first answer counts. */
    interface Carrier {
        void carry(String to, RemotingCommand request, Runnable send);
    }

    private final EventLoops loops = new EventLoops("io", 1, EventLoops.Transport.NIO);
    private final BoundedExecutor executor = new BoundedExecutor("raft", 4, 256);
    private final RemotingClient client;
    private final RemotingServer server;
    private volatile CompletableFuture<Void> release = CompletableFuture.completedFuture(null);
    private final AtomicInteger answersToLoss = new AtomicInteger();
    private volatile BiPredicate<String, LogEntryProto> isWithheld = (to, entry) -> false;
    private final CompletableFuture<Void> withheld = new CompletableFuture<>();
    private final AtomicLong skippedNanos = new AtomicLong();
    private volatile boolean isMute;
    private volatile boolean isCutOff;
    private volatile Carrier carrier = (to, request, send) -> send.run();
    private volatile long flushMillis;
    private volatile BooleanSupplier holdsFlushes = () -> false;
    private volatile Predicate<String> losesCall = address -> false;
    private volatile Predicate<String> losesAnswer = address -> false;
    private volatile UnaryOperator<String> names = address -> address;
    private final Map<String, String> connected = new ConcurrentHashMap<>();

    /** Term and id of each leader that has called it. */
    final Set<Map.Entry<Long, String>> leaders = ConcurrentHashMap.newKeySet();

    final RaftNode node;

    RaftMember(RaftConfig config) {
        client =
                new RemotingClient(
                        ClientConfig.DEFAULT, loops, ProcessorTable.NONE, ConnectionListener.NONE);
        try {
            node = new RaftNode(config, new LossyCaller(), new SkippingClock(), this::awaitDisk);
        } catch (MqException e) {
            closeThreads();
            throw e;
        }
        String address = config.peers().get(config.selfId());
        server =
                new RemotingServer(
                        ServerConfig.onPort(
                                Integer.parseInt(address.substring(address.lastIndexOf(':') + 1))),
                        loops,
                        ProcessorTable.builder()
                                .on(RequestCode.RAFT_MESSAGE, this::serve, executor)
                                .on(RequestCode.CONTROLLER_STATUS, this::serve, executor)
                                .build(),
                        ConnectionListener.NONE);
        server.start();
        try {
            node.start(
                    new RaftListener() {
                        @Override
                        public void decided(
                                Command command, ControllerState before, Decision decision) {
                            release.join();
                        }

                        @Override
                        public void leaderChanged() {}
                    });
        } catch (MqException e) {
            close();
            throw e;
        }
    }

    /** The thread that applies commands waits after the next one, until the future is completed. */
    CompletableFuture<Void> holdDecisions() {
        release = new CompletableFuture<>();
        return release;
    }

    /** The call with this number from now on, counted from 1, arrives. But its answer is lost. */
    void loseAnswer(int number) {
        answersToLoss.set(number);
    }

    /** Calls that carry such an entry to such an address fail. The future completes with the first. */
    CompletableFuture<Void> withhold(BiPredicate<String, LogEntryProto> entries) {
        isWithheld = entries;
        return withheld;
    }

    private boolean carriesWithheldEntry(String address, RemotingCommand request) {
        try {
            return request.code() == RequestCode.RAFT_MESSAGE
                    && AppendEntriesRequestProto.parseFrom(request.bodyBytes())
                            .getEntriesList()
                            .stream()
                            .anyMatch(entry -> isWithheld.test(address, entry));
        } catch (IOException anotherCall) {
            return false;
        }
    }

    /** Its calls fail, so it can't be elected. It still answers. */
    void mute(boolean isOn) {
        isMute = isOn;
    }

    /** Its wait for a leader, or for a member with newer data, is shorter by this time. */
    void skip(Duration time) {
        skippedNanos.addAndGet(time.toNanos());
    }

    /** Each of its calls takes this much longer. */
    void delayCalls(LongSupplier millis) {
        carrier =
                (to, request, send) -> {
                    long delay = millis.getAsLong();
                    if (delay == 0) {
                        send.run();
                    } else {
                        CompletableFuture.delayedExecutor(
                                        delay, TimeUnit.MILLISECONDS, Runnable::run)
                                .execute(send);
                    }
                };
    }

    void carryCallsBy(Carrier other) {
        carrier = other;
    }

    /** Each flush of its log or of a vote takes this long, also one that has begun. */
    void delayFlushes(long millis) {
        flushMillis = millis;
    }

    void holdFlushesWhile(BooleanSupplier condition) {
        holdsFlushes = condition;
    }

    /** Calls, or only their answers, are lost if the address passes the test. */
    void lose(Predicate<String> calls, Predicate<String> answers) {
        losesCall = calls;
        losesAnswer = answers;
    }

    /** Where new connections lead. As with DNS, open ones stay as they are. */
    void resolve(UnaryOperator<String> addresses) {
        names = addresses;
    }

    void dropConnections() {
        connected.clear();
    }

    private void awaitDisk() {
        long start = System.nanoTime();
        while (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) < flushMillis
                || holdsFlushes.getAsBoolean()) {
            LockSupport.parkNanos(10_000_000);
        }
    }

    /** Ratis flushes a vote under its lock, and has no hook there. */
    private void awaitDiskForVote(RemotingCommand request) throws IOException {
        if (flushMillis > 0
                && request.fields().stringOr("call", "").equals(RaftCall.VOTE.name())
                && !RequestVoteRequestProto.parseFrom(request.bodyBytes()).getPreVote()) {
            synchronized (node.division()) {
                awaitDisk();
            }
        }
    }

    private void noteLeader(RemotingCommand request) throws IOException {
        if (request.fields().stringOr("call", "").equals(RaftCall.APPEND.name())) {
            var append = AppendEntriesRequestProto.parseFrom(request.bodyBytes());
            leaders.add(
                    Map.entry(
                            append.getLeaderTerm(),
                            append.getServerRequest().getRequestorId().toStringUtf8()));
        }
    }

    /** Delivers a call in the name of a leader, through this member's port. */
    Response hear(String leader, AppendEntriesRequestProto.Builder append) {
        return deliver(RaftCall.APPEND, append.setServerRequest(from(leader))).join();
    }

    Response hear(String leader, InstallSnapshotRequestProto.Builder snapshot) {
        return deliver(RaftCall.SNAPSHOT, snapshot.setServerRequest(from(leader))).join();
    }

    RaftRpcRequestProto.Builder from(String caller) {
        var self = node.division();
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(RaftPeerId.valueOf(caller).toByteString())
                .setReplyId(self.getId().toByteString())
                .setRaftGroupId(
                        ProtoUtils.toRaftGroupIdProtoBuilder(self.getMemberId().getGroupId()));
    }

    CompletableFuture<Response> deliver(RaftCall call, MessageLite.Builder body) {
        var header =
                new RaftMessageRequestHeader(call.name(), false, "", WireJson.text(History.EMPTY));
        var request =
                RemotingCommand.request(
                        RequestCode.RAFT_MESSAGE, header, body.build().toByteArray());
        return client.call(node.division().getPeer().getAddress(), request, RaftGroupFixture.LONG)
                .thenApply(Response::take);
    }

    /** Calls fail in both directions. */
    void cutOff(boolean isOn) {
        isCutOff = isOn;
    }

    private void serve(RemotingCommand request, Reply reply) throws IOException {
        if (isCutOff) {
            reply.fail(ResponseCode.SYSTEM_BUSY, "cut off");
        } else {
            noteLeader(request);
            awaitDiskForVote(request);
            node.serve(request, reply);
        }
    }

    private final class SkippingClock implements Clock {
        @Override
        public long millis() {
            return System.currentTimeMillis();
        }

        @Override
        public long nanoTime() {
            return System.nanoTime() + skippedNanos.get();
        }
    }

    private final class LossyCaller implements Caller {
        @Override
        public CompletableFuture<RemotingCommand> call(
                String address, RemotingCommand request, Duration timeout) {
            var answer = new CompletableFuture<RemotingCommand>();
            Runnable call =
                    () ->
                            callNow(address, copyOf(request), timeout)
                                    .whenComplete(
                                            (response, failure) ->
                                                    settle(answer, response, failure));
            var isSent = new AtomicBoolean();
            carrier.carry(
                    address,
                    request,
                    () -> {
                        isSent.set(true);
                        call.run();
                    });
            return isSent.get()
                    ? answer
                    : answer.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        }

        /** A command can be sent only once. */
        private static RemotingCommand copyOf(RemotingCommand request) {
            return request.withBody(request.body().retainedDuplicate());
        }

        private static void settle(
                CompletableFuture<RemotingCommand> answer,
                RemotingCommand response,
                Throwable failure) {
            if (failure != null) {
                answer.completeExceptionally(failure);
            } else if (!answer.complete(response)) {
                response.release();
            }
        }

        @Override
        public void disconnect(String address) {
            connected.remove(address);
        }

        private CompletableFuture<RemotingCommand> callNow(
                String address, RemotingCommand request, Duration timeout) {
            if (isCutOff || isMute || losesCall.test(address)) {
                return CompletableFuture.failedFuture(new TimeoutException("lost"));
            }
            if (carriesWithheldEntry(address, request)) {
                withheld.complete(null);
                return CompletableFuture.failedFuture(new TimeoutException("lost"));
            }
            boolean isRaft = request.code() == RequestCode.RAFT_MESSAGE;
            boolean isLost = isRaft && answersToLoss.decrementAndGet() == 0;
            // A member that starts asks only once, and must not take a slow one for a dead one.
            boolean isStatus = request.code() == RequestCode.CONTROLLER_STATUS;
            String reached = connected.computeIfAbsent(address, names);
            return client.call(reached, request, isStatus ? RaftGroupFixture.LONG : timeout)
                    .thenApply(
                            response -> {
                                if (isLost || (isRaft && losesAnswer.test(address))) {
                                    response.release();
                                    throw new CompletionException(new TimeoutException("lost"));
                                }
                                return response;
                            });
        }

        @Override
        public void oneway(String address, RemotingCommand request) {
            client.oneway(address, request);
        }

        @Override
        public void close() {
            client.close();
        }
    }

    @Override
    public void close() {
        flushMillis = 0;
        holdsFlushes = () -> false;
        server.close();
        node.close();
        closeThreads();
    }

    private void closeThreads() {
        client.close();
        executor.close();
        loops.close();
    }
}
