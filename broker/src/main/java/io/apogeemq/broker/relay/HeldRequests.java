package io.apogeemq.broker.relay;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.BurstExecutor;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * The requests of consumers that arrive while the store is closed. A refusal would pause Apache's consumers for three
 * seconds, so they wait for the next role. The accounts of their clients pay for them.
 *
 * <p>Threads: any.
 */
final class HeldRequests {
    /** Every role serves these on io threads. */
    static final Set<Integer> CODES =
            Set.of(
                    RequestCode.HEART_BEAT,
                    RequestCode.UNREGISTER_CLIENT,
                    RequestCode.CHECK_CLIENT_CONFIG,
                    RequestCode.GET_CONSUMER_LIST_BY_GROUP,
                    RequestCode.QUERY_ASSIGNMENT,
                    RequestCode.PULL_MESSAGE,
                    RequestCode.LITE_PULL_MESSAGE,
                    RequestCode.QUERY_CONSUMER_OFFSET,
                    RequestCode.UPDATE_CONSUMER_OFFSET,
                    RequestCode.GET_MAX_OFFSET,
                    RequestCode.GET_MIN_OFFSET);

    private final List<Runnable> waiting = new ArrayList<>(); // guarded by this
    private volatile RequestProcessor next; // written under this; null between two roles

    /** A role has ended. */
    synchronized void begin() {
        next = null;
    }

    void add(RemotingCommand request, Reply reply) {
        Executor ioThread = reply.connection().ioThread();
        BurstExecutor inNextRole = work -> await(() -> ioThread.execute(work));
        if (!reply.handOver(request, inNextRole, this::resume)) {
            reply.fail(ResponseCode.SYSTEM_BUSY, "too many requests are waiting, try again later");
        }
    }

    private synchronized void await(Runnable work) {
        if (next == null) {
            waiting.add(work);
        } else {
            work.run();
        }
    }

    private void resume(RemotingCommand request, Reply reply) throws Exception {
        RequestProcessor role = next;
        if (role == null) { // that one has ended too
            add(request, reply);
        } else {
            role.process(request, reply);
        }
    }

    /** Passes them on in their order, and so all that follow. */
    synchronized void release(RequestProcessor to) {
        next = to;
        waiting.forEach(Runnable::run);
        waiting.clear();
    }
}
