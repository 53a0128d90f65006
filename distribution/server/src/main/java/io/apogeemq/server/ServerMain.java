package io.apogeemq.server;

import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.io.ReadOnlyMount;
import io.apogeemq.http.HttpPortUnavailable;
import io.apogeemq.logging.LogFiles;
import io.apogeemq.monitoring.MonitoringPort;
import io.apogeemq.remoting.client.MovedNames;
import io.apogeemq.remoting.server.PortUnavailable;
import io.apogeemq.remoting.transport.RemotingException;
import io.apogeemq.remoting.transport.TransportUnavailable;
import io.apogeemq.store.StoreException;
import io.apogeemq.store.file.StoreInUse;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.DefaultParser;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.ParseException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a server program as a process. A failed start prints one line to standard error and sets the
 * exit code.
 *
 * <pre>
 * exit code  0 stopped, or printed help or settings    2 invalid option, unreadable file
 *            3 data can't be read or written             4 port is unavailable
 *            5 store is in use                           6 invalid setting
 * </pre>
 *
 * Source: scripts and configuration spec, sections 3, 6 and 7.
 *
 * <p>Threads: main starts the servers and waits; a shutdown hook stops them, also during the start.
 * Setting up the log takes long, so no program has a static logger, which would delay that hook.
 */
final class ServerMain {

    /** System property for the installation's directory; default: the working directory. */
    private static final String HOME_PROPERTY = "apogeemq.home";

    private static final long STOP_SECONDS = 10;

    /** How long a stop waits for a step of the start. A recovery that is cut short is repeated. */
    private static final long LAST_STEP_SECONDS = 20;

    static final int RUNNING = -1;
    static final int OK = 0;
    private static final int UNEXPECTED = 1;
    static final int INVALID_USAGE = 2;
    static final int DATA_UNREADABLE = 3;
    static final int PORT_TAKEN = 4;
    static final int STORE_IN_USE = 5;
    static final int INVALID_SETTING = 6;

    private final Path home;
    private final Map<String, String> environment;
    private final PrintStream out;
    private final PrintStream err;
    private final Parts parts = new Parts();

    ServerMain(Path home, Map<String, String> environment, PrintStream out, PrintStream err) {
        this.home = home;
        this.environment = environment;
        this.out = out;
        this.err = err;
    }

