package io.apogeemq.e2e.languages;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.failover.ThreeNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A program of {@code peers/printed} with the lines that {@code initCluster} prints for its client. It sends one message. */
record PrintedProgram(PrintedSettings printed, Path home) {
    static void assertWorks(PrintedSettings printed, ThreeNodes nodes) throws IOException {
        Path home =
                Files.createDirectory(
                        nodes.folder().resolve(printed.client().replaceAll("\\W+", "-")));
        Files.copy(nodes.authority(), home.resolve("ca.pem"));
        List<String> command = new ArrayList<>(nodes.desk().launcher());
        command.addAll(new PrintedProgram(printed, home).command());
        command.addAll(List.of(ClientsIT.USER, ClientsIT.PASSWORD));
        Map<String, String> environment = new HashMap<>(printed.variables());
        environment.put("HOME", home.toString());

        // On a busy machine a first handshake may time out. A wrong line fails every time.
        for (int attempt = 1; ; attempt++) {
            try (OsProcess sender = OsProcess.start(printed.client(), home, environment, command)) {
                if (sender.awaitExit(Deadline.LONG.multipliedBy(2)) == 0) {
                    return;
                }
                assertTrue(attempt < 3, sender::toString);
            }
        }
    }

    private List<String> command() throws IOException {
        return switch (printed.client()) {
            case "Our client" -> java("Ours.java", Install.shared().home() + "/lib/*");
            case "Apache's Java client" -> java("Apache.java", Peer.ROCKETMQ_5.clientClassPath());
            case "gRPC SDK for Java" ->
                    java("Sdk.java", Peer.classPathIn(Path.of(Install.property("peer.sdk.dir"))));
            case "gRPC SDK for Node.js" -> List.of(Toolchains.nodeFor(home), write("sdk.mjs"));
            case "gRPC SDK for Python" -> python("sdk.py", RealClient.PYTHON_SDK);
            case "Remoting client for Go, after v2.1.2" -> go("tls.mod");
            case "Remoting client for Go, v2.1.2" -> go("go.mod");
            case "Remoting client for Python" -> python("cpp.py", RealClient.PYTHON_CPP);
            default -> throw new AssertionError("no program runs " + printed);
        };
    }

    private List<String> java(String source, String classPath) throws IOException {
        List<String> words =
                new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
        words.addAll(printed.jvmOptions());
        words.addAll(
                List.of(
                        "-XX:TieredStopAtLevel=1",
                        "-Duser.home=.",
                        "-cp",
                        classPath,
                        write(source)));
        return words;
    }

    private List<String> python(String source, RealClient client) throws IOException {
        return List.of(client.install().toString(), write(source));
    }

    private List<String> go(String modFile) throws IOException {
        write("main.go");
        Files.createFile(home.resolve("go.mod")); // only marks the module's root
        String pins = RealClient.PEERS.resolve("go").resolve(modFile).toString();
        return List.of(Toolchains.goProgram(home, "printed", pins, "").toString());
    }

    private String write(String source) throws IOException {
        var template = Files.readAllLines(RealClient.PEERS.resolve("printed/" + source + ".in"));
        return Files.write(home.resolve(source), printed.fill(template)).toString();
    }
}
