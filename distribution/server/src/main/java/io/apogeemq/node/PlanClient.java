package io.apogeemq.node;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.controller.CleanBrokerDataRequestHeader;
import io.apogeemq.remoting.protocol.controller.ControllerList;
import io.apogeemq.remoting.protocol.controller.ControllerMetadataResponseHeader;
import io.apogeemq.remoting.protocol.controller.PlanChange;
import io.apogeemq.remoting.protocol.controller.StoredPlan;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The requests by which nodes and tools read and change the {@link Plan}. Controllers are named by their address.
 *
 * <p>Threads: safe for any thread. Errors: futures fail with {@link RequestRefused}, or with what the connection reports.
 */
public final class PlanClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Sends a signed request, as {@code Caller} and {@code ClientConnections} do. */
    public interface Calls {
        CompletableFuture<RemotingCommand> call(
                String address, RemotingCommand request, Duration timeout);
    }

    private final Calls calls;
    private final Clock clock;

    public PlanClient(Calls calls, Clock clock) {
        this.calls = calls;
        this.clock = clock;
    }

    /** Waits for a request of this client, and throws its failure. */
    public <T> T await(CompletableFuture<T> request) {
        while (!request.isDone()) {
            clock.awaitEnd(request, TIMEOUT);
            if (Thread.currentThread().isInterrupted()) {
                request.cancel(false);
            }
        }
        try {
            return request.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** What this controller has. The leader's is the newest. */
    public CompletableFuture<StoredPlan> planAt(String controller) {
        return ask(controller, RemotingCommand.request(RequestCode.GET_PLAN))
                .thenApply(it -> it.bodyAs(StoredPlan.class));
    }

    /** Is refused unless the leader still has the expected version. Without an answer, it may have been done. */
    public CompletableFuture<Response> record(String leader, long expectedVersion, Plan plan) {
        return send(
                leader,
                RequestCode.PUT_PLAN,
                new PlanChange(expectedVersion, plan.stored()).toJson());
    }

    /** Passes on a plan that was recorded. The node takes it if its own is older. */
    CompletableFuture<Response> offer(String node, Plan plan) {
        return record(ClusterPlan.nameServerOf(node), 0, plan);
    }

    /** Waits for all, and returns the answers by node, in the same order in every JVM. */
    Map<String, NodeState> states(List<String> nodes) {
        Map<String, NodeState> states = new ConcurrentHashMap<>();
        clock.awaitEnd(
                Futures.allOf(
                        nodes.stream()
                                .map(node -> stateOf(node).thenAccept(it -> states.put(node, it)))),
                TIMEOUT);
        return new TreeMap<>(states);
    }

    CompletableFuture<NodeState> stateOf(String node) {
        var request = RemotingCommand.request(RequestCode.GET_NODE_STATE);
        return ask(ClusterPlan.nameServerOf(node), request)
                .thenApply(it -> it.bodyAs(NodeState.class));
    }

    CompletableFuture<ControllerMetadataResponseHeader> groupAt(String controller) {
        int code = RequestCode.CONTROLLER_GET_METADATA_INFO;
        return ask(controller, RemotingCommand.request(code))
                .thenApply(it -> it.fields().as(ControllerMetadataResponseHeader.class));
    }

    CompletableFuture<SyncStateData> sets(String leader) {
        byte[] all =
                WireJson.bytes(out -> out.beginArray().value(SyncStateData.ALL_NAMES).endArray());
        return send(leader, RequestCode.CONTROLLER_GET_SYNC_STATE_DATA, all)
                .thenApply(it -> SyncStateData.fromJson(it.body()));
    }

    CompletableFuture<Response> setControllers(String leader, Map<String, String> addresses) {
        return send(leader, RequestCode.SET_CONTROLLERS, new ControllerList(addresses).toJson());
    }

    /** Is refused while the broker runs. */
    CompletableFuture<Response> forget(String leader, SyncStateData.Replica member) {
        var header =
                new CleanBrokerDataRequestHeader(
                        "", member.brokerName(), Long.toString(member.brokerId()), false);
        return ask(leader, RemotingCommand.request(RequestCode.CLEAN_BROKER_DATA, header));
    }

    private CompletableFuture<Response> send(String address, int code, byte[] body) {
        return ask(address, RemotingCommand.request(code, body));
    }

    private CompletableFuture<Response> ask(String address, RemotingCommand request) {
        return calls.call(address, request, TIMEOUT)
                .thenApply(Response::take)
                .thenApply(Response::requireSuccess);
    }
}
