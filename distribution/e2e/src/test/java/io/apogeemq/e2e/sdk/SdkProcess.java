package io.apogeemq.e2e.sdk;

import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.QuickJvm;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The witness program with one release of the Java SDK, in a JVM of its own. Its scenarios run side by
 * side, and each checks for itself what it sees. Confined to the test's thread.
 */
public final class SdkProcess implements AutoCloseable {
    /** The names of the peers' modules. */
    public static final String NEWEST = "sdk";

    static final String OLD = "sdk-old";

    /** The newest first. */
    static final List<String> OF_THIS_BUILD =
            Nightly.IS_ON ? List.of(NEWEST, OLD) : List.of(NEWEST);

    private final String release;
    private final OsProcess process;
    private int plays;

    /** A JVM that starts quickly. */
    SdkProcess(String release, Path folder) {
        this(
                release,
                folder,
                Stream.concat(Stream.of("-Xmx256m"), QuickJvm.OPTIONS.stream()).toList());
    }

    SdkProcess(String release, Path folder, List<String> javaOptions) {
        this(Host.LOCAL, release, folder, javaOptions);
    }

    public SdkProcess(Host host, String release, Path folder, List<String> javaOptions) {
        Path home = folder.resolve(release).toAbsolutePath();
        List<String> command = new ArrayList<>(host.launcher());
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(javaOptions);
        command.addAll(List.of("-Duser.home=" + home, "-Djava.io.tmpdir=" + home));
        command.addAll(List.of("-cp", classPath(release), "io.apogeemq.sdk.Witness"));
        this.release = release;
        this.process = OsProcess.start("witness", home, Map.of(), command);
    }

    private static String classPath(String release) {
        Path built = Path.of(Install.property("peer." + release + ".dir"));
        try {
            return built.resolve("classes")
                    + File.pathSeparator
                    + Files.readString(built.resolve("classpath.txt")).strip();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read '" + built + "'; build the peers first", e);
        }
    }

    String release() {
        return release;
    }

    /** Begins a scenario with settings of the form {@code key=value}. */
    public Play begin(String scenario, String... settings) {
        String id = scenario + "-" + ++plays;
        process.writeLine(id + " " + scenario + " " + String.join(" ", settings));
        return new Play(id);
    }

    @Override
    public void close() {
        process.close();
    }

    /** One run of a scenario. */
    public final class Play {
        private final String id;

        private Play(String id) {
            this.id = id;
        }

        public void awaitNote(String note) {
            await("@note " + id + " " + note);
        }

        public List<String> notes() {
            String start = "@note " + id + " ";
            return process.out().stream()
                    .filter(it -> it.startsWith(start))
                    .map(it -> it.substring(start.length()))
                    .toList();
        }

        public void stop() {
            process.writeLine(id + " stop");
        }

        /** Waits for the end and returns what was seen; fails with the witness's words. */
        public String end() {
            return await("@pass " + id + " ");
        }

        private String await(String start) {
            String failure = "@fail " + id + " ";
            String line =
                    process.awaitLine(
                            said -> said.startsWith(start) || said.startsWith(failure), start);
            if (line.startsWith(failure)) {
                throw new AssertionError(release + ": " + line);
            }
            return line.substring(start.length());
        }

        @Override
        public String toString() {
            return id + " of " + process;
        }
    }
}
