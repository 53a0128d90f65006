package io.apogeemq.broker.relay;

import io.apogeemq.broker.ack.Replicas;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.BurstExecutor;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.store.StoreException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Decides whether an elected broker handles a client's request in its present role, or gives it to
 * the {@link Relay}. Pulls and commits need no relay, since slaves serve them.
 *
 * <p>Threads: those of the handlers; {@code role} builds and ends it.
 */
public final class RelayFeature {
    /** All of them run on io threads. */
    private static final Set<Integer> RELAYED =
            Set.of(
                    RequestCode.SEND_MESSAGE,
                    RequestCode.SEND_MESSAGE_V2,
                    RequestCode.SEND_BATCH_MESSAGE,
                    RequestCode.SEND_REPLY_MESSAGE,
                    RequestCode.SEND_REPLY_MESSAGE_V2,
                    RequestCode.END_TRANSACTION,
                    RequestCode.RECALL_MESSAGE,
                    RequestCode.CONSUMER_SEND_MSG_BACK,
                    RequestCode.POP_MESSAGE,
                    RequestCode.NOTIFICATION,
                    RequestCode.ACK_MESSAGE,
                    RequestCode.BATCH_ACK_MESSAGE,
                    RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                    RequestCode.LOCK_BATCH_MQ,
                    RequestCode.UNLOCK_BATCH_MQ);

    /** A new master would refuse messages until its slaves have connected. */
    private static final Duration WAIT_FOR_SLAVES = Duration.ofMillis(700);

    private static final Duration CLOSE_TIMEOUT = Duration.ofMinutes(1);

    private final FeatureHost host;
    private final Relay relay;
    private final int epoch;
    private final Supplier<Replicas> replicas;
    private final Map<Integer, RequestProcessor> handlers =
            new HashMap<>(); // complete at the start
    private final Map<Integer, RequestProcessor> wrapped = new HashMap<>(); // the same
    private RequestProcessor observer = (request, reply) -> {}; // set before the start
    private volatile long startNanos;
    private volatile boolean isSettled;
    private volatile boolean hasEnded;

    /** Call before any request is declared. */
    public RelayFeature(FeatureHost host, Relay relay, int epoch, Supplier<Replicas> replicas) {
        this.host = host;
        this.relay = relay;
        this.epoch = epoch;
        this.replicas = replicas;
        host.wrapHandlers(this::around);
        host.onDisconnect(relay.uses()::forget);
        host.onDisconnect(relay::disconnected);
    }

    /** Declares who sees each request before it is relayed. It must not answer. */
    public void beforePassing(RequestProcessor observer) {
        this.observer = observer;
    }

    /** Call when the handlers work, before the ports serve them. */
    public void start() {
        startNanos = host.clock().nanoTime();
        relay.begin(this);
        relay.held()
                .release((request, reply) -> wrapped.get(request.code()).process(request, reply));
    }

    /** Whether routes may name this slave in place of a missing master. Any thread. */
    public boolean canStandIn() {
        return !host.isMaster() && !host.isStandby() && relay.keeper().canStandIn();
    }

    private RequestProcessor around(int code, RequestProcessor handler) {
        var use = ConnectionUses.Use.of(code);
        boolean isRelayed = RELAYED.contains(code) && !host.isStandby();
        handlers.put(code, handler);
        RequestProcessor guarded =
                (request, reply) -> {
                    relay.uses().note(use, request, reply);
                    if (isRelayed && relay.keeper().movesAsPlanned()) {
                        route(request, reply, handler);
                    } else if (!hasEnded) {
                        handler.process(request, reply);
                    } else if (HeldRequests.CODES.contains(code)) {
                        relay.held().add(request, reply);
                    } else {
                        refuseBetweenRoles(request, reply);
                    }
                };
        wrapped.put(code, guarded);
        return guarded;
    }

    static void refuseBetweenRoles(RemotingCommand request, Reply reply) {
        reply.fail(Reason.CHANGING_ROLE.refusal("try again"));
    }

    private void route(RemotingCommand request, Reply reply, RequestProcessor handler)
            throws Exception {
        boolean needsRelay = !takesRequests() || relay.isBusyWith(reply.connection());
        if (needsRelay && canBePassed(request, reply)) {
            observer.process(request, reply);
            relay.pass(request, reply);
        } else if (takesRequests()) {
            handler.process(request, reply);
        } else {
            relay.turnAway(reply);
        }
    }

    /** A held lease ends with its connection. */
    private static boolean canBePassed(RemotingCommand request, Reply reply) {
        return ConnectionUses.goesByRoutes(request, reply)
                && !request.fields().booleanOr("hold", false);
    }

    private boolean leads() {
        return host.isMaster() && !hasEnded && relay.keeper().takesMessagesIn(epoch);
    }

    boolean hasResigned() {
        return relay.keeper().hasResignedFrom(epoch);
    }

    /** A one-way send goes on waiting while too few replicas are in sync, since nobody would repeat it. */
    boolean takes(Passed held) {
        return takesRequests()
                && !(held.isOneWay() && held.isSend() && replicas.get().shortage().isPresent());
    }

    boolean takesRequests() {
        if (!leads()) {
            return false;
        }
        if (!isSettled
                && (replicas.get().shortage().isEmpty()
                        || host.clock().nanoTime() - startNanos > WAIT_FOR_SLAVES.toNanos())) {
            isSettled = true;
        }
        return isSettled;
    }

    /** Handles a request that has waited. No read of its connection follows that would publish it. */
    void handle(RemotingCommand request, Reply reply) {
        BurstExecutor atOnce = Runnable::run;
        if (!reply.handOver(request, atOnce, handlers.get(request.code()))) {
            reply.fail(ResponseCode.SYSTEM_BUSY, "too many requests are waiting, try again later");
        }
        try {
            host.store().publish();
        } catch (StoreException notWritten) {
            reply.connection().close(); // as after a read
        }
    }

    /** Lets no more requests reach the handlers, so that the store can close while the ports are open. */
    public void end(boolean keepsConsumers) {
        relay.held().begin();
        hasEnded = true;
        if (!keepsConsumers) {
            relay.dismissConsumers();
        }
        host.clock().awaitEnd(relay.uses().closeAllButProducers(keepsConsumers), CLOSE_TIMEOUT);
    }
}
