package io.apogeemq.remoting.transport;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.remoting.command.CorruptFrameException;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.tls.Failures;
import io.apogeemq.remoting.tls.Records;
import io.apogeemq.remoting.tls.TlsStarted;
import io.apogeemq.remoting.transport.PendingCalls.PendingCall;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection on a Netty channel: decodes frames for the receiver and encodes commands.
 *
 * <p>All frames of one read are handled before their answers are sent together, see {@link
 * #publishThenAnswer}. Large answers end that turn early, so that a drain does not hold up the senders.
 * Commands from other threads pass through a queue that the io thread drains
 * with one flush. Back pressure: while a peer that connected to us has more than {@code
 * maxUnsentBytes} unread, nothing more is read from it; without progress for {@code idleTimeout} it
 * is closed.
 *
 * <p>Threads: confined to the channel's io thread, except for {@link #send} and the methods of
 * {@link Connection}.
 */
public final class ChannelConnection extends ChannelInboundHandlerAdapter implements Connection {
    private static final Logger log = LoggerFactory.getLogger(ChannelConnection.class);

    /** Checks per idle timeout: a connection is closed at most one check too late. */
    private static final int IDLE_CHECKS = 8;

    private static final int MEMORY_CHECK_MILLIS = 20;

    /** What may have been read of a frame that waits for memory. */
    private static final int READ_BYTES = 64 * 1024;

    /** Reading and sending so much of the log takes about a millisecond. */
    private static final int TURN_BYTES = 256 * 1024;

    private final Channel channel;
    private final InetSocketAddress remoteAddress;
    private final ConnectionOptions options;
    private final RequestReceiver receiver;
    private final boolean accepted; // the peer opened the connection
    private final IoThreadState ioThread;
    private final MemoryBudget budget;
    private final Account ofAddress;
    private final ReceivedBytes received;
    private final PendingCalls pendingCalls;
    private final OutboundBytes out;

    private final Queue<Object> outbox =
            new ConcurrentLinkedQueue<>(); // RemotingCommand, PendingCall
    private final AtomicBoolean drainScheduled = new AtomicBoolean();
    private final AtomicInteger callsInFlight = new AtomicInteger();
    private final Map<String, Account> ofUsers = new ConcurrentHashMap<>();

    private Object receiverState;
    private boolean handling; // requests, whose answers wait for publishThenAnswer
    private boolean waitsForMemory;
    private long turnBytes; // of the bodies that wait for publishThenAnswer
    private int pauses;
    private boolean wasPaused; // so complete frames may be left over
    private boolean closed;
    private boolean isClosing; // after an error
    private boolean isEncrypted;
    private String closeReason; // null: not known
    private Future<?> idleCheck; // null before the channel is active
    private long reads;
    private long frames;
    private long progressAtLastCheck;
    private long idleSinceNanos = System.nanoTime(); // as of the last check

    ChannelConnection(
            Channel channel,
            InetSocketAddress remoteAddress,
            ConnectionOptions options,
            RequestReceiver receiver,
            IoThreadState ioThread,
            boolean accepted) {
        this.channel = channel;
        this.remoteAddress = remoteAddress;
        this.options = options;
        this.receiver = receiver;
        this.accepted = accepted;
        this.ioThread = ioThread;
        this.budget = ioThread.budget();
        this.ofAddress =
                accepted
                        ? budget.ofAddress(remoteAddress.getAddress()).newConnection()
                        : budget.own().newConnection();
        this.received = new ReceivedBytes(ioThread, channel, ofAddress);
        this.pendingCalls = new PendingCalls(channel.eventLoop(), remoteAddress);
        this.out =
                new OutboundBytes(
                        channel, this, ioThread, accepted ? ofAddress : Account.UNLIMITED);
    }

    @Override
    public InetSocketAddress remoteAddress() {
        return remoteAddress;
    }

    /** 0 if the channel has none. */
    public int localPort() {
        return channel.localAddress() instanceof InetSocketAddress it ? it.getPort() : 0;
    }

    @Override
    public boolean isEncrypted() {
        return TlsStarted.isOn(channel);
    }

    @Override
    public boolean showInProcess(Credentials own) {
        if (channel instanceof InProcessChannel inProcess) {
            inProcess.showToPeer(own);
            return true;
        }
        return false;
    }

    @Override
    public boolean isInProcess() {
        return channel instanceof InProcessChannel;
    }

    /** What the peer has {@linkplain #showInProcess shown}. No bytes can set it. Call on the io thread. */
    public Credentials shownInProcess() {
        return channel instanceof InProcessChannel inProcess
                ? inProcess.shownByPeer()
                : Credentials.NONE;
    }

    @Override
    public boolean isOpen() {
        return channel.isActive();
    }

    @Override
    public boolean isWritable() {
        return channel.isWritable();
    }

    ReadBuffers readBuffers() {
        return new ReadBuffers(received);
    }

    /** Number of reads that returned bytes. Call on the io thread. */
    public long reads() {
        return reads;
    }

    /** What the receiver keeps for this connection; null at first. Call on the io thread. */
    public Object receiverState() {
        return receiverState;
    }

    public void receiverState(Object state) {
        receiverState = state;
    }

    @Override
    public Account account(String user) {
        if (user.isEmpty()) {
            return ofAddress;
        }
        Account known = ofUsers.get(user);
        return known != null
                ? known
                : ofUsers.computeIfAbsent(user, it -> budget.ofUser(it).newConnection());
    }

    @Override
    public CompletableFuture<RemotingCommand> call(RemotingCommand request, Duration timeout) {
        if (callsInFlight.incrementAndGet() > options.maxCallsInFlight()) {
            callsInFlight.decrementAndGet();
            request.release();
            return CompletableFuture.failedFuture(
                    new RemotingException.TooManyInFlight(
                            remoteAddress, options.maxCallsInFlight()));
        }
        PendingCall call = new PendingCall(request, timeout.toMillis());
        call.whenComplete((response, failure) -> callsInFlight.decrementAndGet());
        post(call);
        return call;
    }

    @Override
    public void oneway(RemotingCommand request) {
        post(request.oneway());
    }

    /** Sends a response, or a request whose opaque does not matter, taking over its body. */
    public void send(RemotingCommand command) {
        post(command);
    }

    @Override
    public ScheduledExecutorService ioThread() {
        return channel.eventLoop();
    }

    /** Whether the caller runs on the io thread of this connection. */
    public boolean isOnIoThread() {
        return channel.eventLoop().inEventLoop();
    }

    @Override
    public void holdAnswers(Runnable work) {
        handling = true;
        try {
            work.run();
        } catch (RuntimeException e) {
            closeAfter(e);
            return;
        }
        handling = false;
        if (!closed) {
            out.flush();
        }
    }

    @Override
    public void pauseReading() {
        pauses++;
        wasPaused = true;
        if (!closed) {
            applyBackPressure();
        }
    }

    @Override
    public void resumeReading() {
        if (--pauses == 0 && !closed) {
            channel.eventLoop().execute(this::handleLeftover);
        }
    }

    @Override
    public void close() {
        channel.close();
    }

    private void post(Object item) {
        // A request must not overtake those of other threads, e.g. an unlock the commit before it.
        boolean isResponse = item instanceof RemotingCommand command && command.isResponse();
        if (channel.eventLoop().inEventLoop()
                && !ioThread.gathersAnswers()
                && (isResponse || outbox.isEmpty())) {
            write(item);
            flushUnlessHandling();
            return;
        }
        outbox.add(item);
        if (drainScheduled.compareAndSet(false, true)) {
            try {
                channel.eventLoop().execute(this::drainOutbox);
            } catch (RejectedExecutionException e) {
                failOutbox(); // the io threads are shut down
            }
        }
    }

    private void drainOutbox() {
        drainScheduled.set(false);
        Object item;
        while ((item = outbox.poll()) != null) {
            write(item);
        }
        flushUnlessHandling();
    }

    private void flushUnlessHandling() {
        if (!handling) {
            out.flush();
        }
    }

    private void write(Object item) {
        if (item instanceof PendingCall call) {
            if (closed || !channel.isActive()) {
                call.request.release();
                call.completeExceptionally(closedFailure());
                return;
            }
            pendingCalls.add(call);
            out.stage(call.request);
            return;
        }
        RemotingCommand command = (RemotingCommand) item;
        if (closed) {
            command.release();
            return;
        }
        if (!command.isResponse()) {
            command.assignOpaque(pendingCalls.nextOpaque());
        }
        if (handling && accepted) {
            turnBytes += command.body().readableBytes();
        }
        out.stage(command);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        scheduleIdleCheck();
        receiver.onOpen(this);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event == TlsStarted.EVENT) {
            isEncrypted = true;
            received.expectEncryptedReads();
            out.encrypt();
        } else {
            ReferenceCountUtil.release(event);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        // One read can have several TLS records, and an earlier one may have ended the connection.
        if (!(message instanceof ByteBuf bytes) || (isEncrypted && isClosing)) {
            ReferenceCountUtil.release(message);
            return;
        }
        if (reads == 0 && !accepted && isAlert(bytes)) {
            bytes.release();
            closeReason = Records.TLS_REQUIRED;
            channel.close();
            return;
        }
        handling = true;
        reads++;
        received.add(bytes);
        handleReceived();
    }

    private static boolean isAlert(ByteBuf first) {
        return first.isReadable() && Records.isAlert(first.getByte(first.readerIndex()));
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (closed) {
            return;
        }
        if (isEncrypted && isClosing) {
            receiver.publish(); // what came before the error, though it gets no answer
            return;
        }
        handling = true;
        handleReceived(); // what was left when it was read
        publishThenAnswer();
        applyBackPressure();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        applyBackPressure();
        if (mayAnswer() && !received.isEmpty()) {
            channel.eventLoop().execute(this::handleLeftover);
        }
    }

    /**
     * Runs as a separate task, never within the handling of a request, not even of another
     * connection.
     */
    private void handleLeftover() {
        ChannelHandlerContext tls = channel.pipeline().context(TlsStarted.HANDLER);
        if (tls == null) {
            channel.pipeline().fireChannelReadComplete();
        } else {
            tls.fireChannelReadComplete(); // not through it: it would read on, whatever we wait for
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (closed) {
            return;
        }
        closed = true;
        if (idleCheck != null) {
            idleCheck.cancel(false); // otherwise it would retain this connection
        }
        if (wasPaused) {
            handleLast();
        }
        out.release();
        received.release();
        pendingCalls.failAll(closedFailure());
        failOutbox();
        receiver.onClose(this);
    }

    /** A peer that sends one-way requests and leaves does not know that it was paused. */
    private void handleLast() {
        try {
            RemotingCommand command;
            while ((command = received.next()) != null) {
                if (command.isOneway() && !command.isResponse()) {
                    receiver.onRequest(command, this);
                }
            }
            receiver.publish();
        } catch (RuntimeException e) {
            closeAfter(e);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        closeAfter(cause);
    }

    private void closeAfter(Throwable cause) {
        isClosing = true;
        if (cause instanceof IOException || cause instanceof DecoderException) { // the latter: TLS
            log.debug("connection broken peer={} cause={}", remoteAddress, cause.getMessage());
        } else {
            log.warn("closing a connection after an internal error peer={}", remoteAddress, cause);
        }
        channel.close();
    }

    /** Handles all complete frames, as long as the peer reads its answers and its turn lasts. */
    private void handleReceived() {
        WatchedIoThread.beginStep(channel.eventLoop());
        try {
            RemotingCommand command;
            while (mayAnswer()
                    && pauses == 0
                    && turnBytes < TURN_BYTES
                    && (command = received.next()) != null) {
                frames++;
                WatchedIoThread.beginStep(channel.eventLoop());
                if (command.isResponse()) {
                    completeCall(command);
                } else {
                    receiver.onRequest(command, this);
                }
            }
        } catch (CorruptFrameException e) {
            receiver.onBadFrame(this, frames == 0, e.getMessage());
            log.info(
                    "closing a connection that does not speak the protocol peer={} reason={}",
                    remoteAddress,
                    e.getMessage());
            isClosing = true;
            received.release();
            channel.close();
        } finally {
            received.releaseHandled();
        }
        if (received.lacksMemory() && !waitsForMemory && channel.isActive()) {
            waitForMemory();
        }
        if (turnBytes >= TURN_BYTES && pauses == 0 && !received.isEmpty()) {
            pauseReading();
            // Ordinary tasks would follow each other without a look at the other sockets.
            channel.eventLoop().schedule(this::resumeReading, 0, TimeUnit.NANOSECONDS);
        }
    }

    /** Stops reading until there is memory for the started frame. */
    private void waitForMemory() {
        if (!ofAddress.tryTake(Holding.STALLED_READS, READ_BYTES)) {
            log.warn(
                    "closing a connection that sends a large frame, others take all memory for these;"
                            + " raise -XX:MaxDirectMemorySize peer={}",
                    remoteAddress);
            channel.close();
            return;
        }
        waitsForMemory = true;
        applyBackPressure();
        channel.eventLoop()
                .schedule(
                        () -> {
                            waitsForMemory = false;
                            ofAddress.giveBack(Holding.STALLED_READS, READ_BYTES);
                            handleLeftover();
                        },
                        MEMORY_CHECK_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    /**
     * Publishes what the requests have staged, then sends their answers. The order matters: an
     * answer may acknowledge a record, which is in the log only after publishing. Nothing else
     * flushes while requests are handled. If publishing throws, the connection is closed and no
     * answer is sent.
     */
    private void publishThenAnswer() {
        receiver.publish();
        handling = false;
        turnBytes = 0;
        out.flush();
    }

    private void completeCall(RemotingCommand response) {
        PendingCall call = pendingCalls.remove(response.opaque());
        if (call == null) {
            log.debug(
                    "dropping an unexpected response peer={} opaque={}",
                    remoteAddress,
                    response.opaque());
            return;
        }
        RemotingCommand kept = response.detach();
        if (!call.complete(kept)) {
            kept.release();
        }
    }

    private void applyBackPressure() {
        boolean mayRead = mayAnswer() && !waitsForMemory && pauses == 0;
        if (channel.config().isAutoRead() != mayRead) {
            channel.config().setAutoRead(mayRead);
        }
    }

    /**
     * False while an accepted peer leaves its answers unread. The side that opened the connection
     * always reads: if both stopped, there would be a deadlock.
     */
    private boolean mayAnswer() {
        return !accepted || channel.isWritable();
    }

    private void scheduleIdleCheck() {
        long period = options.idleTimeout().toNanos() / IDLE_CHECKS;
        idleCheck = channel.eventLoop().schedule(this::checkIdle, period, TimeUnit.NANOSECONDS);
    }

    private void checkIdle() {
        long now = System.nanoTime();
        // An accepted peer has to complete frames: sent byte by byte, one would hold its memory
        // forever.
        long progress = accepted ? frames : reads;
        if (out.hasProgressed() || progress != progressAtLastCheck || pauses > 0) {
            progressAtLastCheck = progress;
            idleSinceNanos = now;
        }
        if (now - idleSinceNanos < options.idleTimeout().toNanos()) {
            scheduleIdleCheck();
            return;
        }
        log.info(
                "closing an idle connection peer={} unsentAnswers={} unfinishedFrame={}",
                remoteAddress,
                !channel.isWritable(),
                !received.isEmpty());
        channel.close();
    }

    private RemotingException closedFailure() {
        if (closeReason != null) {
            return new RemotingException.Closed(remoteAddress, closeReason);
        }
        return isEncrypted && !accepted && reads == 0
                ? new RemotingException.Closed(remoteAddress, Failures.CLOSED_AFTER_HANDSHAKE)
                : new RemotingException.Closed(remoteAddress);
    }

    private void failOutbox() {
        Object item;
        while ((item = outbox.poll()) != null) {
            if (item instanceof PendingCall call) {
                call.request.release();
                call.completeExceptionally(closedFailure());
            } else {
                ((RemotingCommand) item).release();
            }
        }
    }
}
