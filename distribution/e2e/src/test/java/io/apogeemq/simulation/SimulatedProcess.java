package io.apogeemq.simulation;

import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.machine.Link;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.Server;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.tls.TlsSettings;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.remoting.vitals.ProcessWatch;
import io.apogeemq.store.crash.PowerCut;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** One life of a program on a simulated host: its clock, its threads and its sockets. */
final class SimulatedProcess implements Machine, Clock {
    private final MemoryBudget budget = new MemoryBudget(256 << 20, 256 << 20);
    private ProcessWatch watch; // null until a server asks

    private static final long START_MILLIS = 1_800_000_000_000L;
    private static final int IO_THREADS = 4;

    private final Timeline time;
    private final Network network;
    private final String host;
    private final double clockRate;
    private final long nanoOrigin;
    private final Map<String, Long> stalledUntil = new HashMap<>(); // by thread
    private final List<SimulatedThread> ioThreads = new ArrayList<>();
    private final SimulatedThread control;
    private final SimulatedThread routing;
    private int ioAssignments;
    private SimulatedThread current; // null between its tasks
    private BooleanSupplier isStruck = () -> false;
    private long frozenUntil;
    private long clockErrorMillis;

    private boolean isDead;

    SimulatedProcess(Timeline time, Network network, String host) {
        this.time = time;
        this.network = network;
        this.host = host;
        this.control = newThread("control");
        this.routing = newThread("routing");
        this.clockRate = time.random().nextDouble(0.98, 1.02);
        this.nanoOrigin = time.random().nextLong(1L << 50);
    }

    String host() {
        return host;
    }

    // ---- faults

    boolean isAlive() {
        return !isDead && !isStruck.getAsBoolean();
    }

    /** It does nothing more from the moment that a condition holds, even within a task. */
    void haltWhen(BooleanSupplier condition) {
        isStruck = condition;
    }

    void kill() {
        isDead = true;
        network.closeAllOf(this);
    }

    void freeze(long nanos) {
        frozenUntil = time.now() + nanos;
    }

    boolean isFrozen() {
        return time.now() < frozenUntil;
    }

    /** The current thread uses a slow disk. Only the log's flush holds no lock, and can wait on the spot. */
    void waitFor(DiskPace disk) {
        if (current != null && current.isFlush()) {
            await(disk.operation());
        } else if (current != null) {
            current.block(disk);
        }
    }

    /** Completes when the current thread has got as far as its task is now. */
    CompletableFuture<Void> progress() {
        return current == null ? CompletableFuture.completedFuture(null) : current.unblocked();
    }

    /** Whether the current thread has just waited for the disk, while its input has piled up. */
    boolean isCatchingUp() {
        return current != null && current.isCatchingUp();
    }

    void setClockError(Duration error) {
        clockErrorMillis = error.toMillis();
    }

    /** Delays one thread, as a slow disk or a busy machine does. */
    void stall(String thread, long nanos) {
        stalledUntil.put(thread, time.now() + nanos);
    }

    // ---- time

    @Override
    public Clock clock() {
        return this;
    }

    /** The true time of day. */
    static long millisAt(Timeline time) {
        return START_MILLIS + time.now() / Timeline.MILLISECOND;
    }

    @Override
    public long millis() {
        long elapsed = nanoTime() - nanoOrigin;
        return START_MILLIS + clockErrorMillis + elapsed / Timeline.MILLISECOND;
    }

    @Override
    public long nanoTime() {
        return nanoOrigin + (long) (time.now() * clockRate);
    }

    @Override
    public <T> T await(CompletableFuture<T> result, Duration timeout) {
        return await(within(timeout, result.copy()));
    }

    <T> T await(CompletableFuture<T> result) {
        if (!result.isDone()) {
            SimulatedThread waiting = current;
            SimulatedThread thread = waiting == null ? newThread("") : waiting;
            current = null;
            time.suspend(
                    resume -> result.whenComplete((value, failure) -> after(0, thread, resume)));
            current = waiting;
        }
        return result.join();
    }

    /** Fails a future that is not complete in time. */
    <T> CompletableFuture<T> within(Duration timeout, CompletableFuture<T> result) {
        after(
                timeout.toNanos(),
                () -> {
                    if (!result.isDone()) {
                        result.completeExceptionally(new TimeoutException("timed out"));
                    }
                });
        return result;
    }

    // ---- threads

    /** Empty for a thread without a name. */
    String currentThread() {
        return current == null ? "" : current.name();
    }

    SimulatedThread newThread(String name) {
        return new SimulatedThread(time, name);
    }

    /** Connections get the io threads in turn. */
    SimulatedThread nextIoThread() {
        if (ioThreads.size() < IO_THREADS) {
            ioThreads.add(newThread("io"));
        }
        return ioThreads.get(ioAssignments++ % IO_THREADS);
    }

    @Override
    public long ioStallNanos() {
        return ioThreads.stream().mapToLong(SimulatedThread::stallNanos).max().orElse(0);
    }

    void run(Runnable task) {
        after(0, task);
    }

    /** Runs a task when this clock has advanced, and a little later, as threads do. */
    void after(long nanos, Runnable task) {
        after(nanos, newThread(""), task);
    }

    void after(long nanos, SimulatedThread thread, Runnable task) {
        long lateness = 1000 + time.upTo(time.oneIn(100) ? 20 * Timeline.MILLISECOND : 200_000);
        time.after((long) (nanos / clockRate) + lateness, () -> runNow(thread, task));
    }