    /** Starts the servers of a program and waits for a signal to stop them. */
    static void run(ServerProgram program, String[] args) throws InterruptedException {
        var main = new ServerMain(home(), System.getenv(), System.out, System.err);
        var started = new CompletableFuture<Integer>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> main.stop(started), "stop"));
        MovedNames.followInProcess();
        int exitCode = UNEXPECTED;
        try {
            exitCode = main.exitCode(program, args);
        } finally {
            started.complete(exitCode);
        }
        if (exitCode != RUNNING) {
            System.exit(exitCode);
        }
        // All other threads are daemons, so this one keeps the process alive.
        Thread.currentThread().join();
    }

    /** The installation's directory. */
    static Path home() {
        return Path.of(System.getProperty(HOME_PROPERTY, "")).toAbsolutePath();
    }

    /** Returns the exit code, or {@link #RUNNING}. */
    int exitCode(ServerProgram program, String... args) {
        StartWarnings warnings = new StartWarnings();
        try {
            CommandLine line = parse(program, List.of(args));
            if (line.hasOption("h")) {
                out.print(program.usage());
                return OK;
            }
            List<String> lines =
                    program.run(new ServerProgram.Start(line, home, environment, parts, warnings));
            if (!parts.isEmpty()) {
                parts.ended()
                        .whenCompleteAsync(
                                (done, failure) -> exit(failure),
                                task -> new Thread(task, "exit").start());
            }
            warnings.checkLogging();
            warnings.lines().forEach(warning -> err.println("warning: " + warning));
            lines.forEach(out::println);
            out.flush();
            return parts.isEmpty() ? OK : RUNNING;
        } catch (ParseException e) {
            err.println(e.getMessage());
            err.print(program.usage());
            return INVALID_USAGE;
        } catch (Parts.Stopping e) {
            return RUNNING; // until the hook has closed what was started
        } catch (RuntimeException e) {
            parts.close();
            int exitCode = exitCode(e);
            err.println(reason(e));
            return exitCode;
        }
    }

    static CommandLine parse(ServerProgram program, List<String> args) throws ParseException {
        return new DefaultParser().parse(options(program), args.toArray(String[]::new));
    }

    static Options options(ServerProgram program) {
        return program.options()
                .addOption("c", "configFile", true, "settings")
                .addOption("h", "help", false, "print the usage");
    }

    /** The exit code of a failed start; rethrows unexpected exceptions. */
    private static int exitCode(RuntimeException e) {
        if (e instanceof ConfigException problem) {
            boolean isWrongUse =
                    problem.problems().stream().allMatch(it -> it.source().startsWith("option"));
            return isWrongUse ? INVALID_USAGE : INVALID_SETTING;
        }
        if (e instanceof TransportUnavailable) {
            return INVALID_SETTING;
        }
        if (e instanceof PortUnavailable
                || e instanceof HttpPortUnavailable
                || e instanceof MonitoringPort.Unavailable
                || e.getCause() instanceof BindException) {
            return PORT_TAKEN;
        }
        if (e instanceof StoreException && e.getCause() instanceof StoreInUse) {
            return STORE_IN_USE;
        }
        if (e instanceof MqException
                || e instanceof StoreException
                || e instanceof UncheckedIOException) {
            return DATA_UNREADABLE;
        }
        throw e;
    }

    /** Why the start failed, in one line. */
    static String reason(RuntimeException e) {
        if (e.getCause() instanceof StoreInUse inUse) {
            return inUse.getMessage();
        }
        if (e.getCause() instanceof AccessDeniedException denied) {
            String path = String.valueOf(denied.getFile());
            return String.format(
                    "%s: user '%s' may not write there",
                    e.getMessage().contains(path) ? e.getMessage() : e.getMessage() + ": " + path,
                    System.getProperty("user.name"));
        }
        if (e.getCause() instanceof FileAlreadyExistsException) {
            return e.getMessage() + " is not a directory";
        }
        return ReadOnlyMount.withRemedy(e.getMessage(), e);
    }

    /** A part has ended by itself. The stop has a deadline, since a broken part may hang. */
    private void exit(Throwable failure) {
        if (failure != null) {
            err.println(RemotingException.causeOf(failure).getMessage());
        }
        parts.hurried().complete(null);
        CompletableFuture.delayedExecutor(STOP_SECONDS, TimeUnit.SECONDS)
                .execute(() -> Runtime.getRuntime().halt(stopCode()));
        System.exit(stopCode());
    }

    private int stopCode() {
        return parts.ended().isCompletedExceptionally() ? DATA_UNREADABLE : OK;
    }

    /**
     * Runs in the shutdown hook; sets our exit code instead of the JVM's 143. It does not interrupt the
     * start, since that would close the files of a store under it.
     */
    private void stop(CompletableFuture<Integer> started) {
        long startNanos = System.nanoTime();
        parts.beginStop();
        SecondSignal.runs(() -> parts.hurried().complete(null));
        int exitCode =
                started.copy()
                        .completeOnTimeout(RUNNING, LAST_STEP_SECONDS, TimeUnit.SECONDS)
                        .join();
        if (exitCode == RUNNING) {
            Logger log = LoggerFactory.getLogger(ServerMain.class);
            if (!started.isDone()) {
                log.warn(
                        "the start has not finished; a store that is recovering does so again at the next start");
            }
            parts.close();
            log.info(
                    "stopped millis={}",
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
            exitCode = stopCode();
        }
        LogFiles.flush();
        Runtime.getRuntime().halt(exitCode);
    }
}
