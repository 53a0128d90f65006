package io.apogeemq.remoting.server;

import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.budget.Refusal;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.access.Signers;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.LanguageCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.command.SerializeType;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.inspect.Refused.Stake;
import io.apogeemq.remoting.protocol.inspect.Refused.Subject;
import io.apogeemq.remoting.server.RequestTimes.Result;
import io.apogeemq.remoting.transport.ChannelConnection;
import io.apogeemq.remoting.vitals.RefusalCounts;
import io.apogeemq.remoting.vitals.RequestNames;
import io.apogeemq.remoting.vitals.Stakes;
import io.netty.buffer.ByteBuf;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A reply to a request that was received over a channel.
 *
 * <pre>
 * OPEN ──processor returned──▶ DEFERRED (counted in flight)
 *   └──────answered──────▶ ANSWERED ◀──answered──┘ (no longer counted)
 * </pre>
 *
 * <p>Threads: safe for any thread.
 */
final class ChannelReply implements Reply {
    private static final Logger log = LoggerFactory.getLogger(ChannelReply.class);
    private static final VarHandle STATE;

    private static final int MAX_COPIED_BYTES = 64 * 1024; // size of a read buffer

    /** With the objects that its processor keeps. */
    private static final int DEFERRED_BYTES = 256;

    private static final int USUAL_HEADER_BYTES = 1024;

    /** The places of queued work that the connection of a server has, whatever others hold. */
    private static final long SERVER_PLACES = 64;

    private static final int OPEN = 0;
    private static final int DEFERRED = 1;
    private static final int ANSWERED = 2;

