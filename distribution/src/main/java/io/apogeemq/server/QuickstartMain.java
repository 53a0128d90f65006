package io.apogeemq.server;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.MetricsKeys;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.config.ConfigResolver;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.io.FileTrees;
import io.apogeemq.common.io.StateDirectory;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.console.Console;
import io.apogeemq.console.ConsoleConfig;
import io.apogeemq.remoting.tls.ClientTls;
import io.apogeemq.store.StoreException;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.DefaultParser;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.ParseException;

/**
 * Runs both servers in this process with a temporary store, and sends messages through them.
 *
 * <p>Uses the default ports if they are free, else any. Exit code 0: every message arrived exactly
 * once; 1: not so; 2: invalid option.
 *
 * <p>Threads: runs on the main thread; a shutdown hook stops the servers and deletes the store.
 */
public final class QuickstartMain {
    static final int COMPLETE = 0;
    static final int INCOMPLETE = 1;
    static final int INVALID_USAGE = 2;

    private static final String TOPIC = "Quickstart";
    private static final int QUEUES = 8;
    private static final int DEFAULT_MESSAGES = 200_000;
    private static final int MAX_MESSAGES = 100_000_000;
    private static final int BODY_BYTES = 128;
    private static final int BROKER_PORT = 10911;
    private static final String LOOPBACK = "127.0.0.1";

    private static final String USAGE =
            """
            usage: quickstart [options]
                  --messages N   number of messages to send and receive (default 200000)
                  --keep         leave the servers running until Ctrl-C, with the web console
                  --freePorts    use any free ports instead of the default ones
              -h, --help         print this and exit
            """;

    private final Path stateDir;
    private final PrintStream out;
    private final PrintStream err;

    QuickstartMain(Path stateDir, PrintStream out, PrintStream err) {
        this.stateDir = stateDir;
        this.out = out;
        this.err = err;
    }

    /** Runs the quickstart and ends the process. */
    public static void main(String[] args) {
        Path stateDir = StateDirectory.of(ServerMain.home(), System.getenv());
        System.exit(new QuickstartMain(stateDir, System.out, System.err).run(args));
    }

    /** Returns the exit code. */
    int run(String... args) {
        try {
            CommandLine line = new DefaultParser().parse(options(), args);
            if (!line.getArgList().isEmpty()) {
                throw new ParseException("unexpected argument '" + line.getArgList().get(0) + "'");
            }
            if (line.hasOption("h")) {
                out.print(USAGE);
                return COMPLETE;
            }
            return run(
                    ServerProgram.number(line, "messages", DEFAULT_MESSAGES, 1, MAX_MESSAGES),
                    line.hasOption("keep"),
                    line.hasOption("freePorts"));
        } catch (ParseException e) {
            err.println(e.getMessage());
            err.print(USAGE);
            return INVALID_USAGE;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return INCOMPLETE;
        } catch (MqException | StoreException | UncheckedIOException e) {
            err.println(ServerMain.reason(e));
            return INCOMPLETE;
        }
    }

    private static Options options() {
        return new Options()
                .addOption(null, "messages", true, "number of messages")
                .addOption(null, "keep", false, "leave the servers running")
                .addOption(null, "freePorts", false, "use any free ports")
                .addOption("h", "help", false, "print the usage");
    }

