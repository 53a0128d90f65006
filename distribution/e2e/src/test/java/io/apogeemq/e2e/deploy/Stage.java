package io.apogeemq.e2e.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stands in for the container engine of a pod: runs a command of the archive with folders of
 * its own in place of {@code /var/lib} and {@code /etc}. Confined to the test's thread.
 */
final class Stage implements AutoCloseable {
    private static final Pattern SYSTEM_FOLDER = Pattern.compile("/(var/lib|etc)/apogeemq");
    private static final int PROBE_MILLIS = 5_000;

    private final Install install = Install.shared();
    private final List<OsProcess> started = new ArrayList<>();
    private final Path folder;

    Stage(Class<?> test) {
        folder = Install.folderFor(test);
    }

    Path folder() {
        return folder;
    }

    Path deployFile(String name) {
        return install.home().resolve("deploy").resolve(name);
    }

    /** The variables that the Dockerfile sets, but the PATH. */
    Map<String, String> imageEnvironment() throws IOException {
        Map<String, String> environment = new HashMap<>();
        for (String line : Files.readAllLines(deployFile("docker/Dockerfile"))) {
            if (line.startsWith("ENV ") && !line.startsWith("ENV PATH=")) {
                assign(line.substring("ENV ".length()), environment);
            }
        }
        return environment;
    }

    static void assign(String assignment, Map<String, String> environment) {
        int equals = assignment.indexOf('=');
        environment.put(assignment.substring(0, equals), assignment.substring(equals + 1));
    }

    /** The text, with the paths that stand in for those of a machine or container. */
    String on(String host, String text) {
        String root = Matcher.quoteReplacement(folder.resolve(host).toString());
        return SYSTEM_FOLDER
                .matcher(text)
                .replaceAll(root + "$0")
                .replace("/opt/apogeemq", install.home().toString());
    }

    void write(String host, String file, String content) throws IOException {
        Path path = Path.of(on(host, file));
        Files.createDirectories(path.getParent());
        Files.writeString(path, content);
    }

    /** Starts a server. A program without a path is found in the archive's {@code bin/}. */
    OsProcess start(String host, Map<String, String> environment, List<String> command) {
        Map<String, String> variables = new HashMap<>();
        environment.forEach((key, value) -> variables.put(key, on(host, value)));
        variables.put("APOGEE_CLASS_ARCHIVE", "off");
        variables.put("APOGEE_STRICT_CONFIG", "true");
        variables.merge("JAVA_OPT", "-XX:TieredStopAtLevel=1", (given, ours) -> given + " " + ours);
        List<String> words = new ArrayList<>(command.stream().map(it -> on(host, it)).toList());
        words.set(0, install.script(words.get(0)).toString());
        return launch(host, variables, words);
    }

    /** Starts a tool of the PATH. */
    OsProcess begin(String... command) {
        return launch("tool", Map.of(), List.of(command));
    }

    /** Runs a tool to its end. */
    OsProcess finish(String... command) {
        OsProcess tool = begin(command);
        tool.awaitExit(Deadline.LONG);
        return tool;
    }

    /** Runs a tool that must succeed, and returns its output. */
    String run(String... command) {
        OsProcess tool = finish(command);
        assertEquals(0, tool.awaitExit(Deadline.LONG), tool::toString);
        return String.join("\n", tool.out());
    }

    private OsProcess launch(String name, Map<String, String> environment, List<String> command) {
        OsProcess process =
                OsProcess.start(name + "-" + started.size(), folder, environment, command);
        started.add(process);
        return process;
    }

    /** Waits until a server answers a GET with 200. */
    static void awaitOk(OsProcess server, String url) {
        Deadline.awaitServers(() -> isOk(url), () -> "no 200 from " + url + ": " + server);
    }

    static boolean isOk(String url) throws IOException {
        var connection = (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(PROBE_MILLIS);
        connection.setReadTimeout(PROBE_MILLIS);
        try {
            return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException notListeningYet) {
            return false;
        } finally {
            connection.disconnect();
        }
    }

    @Override
    public void close() {
        started.forEach(OsProcess::close);
    }
}
