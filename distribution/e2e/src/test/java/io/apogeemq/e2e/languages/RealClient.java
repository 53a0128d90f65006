package io.apogeemq.e2e.languages;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.OsProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Apache's clients for Go and Python, from their registries. A scenario is a file in {@code peers/go},
 * {@code peers/python/sdk} or {@code peers/python/cpp}. Every client has these two:
 *
 * <pre>
 * scenario  settings                                            events
 * produce   topic, count (endless), prefix (k), pauseMillis (0) sent, failed
 * consume   topic, group, retries (0) that it asks for each key retry, consumed
 * </pre>
 *
 * All take {@code nameServers} or, for the SDK, {@code endpoints}; and {@code accessKey}, {@code secretKey}
 * and {@code tls=true}. A message's key is its body. Only the C++ consumer heeds {@code threads}.
 *
 * <p>Threads: any.
 */
public enum RealClient {
    /** The release v2.1.2, which has no TLS. */
    GO,
    /** A later commit, which has {@code WithTls}. */
    GO_TLS,
    /** The gRPC SDK. */
    PYTHON_SDK,
    /** The package {@code rocketmq}, which has the C++ client inside, and no TLS. */
    PYTHON_CPP;

    static final Path PEERS = Path.of("peers").toAbsolutePath();

    private static final Map<RealClient, Path> INSTALLED = new ConcurrentHashMap<>();

    /** Returns the program or the interpreter. The first call may take minutes, or skip the test. */
    public Path install() {
        return INSTALLED.computeIfAbsent(this, RealClient::build);
    }

    private Path build() {
        assumeTrue(
                this != PYTHON_CPP || System.getProperty("os.arch").matches("amd64|x86_64"),
                "the package rocketmq exists only for x86-64");
        try {
            return switch (this) {
                case GO -> Toolchains.goProgram(PEERS.resolve("go"), "go", "go.mod", "");
                case GO_TLS ->
                        Toolchains.goProgram(PEERS.resolve("go"), "go-tls", "tls.mod", "tls");
                case PYTHON_SDK -> Toolchains.python(PEERS.resolve("python/sdk/requirements.txt"));
                case PYTHON_CPP -> Toolchains.python(PEERS.resolve("python/cpp/requirements.txt"));
            };
        } catch (IOException e) {
            throw new UncheckedIOException("cannot install " + this, e);
        }
    }

    /**
     * Starts a scenario, and waits for its event {@code started}.
     *
     * @param folder takes the diary and the client's own log
     * @param settings words such as {@code "topic=orders count=3"}
     */
    public ClientProcess start(Path folder, String scenario, String settings) {
        return launch(folder, scenario, settings, Map.of()).awaitStart();
    }

    /** The same with variables of the environment, and without waiting. */
    public ClientProcess launch(
            Path folder, String scenario, String settings, Map<String, String> variables) {
        return launch(Host.LOCAL, folder, scenario, settings, variables);
    }

    ClientProcess launch(
            Host host,
            Path folder,
            String scenario,
            String settings,
            Map<String, String> variables) {
        List<String> command = new ArrayList<>(host.command(install().toString()));
        command.addAll(
                switch (this) {
                    case GO, GO_TLS -> List.of(scenario);
                    case PYTHON_SDK -> List.of("-m", "sdk." + scenario);
                    case PYTHON_CPP -> List.of("-m", "cpp." + scenario);
                });
        command.addAll(List.of(settings.strip().split(" +")));
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("HOME", folder.toAbsolutePath().toString());
        environment.put("PYTHONPATH", PEERS.resolve("python").toString());
        return new ClientProcess(
                OsProcess.start(this + "-" + scenario, folder, environment, command));
    }
}