    static {
        try {
            STATE = MethodHandles.lookup().findVarHandle(ChannelReply.class, "state", int.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final ChannelConnection connection;
    private final AtomicInteger inFlight;
    private final RefusalCounts refusals; // null: not counted
    private final int code;
    private final int opaque;
    private final SerializeType encoding;
    private final LanguageCode language;
    private final boolean wanted;
    private final int deferredBytes;
    private volatile int state;
    private RemotingCommand beingRead; // confined to the io thread; null once its buffer is reused

    // written by the io thread, before it passes the reply on
    private RequestTimes times; // null: not timed
    private ReadTimer timer;
    private Consumer<RemotingCommand> outlet; // null: the connection
    private long startNanos;
    private boolean isSupported;
    private boolean isLongPolling;
    private boolean isOfServer;
    private final String forwardedFor;
    private Rights rights = Rights.ALL;
    private String topic = "";
    private String group = "";
    private Account payer; // set when it is deferred, since the rights may be granted later

    ChannelReply(
            RemotingCommand request,
            ChannelConnection connection,
            AtomicInteger inFlight,
            RefusalCounts refusals) {
        this.refusals = refusals;
        this.beingRead = request;
        this.connection = connection;
        this.inFlight = inFlight;
        this.code = request.code();
        this.opaque = request.opaque();
        // The codes of POP are the highest. A send is spared the look-up.
        this.forwardedFor =
                code >= RequestCode.POP_MESSAGE
                        ? request.fields().stringOr(Forwarded.ADDRESS, "")
                        : "";
        this.encoding = request.encoding();
        this.language = request.language();
        this.wanted = !request.isOneway();
        int headerBytes = request.receivedBytes() - request.body().readableBytes();
        boolean keepsMore = headerBytes > USUAL_HEADER_BYTES && !RequestCode.carriesMessages(code);
        this.deferredBytes = DEFERRED_BYTES + (keepsMore ? 2 * headerBytes : 0);
    }

    void time(RequestTimes into, ReadTimer ofThread, boolean hasProcessor) {
        times = into;
        timer = ofThread;
        startNanos = ofThread.begin(into);
        isSupported = hasProcessor;
    }

    void grant(Rights ofSender) {
        rights = ofSender;
    }

    @Override
    public Rights rights() {
        return rights;
    }

    @Override
    public String forwardedFor() {
        return forwardedFor;
    }

    @Override
    public void markLongPolling() {
        isLongPolling = true;
    }

    @Override
    public void send(RemotingCommand response) {
        int before = (int) STATE.getAndSet(this, ANSWERED);
        if (before == ANSWERED) {
            response.release();
            log.error(
                    "request answered twice, dropping the second answer code={} response={}",
                    code,
                    response);
            return;
        }
        if (before == DEFERRED) {
            countDeferred(-1);
        }
        rights.answered(response);
        if (!Stakes.isResult(response.code()) && refusals != null) {
            countRefusal(response);
        }
        if (times != null) {
            timer.answered(times, kind(response, before == DEFERRED), startNanos);
        }
        if (!wanted) {
            response.release();
            return;
        }
        if (outlet == null) {
            write(response);
        } else {
            outlet.accept(response);
        }
    }

    /** Lets another decide what becomes of the answer. It must {@link #write} or release it. */
    void answerThrough(Consumer<RemotingCommand> other) {
        outlet = other;
    }

    void write(RemotingCommand response) {
        response.answer(opaque, encoding);
        connection.send(response);
    }

    @Override
    public void concerns(String topic, String group) {
        this.topic = topic;
        this.group = group;
    }

    void forgetRequest() {
        beingRead = null;
    }

    private void countRefusal(RemotingCommand response) {
        RequestNames names =
                connection.isOnIoThread() && beingRead != null
                        ? RequestNames.of(beingRead)
                        : new RequestNames(topic, group, "");
        boolean isForwarded = !names.forwardedFor().isEmpty();
        if (isForwarded && (RequestCode.carriesMessages(code) || code == RequestCode.POP_MESSAGE)) {
            return; // the gateway tries again, and counts what its client gets in the end
        }
        Optional<Stake> stake =
                Stakes.of(code, response.code(), response.remark(), names.topic(), names.group());
        if (stake.isPresent()) {
            String peer = connection.remoteAddress().getHostString();
            refusals.count(
                    new Subject(
                            stake.get(),
                            RequestCode.nameOf(code),
                            ResponseCode.nameOf(response.code()),
                            names.topic(),
                            names.group(),
                            rights.user(),
                            connection.localPort()),
                    isForwarded ? names.forwardedFor() + " via " + peer : peer,
                    response.remark());
        }
    }

    private long kind(RemotingCommand response, boolean wasDeferred) {
        Result result = wasDeferred && !connection.isOpen() ? Result.CANCELLED : Result.SUCCESS;
        return RequestTimes.kind(
                isSupported ? code : RequestTimes.UNSUPPORTED,
                response.code(),
                wanted ? result : Result.ONEWAY,
                isLongPolling);
    }

    @Override
    public boolean handOver(RemotingCommand request, Executor executor, RequestProcessor next) {
        return keepFor(request, work -> continueOn(executor, work), next);
    }

    /** Like {@link #handOver}, but takes no place of queued work, which the real user at a guesser's address needs. */
    boolean awaitTurn(RemotingCommand request, Signers.NotYet turn, RequestProcessor next) {
        return keepFor(request, turn::tryHold, next);
    }

    private boolean keepFor(
            RemotingCommand request, Predicate<Runnable> queue, RequestProcessor next) {
        Account account = account();
        int bytes = request.receivedBytes();
        var names = RequestNames.of(request);
        concerns(names.topic(), names.group());
        RemotingCommand kept = kept(request);
        if (!account.tryTake(Holding.FRAMES, bytes)) {
            kept.release();
            return false;
        }
        Runnable release =
                () -> {
                    kept.release();
                    account.giveBack(Holding.FRAMES, bytes);
                };
        boolean isQueued =
                queue.test(
                        () -> {
                            try {
                                RequestDispatcher.run(next, kept, this);
                            } finally {
                                release.run();
                            }
                        });
        if (!isQueued) {
            release.run();
        }
        return isQueued;
    }

    /** Small bodies are copied: otherwise they would keep the whole read buffer in memory. */
    private static RemotingCommand kept(RemotingCommand request) {
        RemotingCommand detached = request.detach();
        ByteBuf body = detached.body();
        if (body.readableBytes() > MAX_COPIED_BYTES) {
            return detached;
        }
        try {
            return detached.withBody(body.copy());
        } finally {
            detached.release();
        }
    }

    /** Counts the request as in flight if it still needs an answer. */
    void countIfDeferred() {
        if (!wanted || state == ANSWERED) {
            return;
        }
        payer = account();
        countDeferred(1);
        if (!STATE.compareAndSet(this, OPEN, DEFERRED)) { // answered in the meantime
            countDeferred(-1);
        }
    }

    private void countDeferred(int more) {
        inFlight.addAndGet(more);
        payer.add(Holding.REQUESTS, (long) more * deferredBytes);
    }

    /** Why the sender gets no more requests in flight, or null. Hot: usually it has none. */
    Refusal refusalOrNull() {
        Account account = account();
        boolean isHarmless =
                account.bytes(Holding.REQUESTS) == 0 && deferredBytes == DEFERRED_BYTES;
        return isHarmless || !wanted
                ? null
                : account.refusalOrNull(Holding.REQUESTS, deferredBytes);
    }

    /** Call for a request that only servers send. A super user may stand in for one. */
    void reserveIfOfServer() {
        isOfServer = rights.isSuperUser();
    }

    @Override
    public Refusal queueRefusalOrNull() {
        return isOfServer && account().bytes(Holding.QUEUED_WORK) < SERVER_PLACES * QUEUED_BYTES
                ? null
                : Reply.super.queueRefusalOrNull();
    }

    @Override
    public boolean isWanted() {
        return wanted;
    }

    @Override
    public LanguageCode language() {
        return language;
    }

    @Override
    public ChannelConnection connection() {
        return connection;
    }
}
