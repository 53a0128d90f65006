package io.apogeemq.remoting.server;

import io.apogeemq.common.budget.Refusal;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.access.Signers;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.HeaderFieldException;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.inspect.Refused.Stake;
import io.apogeemq.remoting.server.ProcessorTable.Route;
import io.apogeemq.remoting.transport.ChannelConnection;
import io.apogeemq.remoting.transport.RequestReceiver;
import io.apogeemq.remoting.vitals.RefusalCounts;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the processor of each request, on the io thread or its executor, and turns exceptions into
 * error responses. The admission of a route sees the request first.
 *
 * <p>A request counts as in flight only if it is unanswered when the processor returns, so requests
 * answered immediately touch no shared counter.
 *
 * <p>Threads: safe for any thread.
 */
public final class RequestDispatcher implements RequestReceiver {
    private static final Logger log = LoggerFactory.getLogger(RequestDispatcher.class);
    private static final int FIRST_VERSION_WITH_GO_AWAY = 476; // after 5.3.1

    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicInteger waitingForTurns = new AtomicInteger();
    private final ThreadLocal<ReadTimer> timers = ThreadLocal.withInitial(ReadTimer::new);
    private final KeptSendBacks sendBacks = new KeptSendBacks(this::repeat);
    private final MisreadRefusals misread = new MisreadRefusals(sendBacks);
    private final RefusalCounts refusals; // null in a client
    private volatile ProcessorTable processors;
    private volatile ConnectionListener listener;
    private volatile boolean draining;

    /** Creates a dispatcher for all connections of a client. */
    public RequestDispatcher(ProcessorTable processors, ConnectionListener listener) {
        this(processors, listener, null);
    }

    /** The same for a server, which counts what it refuses. */
    public RequestDispatcher(
            ProcessorTable processors, ConnectionListener listener, RefusalCounts refusals) {
        this.refusals = refusals;
        this.processors = processors;

        this.listener = listener;
    }

    /** The old processors must have staged nothing: only the new ones publish. */
    void replace(ProcessorTable newProcessors, ConnectionListener newListener) {
        listener = newListener;
        processors = newProcessors;
    }

    /** Sends new requests away; those in flight are completed. */
    void drain() {
        draining = true;
    }

    /** Repeats no more requests. */
    void close() {
        sendBacks.close();
    }

    /** Number of unanswered requests. */
    int inFlight() {
        return inFlight.get();
    }

    @Override
    public void onOpen(ChannelConnection connection) {
        listener.onOpen(connection);
    }

    @Override
    public void onClose(ChannelConnection connection) {
        endRead(); // if the connection has failed within one
        if (connection.receiverState() instanceof Signers signers) {
            signers.close();
        }
        listener.onClose(connection);
    }

    /** A peer that never spoke the protocol is usually a probe. */
    @Override
    public void onBadFrame(ChannelConnection connection, boolean isFirst, String problem) {
        if (refusals != null) {
            refusals.countConnection(
                    isFirst ? Stake.NOTHING : Stake.MESSAGES,
                    "BAD_FRAME",
                    connection.remoteAddress(),
                    problem);
        }
    }

    @Override
    public void publish() {
        processors.publish();
        endRead();
    }

    private void endRead() {
        if (processors.times() != null) {
            timers.get().end();
        }
    }

    @Override
    public void onRequest(RemotingCommand request, ChannelConnection connection) {
        ChannelReply reply = new ChannelReply(request, connection, inFlight, refusals);
        misread.guard(request, reply);
        receive(request, reply, connection);
    }

    private void repeat(
            RemotingCommand request,
            ChannelConnection connection,
            Consumer<RemotingCommand> onAnswer) {
        ChannelReply reply = new ChannelReply(request, connection, inFlight, refusals);
        var answer = new CompletableFuture<RemotingCommand>();
        reply.answerThrough(answer::complete);
        try {
            receive(request, reply, connection);
            publish();
        } catch (RuntimeException notWritten) { // whatever the processor has answered
            answer.thenAccept(RemotingCommand::release);
            onAnswer.accept(
                    RemotingCommand.response(ResponseCode.SYSTEM_ERROR, notWritten.getMessage()));
            return;
        }
        answer.thenAccept(onAnswer);
    }

    private void receive(
            RemotingCommand request, ChannelReply reply, ChannelConnection connection) {
        ProcessorTable table = processors;
        Route route = table.route(request.code());
        if (table.times() != null) {
            reply.time(table.times(), timers.get(), route != null);
        }
        serve(route, request, reply, connection);
        reply.forgetRequest();
        reply.countIfDeferred();
    }

