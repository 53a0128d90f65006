package io.apogeemq.client.idempotent;

import static io.apogeemq.common.Deadlines.awaitServers;

import io.apogeemq.remoting.server.TestPorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A new PostgreSQL server on loopback, with its files in a temporary folder. It refuses to run as
 * root, so root runs it as the user {@code postgres}.
 */
public final class PostgresServer implements AutoCloseable {
    /** Tests that need the server run if this system property is true. */
    public static final String ENABLED = "test.postgres";

    private static final Path DEBIAN_VERSIONS = Path.of("/usr/lib/postgresql");
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Path programs = programs();
    private final Path folder = Files.createTempDirectory("apogeemq-postgres");
    private final Path log = folder.resolve("log");
    private final int port = TestPorts.next();
    private final String password = UUID.randomUUID().toString();
    private final Process server;
    private final Thread stopper;

    /** Returns when it accepts connections. */
    public PostgresServer() throws IOException, InterruptedException {
        Files.writeString(folder.resolve("password"), password);
        if (IS_ROOT) {
            var users = folder.getFileSystem().getUserPrincipalLookupService();
            Files.setOwner(folder, users.lookupPrincipalByName("postgres"));
            Files.setOwner(folder.resolve("password"), users.lookupPrincipalByName("postgres"));
        }
        String settings = "-D data -U test -A md5 --pwfile=password -E UTF8 --no-locale --no-sync";
        if (start("initdb", settings).waitFor() != 0) {
            throw new IOException("initdb: " + Files.readString(log));
        }
        server =
                start(
                        "postgres",
                        "-D data -h 127.0.0.1 -c unix_socket_directories= -c fsync=off -p " + port);
        stopper = new Thread(server::destroy, "stop-postgres");
        Runtime.getRuntime().addShutdownHook(stopper);
        awaitServers().atMost(TIMEOUT).until(this::isReady);
    }

    private static Path programs() throws IOException {
        List<Path> candidates = new ArrayList<>();
        for (String entry : System.getenv("PATH").split(File.pathSeparator, -1)) {
            candidates.add(Path.of(entry));
        }
        if (Files.isDirectory(DEBIAN_VERSIONS)) {
            try (Stream<Path> versions = Files.list(DEBIAN_VERSIONS)) {
                versions.sorted().forEach(version -> candidates.add(version.resolve("bin")));
            }
        }
        return candidates.stream()
                .filter(candidate -> Files.isExecutable(candidate.resolve("initdb")))
                .findFirst()
                .orElseThrow(
                        () ->
                                new IOException(
                                        "no initdb; run distribution/checks/check-tools --nightly"));
    }

    private Process start(String program, String arguments) throws IOException {
        List<String> command = new ArrayList<>();
        if (IS_ROOT) {
            command.addAll(
                    List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"));
        }
        command.add(programs.resolve(program).toString());
        command.addAll(List.of(arguments.split(" ", -1)));
        return new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    private boolean isReady() throws IOException {
        if (!server.isAlive()) {
            throw new IOException("postgres has ended: " + Files.readString(log));
        }
        try {
            DriverManager.getConnection(url()).close();
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    /** With user and password. */
    public String url() {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=test&password=" + password;
    }

    @Override
    public void close() throws IOException {
        try { // SIGINT: SIGTERM would wait for open connections
            new ProcessBuilder("kill", "-INT", Long.toString(server.pid())).start().waitFor();
            if (!server.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                server.destroyForcibly();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Runtime.getRuntime().removeShutdownHook(stopper);
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
