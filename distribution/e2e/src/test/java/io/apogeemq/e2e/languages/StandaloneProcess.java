package io.apogeemq.e2e.languages;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** An {@code mqstandalone} on free ports. */
record StandaloneProcess(OsProcess process) implements AutoCloseable {
    static StandaloneProcess start(Path folder, String... settings) {
        return start(folder, List.of("--ports", "auto"), settings);
    }

    /** Stops it, and starts another with the same ports for clients. */
    StandaloneProcess restart(Path folder) {
        String broker = process.awaitLine(line -> line.startsWith("The broker["), "its address");
        List<String> ports =
                List.of(
                        "--namesrvPort",
                        portOf(nameServers()),
                        "listenPort=" + portOf(broker.substring(0, broker.indexOf(']'))),
                        "grpcServerPort=" + portOf(endpoints()),
                        "metricsPromExporterPort=0");
        process.terminate();
        process.awaitExit(Deadline.LONG);
        return start(folder, ports);
    }

    private static String portOf(String address) {
        return address.substring(address.lastIndexOf(':') + 1);
    }

    private static StandaloneProcess start(Path folder, List<String> ports, String... settings) {
        List<String> command =
                new ArrayList<>(List.of("sh", Install.shared().script("mqstandalone").toString()));
        command.addAll(ports);
        command.addAll(List.of("-c", ownConfig(folder).toString()));
        command.addAll(List.of("--noConsole", "mappedFileSizeCommitLog=16m"));
        command.addAll(List.of("brokerIP1=localhost", "brokerIP2=127.0.0.1"));
        command.addAll(List.of(settings));
        Map<String, String> environment =
                Map.of("APOGEE_STATE_DIR", folder.toString(), "JAVA_OPT_EXT", "-Duser.home=.");
        OsProcess process = OsProcess.start("standalone", folder, environment, command);
        process.awaitStart(line -> line.startsWith("gRPC endpoint"), "that it serves gRPC");
        return new StandaloneProcess(process);
    }

    /** The broker saves changes of its settings, which must not reach the servers of other tests. */
    private static Path ownConfig(Path folder) {
        Path file = folder.resolve("broker.conf");
        try {
            Files.createDirectories(folder);
            return Files.exists(file)
                    ? file
                    : Files.copy(Install.shared().home().resolve("conf/broker.conf"), file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write '" + file + "'", e);
        }
    }

    String nameServers() {
        return addressIn("The broker[");
    }

    String endpoints() {
        return addressIn("gRPC endpoint");
    }

    private String addressIn(String start) {
        return process.awaitLine(line -> line.startsWith(start), start).replaceFirst(".* ", "");
    }

    /** The settings with which each {@link RealClient} gets in. */
    String access() {
        return "nameServers=" + nameServers() + " endpoints=" + endpoints();
    }

    /** Runs a command that must succeed, and returns its output. */
    String mqadmin(String... words) {
        CommandLineRun run = CommandLineRun.in(Map.of("NAMESRV_ADDR", nameServers()), words);
        run.assertSucceeded();
        return run.out();
    }

    @Override
    public void close() {
        process.close();
    }
}
