package io.apogeemq.client.idempotent;

import static io.apogeemq.common.Deadlines.awaitServers;

import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** A new MariaDB server on loopback, with the collation that Debian configures. */
final class MariaDbServer implements AutoCloseable {
    /** Tests that need the server run if this system property is true. */
    static final String ENABLED = "test.mariadb";

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Path folder;
    private final Path log;
    private final int port = TestPorts.next();
    private final String password = UUID.randomUUID().toString();
    private final Process server;
    private final Thread stopper;

    /** Returns when it accepts connections. */
    MariaDbServer(Path folder) throws IOException, InterruptedException {
        this.folder = folder;
        this.log = folder.resolve("log");
        if (start("mariadb-install-db", "--skip-test-db").waitFor() != 0) {
            throw new IOException("mariadb-install-db: " + Files.readString(log));
        }
        Path setup =
                Files.writeString(
                        folder.resolve("setup.sql"),
                        "CREATE DATABASE test COLLATE utf8mb4_general_ci;\n"
                                + "GRANT ALL ON *.* TO test@'127.0.0.1' IDENTIFIED BY '"
                                + password
                                + "';\n");
        server =
                start(
                        "mariadbd",
                        "--bind-address=127.0.0.1",
                        "--port=" + port,
                        "--socket=socket",
                        "--skip-name-resolve",
                        "--innodb-flush-log-at-trx-commit=0",
                        "--init-file=" + setup);
        stopper = new Thread(server::destroyForcibly, "stop-mariadb");
        Runtime.getRuntime().addShutdownHook(stopper);
        awaitServers().atMost(TIMEOUT).until(this::isReady);
    }

    private Process start(String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(program, "--no-defaults"));
        command.add("--datadir=" + folder.resolve("data"));
        command.add("--innodb-log-file-size=8M");
        if (System.getProperty("user.name").equals("root")) {
            command.add("--user=root");
        }
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    private boolean isReady() throws IOException {
        if (!server.isAlive()) {
            throw new IOException("mariadbd has ended: " + Files.readString(log));
        }
        try {
            DriverManager.getConnection(url()).close();
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    /** With user and password. */
    String url() {
        return "jdbc:mariadb://127.0.0.1:" + port + "/test?user=test&password=" + password;
    }

    @Override
    public void close() {
        server.destroyForcibly().onExit().join();
        Runtime.getRuntime().removeShutdownHook(stopper);
    }
}