    private void runNow(SimulatedThread thread, Runnable task) {
        if (isFrozen()) {
            after(frozenUntil - time.now(), thread, task);
        } else if (!thread.unblocked().isDone()) {
            thread.enqueue(() -> runNow(thread, task));
        } else if (isAlive()) {
            time.setActor(host);
            current = thread;
            try {
                task.run();
            } catch (PowerCut | RuntimeException e) {
                if (isAlive()) {
                    throw e;
                }
            } finally {
                current = null;
            }
        }
    }

    @Override
    public Loop loop(String name, Loop.Turn turn, Consumer<Throwable> onFailure) {
        return new SimulatedLoop(name, turn, onFailure);
    }

    @Override
    public ProcessWatch watch() {
        if (watch == null) {
            watch = new ProcessWatch(this, budget(), TlsSettings.DEFAULT);
        }
        return watch;
    }

    /** Many processes share the real heap, and the timeline still refers to killed ones. */
    @Override
    public long heapBytes() {
        return 16 << 20;
    }

    @Override
    public MemoryBudget budget() {
        return budget;
    }

    @Override
    public Workers workers(String name, int threads, int queueCapacity) {
        return new SimulatedExecutor(this, () -> newThread(name));
    }

    @Override
    public ScheduledExecutorService scheduler(String name) {
        SimulatedThread thread = newThread(name);
        return new SimulatedExecutor(this, () -> thread);
    }

    private final class SimulatedLoop implements Loop {
        private final String name;
        private final SimulatedThread thread;
        private final Turn turn;
        private final Consumer<Throwable> onFailure;
        private final CompletableFuture<Void> stopped = new CompletableFuture<>();
        private Thread running; // null: between turns
        private long latestPlan;
        private boolean isWoken = true; // so it is not planned before the start
        private boolean isClosed;

        SimulatedLoop(String name, Turn turn, Consumer<Throwable> onFailure) {
            this.name = name;
            this.thread = newThread(name);
            this.turn = turn;
            this.onFailure = onFailure;
        }

        @Override
        public Loop start() {
            plan(0);
            return this;
        }

        @Override
        public void wake() {
            if (!isWoken && running == null) {
                plan(0);
            }
            isWoken = true;
        }

        private void plan(long nanos) {
            long plan = ++latestPlan;
            after(
                    Math.max(nanos, stalledUntil.getOrDefault(name, 0L) - time.now()),
                    thread,
                    () -> {
                        if (plan == latestPlan && !isClosed) {
                            take();
                        }
                    });
        }

        private void take() {
            running = Thread.currentThread();
            isWoken = false;
            try {
                long wait = turn.take();
                if (isWoken || wait < Duration.ofHours(1).toNanos()) {
                    plan(isWoken ? 0 : wait);
                }
            } catch (Exception e) {
                isClosed = true;
                onFailure.accept(e);
            }
            running = null;
            if (isClosed) {
                stopped.complete(null);
            }
        }

        @Override
        public boolean isCurrent() {
            return running == Thread.currentThread();
        }

        @Override
        public void close() {
            isClosed = true;
            if (running != null && !isCurrent()) {
                await(stopped);
            }
        }
    }

    // ---- network

    @Override
    public SimulatedClient client(ConnectionListener listener) {
        return new SimulatedClient(this, network, ProcessorTable.NONE, listener);
    }

    @Override
    public Caller controlClient() {
        return client(ConnectionListener.NONE).on(control);
    }

    @Override
    public Caller routingClient(ConnectionListener listener) {
        return client(listener).on(routing);
    }

    private SimulatedThread ioThreadOf(ServerConfig config) {
        return config.ports().contains(NameServer.PORT) ? routing : nextIoThread();
    }

    @Override
    public Server server(
            ServerConfig config, ProcessorTable processors, ConnectionListener listener) {
        String address = host + ':' + config.ports().get(0);
        List<SimulatedConnection> connections = new ArrayList<>();
        return new Server() {
            private ProcessorTable table = processors;
            private ConnectionListener told = listener;

            @Override
            public void serve(ProcessorTable newTable, ConnectionListener newListener) {
                table = newTable;
                told = newListener;
                connections.forEach(connection -> connection.use(table, told));
            }

            @Override
            public void start() {
                network.listen(
                        SimulatedProcess.this,
                        address,
                        socket -> {
                            var accepted =
                                    new SimulatedConnection(
                                            socket, ioThreadOf(config), table, told);
                            connections.add(accepted);
                            told.onOpen(accepted);
                        });
            }

            @Override
            public void drain(Duration timeout) {
                network.stopListening(address);
                awaitEnd(
                        new CompletableFuture<>(),
                        Duration.ofNanos(time.upTo(timeout.toNanos() / 4)));
            }

            @Override
            public void close() {
                network.stopListening(address);
                connections.forEach(Connection::close);
            }
        };
    }

    @Override
    public Link.Port listen(String bindAddress, int port) {
        Inbox<Link> accepted = new Inbox<>();
        network.listen(this, host + ':' + port, accepted::add);
        return new Link.Port() {
            @Override
            public Link accept() throws IOException {
                accepted.await(SimulatedProcess.this);
                return accepted.items().remove();
            }

            @Override
            public void close() {
                network.stopListening(host + ':' + port);
                accepted.items().forEach(Link::close);
                accepted.close();
            }
        };
    }

    @Override
    public Link connect(String address, Duration timeout) throws IOException {
        try {
            return await(network.connect(this, address, timeout));
        } catch (CompletionException e) {
            throw e.getCause() instanceof IOException refused
                    ? refused
                    : new IOException("connect timed out", e);
        }
    }
}
