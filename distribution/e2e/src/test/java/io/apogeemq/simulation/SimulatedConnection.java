package io.apogeemq.simulation;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.access.Signers;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.command.FrameEncoder;
import io.apogeemq.remoting.command.HeaderLayouts;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.remoting.transport.RemotingException;
import io.apogeemq.store.StoreException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;

/** The remoting protocol on a simulated socket, a frame in each piece. */
final class SimulatedConnection implements Connection {
    private final Network.Socket socket;
    private final SimulatedProcess process;

    private final ScheduledExecutorService ioThread;
    private final Signers signers;
    private final FrameEncoder encoder = new FrameEncoder();
    private final FrameDecoder decoder =
            new FrameDecoder(FrameDecoder.MAX_FRAME_BYTES, new HeaderLayouts());
    private final Map<Integer, CompletableFuture<RemotingCommand>> calls = new TreeMap<>();
    private final List<ByteBuffer> heldBack =
            new ArrayList<>(); // until staged messages are written
    private ProcessorTable processors;
    private ConnectionListener listener;
    private boolean isReading;
    private long reads;
    private boolean isProbing;
    private int lastOpaque;

    SimulatedConnection(
            Network.Socket socket,
            SimulatedThread thread,
            ProcessorTable processors,
            ConnectionListener listener) {
        this.socket = socket;
        this.process = socket.process();
        use(processors, listener);
        this.ioThread = new SimulatedExecutor(process, () -> thread);
        this.signers =
                new Signers(
                        remoteAddress().getAddress(),
                        () -> Credentials.NONE,
                        ioThread,
                        new AtomicInteger());
        socket.inbox().onChange(() -> process.after(0, thread, this::read));
    }

    void use(ProcessorTable newProcessors, ConnectionListener newListener) {
        processors = newProcessors;
        listener = newListener;
    }

    /** Servers go through hash maps of connections, whose order must be the same in every run. */
    @Override
    public int hashCode() {
        return remoteAddress().hashCode();
    }

    private void read() {
        ByteBuffer frame = socket.inbox().items().poll();
        if (frame == null) {
            return;
        }
        if (!frame.hasRemaining()) {
            close();
            return;
        }
        reads++;
        RemotingCommand command = decoder.decode(Unpooled.wrappedBuffer(frame)).detach();
        if (command.isResponse()) {
            calls.remove(command.opaque()).complete(command);
        } else {
            serve(command);
        }
    }

    private void serve(RemotingCommand request) {
        ProcessorTable.Route route = processors.route(request.code());
        SimulatedReply reply = new SimulatedReply(request);
        isReading = true;
        if (route == null) {
            reply.fail(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "not supported");
        } else if (route.admission() == null || reply.isAdmitted(route)) {
            reply.dispatch(route);
        }
        try {
            processors.publish();
            heldBack.forEach(socket::send);
        } catch (StoreException e) {
            close();
        }
        heldBack.clear();
        isReading = false;
    }

    @Override
    public void holdAnswers(Runnable work) {
        isReading = true;
        try {
            work.run();
            heldBack.forEach(socket::send);
        } catch (StoreException e) {
            close();
        }
        heldBack.clear();
        isReading = false;
    }

    private void write(RemotingCommand command) {
        ByteBuf frame = Unpooled.buffer();
        encoder.encode(command, frame);
        command.release();
        if (isReading) {
            heldBack.add(frame.nioBuffer());
        } else {
            socket.send(frame.nioBuffer());
        }
    }

    @Override
    public CompletableFuture<RemotingCommand> call(RemotingCommand request, Duration timeout) {
        CompletableFuture<RemotingCommand> response = new CompletableFuture<>();
        request.assignOpaque(++lastOpaque);
        calls.put(lastOpaque, response);
        write(request);
        return process.within(timeout, response);
    }

    /** Sends a request that no server knows, and closes unless anything arrives in time. */
    void probe(Duration timeout) {
        if (!isProbing) {
            isProbing = true;
            long before = reads;
            call(RemotingCommand.request(0, CommandHeader.EMPTY), timeout)
                    .whenCompleteAsync(
                            (answer, failure) -> {
                                isProbing = false;
                                if (reads == before) {
                                    close();
                                }
                            },
                            ioThread);
        }
    }

    @Override
    public void oneway(RemotingCommand request) {
        write(request.oneway());
    }

    @Override
    public InetSocketAddress remoteAddress() {
        return socket.remoteAddress();
    }

    @Override
    public boolean isOpen() {
        return !socket.inbox().isClosed();
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public ScheduledExecutorService ioThread() {
        return ioThread;
    }

    @Override
    public void close() {
        if (isOpen()) {
            socket.close();
            calls.values()
                    .forEach(
                            call ->
                                    call.completeExceptionally(
                                            new RemotingException.Closed(socket.peer())));
            listener.onClose(this);
        }
    }

    private final class SimulatedReply implements Reply {
        private final RemotingCommand request;
        private Rights rights = Rights.ALL;

        SimulatedReply(RemotingCommand request) {
            this.request = request;
        }

        /** If it is not, the request has been answered, or will be served again in its turn. */
        boolean isAdmitted(ProcessorTable.Route route) {
            try {
                rights = route.admission().admit(request, signers);
                return true;
            } catch (Signers.NotYet turn) {
                if (!turn.tryHold(() -> serve(request))) {
                    fail(ResponseCode.SYSTEM_BUSY, turn.getMessage());
                }
            } catch (RequestRefused e) {
                fail(e);
            }
            return false;
        }

        void dispatch(ProcessorTable.Route route) {
            if (route.executor() == null) {
                run(route.processor());
            } else if (!handOver(request, route.executor(), route.processor())) {
                fail(ResponseCode.SYSTEM_BUSY, "busy");
            }
        }

        @Override
        public Rights rights() {
            return rights;
        }

        void run(RequestProcessor processor) {
            try {
                processor.process(request, this);
            } catch (RequestRefused e) {
                fail(e);
            } catch (MqException | StoreException | UncheckedIOException e) {
                fail(ResponseCode.SYSTEM_ERROR, e.getMessage());
            } catch (Exception e) {
                throw new AssertionError("internal error in " + request, e);
            }
        }

        @Override
        public void send(RemotingCommand response) {
            rights.answered(response);
            if (isWanted()) {
                response.answer(request.opaque(), request.encoding());
                write(response);
            }
        }

        @Override
        public boolean handOver(RemotingCommand same, Executor executor, RequestProcessor next) {
            try {
                executor.execute(() -> run(next));
                return true;
            } catch (RejectedExecutionException e) {
                return false;
            }
        }

        @Override
        public boolean isWanted() {
            return !request.isOneway();
        }

        @Override
        public Connection connection() {
            return SimulatedConnection.this;
        }
    }
}