    private int run(int messages, boolean isKept, boolean wantsFreePorts)
            throws InterruptedException {
        Path directory =
                stateDir.resolve("data")
                        .resolve("quickstart")
                        .resolve(Long.toString(ProcessHandle.current().pid()));
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            err.println("cannot create '" + directory + "'; " + StateDirectory.ADVICE);
            return INCOMPLETE;
        }
        try (Servers servers = new Servers(directory, start(directory, wantsFreePorts))) {
            Thread hook = new Thread(servers::close, "stop");
            Runtime.getRuntime().addShutdownHook(hook);
            servers.server.bootLines().forEach(out::println);
            int exitCode = stream(servers.server.nameServerAddress(), messages);
            if (isKept) {
                keep(servers, wantsFreePorts ? 0 : ConsoleConfig.DEFAULT_PORT);
            }
            return exitCode;
        }
    }

    private void keep(Servers servers, int consolePort) throws InterruptedException {
        String nameServer = servers.server.nameServerAddress();
        try (Console console =
                ConsoleOptions.startAnywhere(
                        ConsoleConfig.onLoopback(consolePort),
                        nameServer,
                        servers.server.budget(),
                        warning -> err.println("warning: " + warning))) {
            console.wake();
            out.println(ConsoleOptions.line(console));
            servers.server.metricsLine().ifPresent(out::println);
            out.println("The servers are running; Ctrl-C stops them. For clients and mqadmin:");
            out.println("  export NAMESRV_ADDR=" + nameServer);
            out.flush();
            servers.awaitClosed();
        }
    }

    private StandaloneServer start(Path directory, boolean wantsFreePorts) {
        boolean usualPortsAreFree =
                !wantsFreePorts
                        && isFree(StandaloneMain.DEFAULT_NAME_SERVER_PORT)
                        && isFree(BROKER_PORT)
                        && isFree(BROKER_PORT - 2);
        ConfigResolver resolver = BrokerConfigKeys.SCHEMA.resolver();
        if (!usualPortsAreFree) {
            resolver.fallback("quickstart", MetricsKeys.PORT, "0");
        }
        ConfigValues values =
                resolver.words(
                                List.of(
                                        "brokerName=quickstart",
                                        "bindAddress=" + LOOPBACK,
                                        "brokerIP1=" + LOOPBACK,
                                        "listenPort=" + (usualPortsAreFree ? BROKER_PORT : 0),
                                        "mappedFileSizeCommitLog=" + (256 << 20),
                                        // Only free bytes count: a laptop is often nearly full.
                                        "diskSpaceWarningLevelRatio=100",
                                        "diskSpaceCleanForciblyRatio=100",
                                        "storePathRootDir=" + directory.resolve("store")))
                        .resolve();
        boolean isStarted = false;
        try {
            StandaloneServer server =
                    StandaloneServer.startMonitored(
                            directory,
                            usualPortsAreFree ? StandaloneMain.DEFAULT_NAME_SERVER_PORT : 0,
                            0,
                            values,
                            Optional.empty(),
                            warning -> err.println("warning: " + warning),
                            (broker, loops) -> {});
            isStarted = true;
            return server;
        } finally {
            if (!isStarted) {
                delete(directory);
            }
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getByName(LOOPBACK), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private int stream(String nameServerAddress, int messages) throws InterruptedException {
        // The servers ignore the environment, so their clients must ignore its TLS variables.
        try (AdminClient admin =
                AdminClient.connect(nameServerAddress, it -> it.tls(ClientTls.OFF))) {
            for (BrokerNode broker : admin.cluster().masters()) {
                admin.topics()
                        .update(
                                broker.address(),
                                TopicConfig.of(TOPIC, QUEUES, QUEUES, QueuePermission.READ_WRITE));
            }
        }
        boolean isComplete =
                new QuickstartStream(TOPIC, messages, BODY_BYTES).run(nameServerAddress, out);
        return isComplete ? COMPLETE : INCOMPLETE;
    }

    /** Deletes the directory, and its parent if that is empty then. */
    private static void delete(Path directory) {
        try {
            FileTrees.delete(directory);
            try (var others = Files.list(directory.getParent())) {
                if (others.findAny().isEmpty()) {
                    Files.delete(directory.getParent());
                }
            }
        } catch (NoSuchFileException e) {
            // nothing was written yet, or another quickstart has deleted it
        } catch (IOException e) {
            throw new UncheckedIOException("'" + directory + "' can't be deleted", e);
        }
    }

    /**
     * The servers and their directory, closed once, by the end of the run or by the shutdown hook.
     *
     * <p>Threads: safe for any thread; a second call to close waits for the first.
     */
    private static final class Servers implements AutoCloseable {
        private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

        private final Path directory;
        private final StandaloneServer server;
        private final AtomicBoolean isClosing = new AtomicBoolean();
        private final CountDownLatch closed = new CountDownLatch(1);

        Servers(Path directory, StandaloneServer server) {
            this.directory = directory;
            this.server = server;
        }

        void awaitClosed() throws InterruptedException {
            closed.await();
        }

        @Override
        public void close() {
            if (!isClosing.compareAndSet(false, true)) {
                try {
                    closed.await(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
                return;
            }
            try {
                server.close();
            } finally {
                try {
                    delete(directory);
                } finally {
                    closed.countDown();
                }
            }
        }
    }
}