    private void serve(
            Route route,
            RemotingCommand request,
            ChannelReply reply,
            ChannelConnection connection) {
        if (route == null) {
            reply.fail(
                    ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                    " request type " + request.code() + " not supported");
        } else if (draining && request.version() >= FIRST_VERSION_WITH_GO_AWAY) {
            reply.fail(ResponseCode.GO_AWAY, "please go away");
        } else if (route.admission() == null || isAdmitted(route, request, reply, connection)) {
            dispatch(route, request, reply);
        }
    }

    /** If it is not, the request has been answered, or will be served again in its turn. */
    private boolean isAdmitted(
            Route route,
            RemotingCommand request,
            ChannelReply reply,
            ChannelConnection connection) {
        try {
            reply.grant(route.admission().admit(request, signersOf(connection)));
            return true;
        } catch (Signers.NotYet turn) {
            RequestProcessor again =
                    (kept, same) -> {
                        if (connection.isOpen()) {
                            serve(processors.route(kept.code()), kept, reply, connection);
                        } else {
                            reply.fail(ResponseCode.SYSTEM_BUSY, turn.getMessage());
                        }
                    };
            if (!reply.awaitTurn(request, turn, again)) {
                reply.fail(ResponseCode.SYSTEM_BUSY, turn.getMessage());
            }
        } catch (RuntimeException e) {
            answer(request, reply, e);
        }
        return false;
    }

    private Signers signersOf(ChannelConnection connection) {
        if (connection.receiverState() instanceof Signers known) {
            return known;
        }
        var signers =
                new Signers(
                        connection.remoteAddress().getAddress(),
                        connection::shownInProcess,
                        turn -> connection.ioThread().execute(() -> publishAfter(turn, connection)),
                        waitingForTurns);
        connection.receiverState(signers);
        return signers;
    }

    /** Processors only stage their work, and no read follows that would publish it. */
    private void publishAfter(Runnable work, ChannelConnection connection) {
        connection.holdAnswers(
                () -> {
                    work.run();
                    publish();
                });
    }

    private static void dispatch(Route route, RemotingCommand request, ChannelReply reply) {
        if (route.isOfServers()) {
            reply.reserveIfOfServer();
        }
        Refusal overload = reply.refusalOrNull();
        if (overload == null
                && route.executor() != null
                && !(route.executor() instanceof BurstExecutor)) {
            overload = reply.queueRefusalOrNull();
        }
        if (overload != null) {
            reply.fail(ResponseCode.SYSTEM_BUSY, overload.text());
        } else if (route.executor() == null) {
            run(route.processor(), request, reply);
        } else if (!reply.handOver(request, route.executor(), route.processor())) {
            refuseFor(route.executor(), reply);
        }
    }

    /** Only a change of its role closes the threads of a server whose ports stay open. */
    private static void refuseFor(Executor executor, Reply reply) {
        if (executor instanceof Workers pool && pool.isClosed()) {
            reply.fail(Reason.CHANGING_ROLE.refusal("try again"));
        } else {
            reply.fail(
                    ResponseCode.SYSTEM_BUSY,
                    "[OVERLOAD]system busy: too much work of this kind is queued, try again later");
        }
    }

    /** The boundary where a processor's exception becomes an answer. */
    static void run(RequestProcessor processor, RemotingCommand request, Reply reply) {
        try {
            processor.process(request, reply);
        } catch (Throwable e) {
            answer(request, reply, e);
        }
    }

    private static void answer(RemotingCommand request, Reply reply, Throwable e) {
        if (e instanceof HeaderFieldException) {
            reply.fail(ResponseCode.INVALID_PARAMETER, e.getMessage());
        } else if (e instanceof RequestRefused refusal) {
            reply.fail(refusal);
        } else if (e instanceof MqException known) {
            fail(request, reply, known);
        } else {
            log.error(
                    "request failed by a fault of this server code={} peer={}",
                    request.code(),
                    reply.connection().remoteAddress(),
                    e);
            reply.fail(
                    ResponseCode.SYSTEM_ERROR,
                    "internal error while handling request "
                            + request.code()
                            + "; the server's log has the cause");
        }
    }

    /** Answers with the module's error text; only faults are logged. */
    private static void fail(RemotingCommand request, Reply reply, MqException e) {
        switch (e.category()) {
            case CALLER -> reply.fail(ResponseCode.INVALID_PARAMETER, e.getMessage());
            case BUSY -> reply.fail(ResponseCode.SYSTEM_BUSY, e.getMessage());
            case FAULT -> {
                log.error(
                        "request failed by a fault of this server code={} peer={}",
                        request.code(),
                        reply.connection().remoteAddress(),
                        e);
                reply.fail(ResponseCode.SYSTEM_ERROR, e.getMessage());
            }
        }
    }
}
