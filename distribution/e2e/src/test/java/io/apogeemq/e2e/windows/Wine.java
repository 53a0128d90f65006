package io.apogeemq.e2e.windows;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.Programs;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A Windows of its own in a folder, with a JDK for Windows. Confined to the test's thread. */
final class Wine {
    private final Path wine = Programs.require("wine", "wine");
    private final Path java = Programs.requireFromCondaForge("java.exe", "openjdk for win-64");
    private final Path folder;
    private final Map<String, String> environment;
    private int started;

    /** @param scripts a folder for the PATH */
    Wine(Path folder, Path scripts) {
        this.folder = folder;
        this.environment =
                Map.of(
                        "WINEPREFIX",
                        folder.resolve("wine").toString(),
                        "WINEPATH",
                        path(scripts),
                        "WINEDEBUG",
                        "-all",
                        "WINEDLLOVERRIDES",
                        "mscoree,mshtml,winemenubuilder.exe=", // no downloads, no menus
                        "JAVA_HOME",
                        path(java.getParent().getParent()));
    }

    static String path(Path file) {
        return "Z:" + file.toAbsolutePath().toString().replace('/', '\\');
    }

    OsProcess java(String... arguments) {
        return start(List.of(wine.toString(), java.toString()), arguments);
    }

    OsProcess script(String name, String... arguments) {
        return start(List.of(wine.toString(), "cmd", "/c", name + ".cmd"), arguments);
    }

    /** Kills every process of this Windows, and of no other. */
    void killAll() {
        for (String option : List.of("-k", "-w")) {
            try (OsProcess server = start(List.of("wineserver"), option)) {
                server.awaitExit(Deadline.LONG);
            }
        }
    }

    private OsProcess start(List<String> program, String... arguments) {
        List<String> command = Stream.concat(program.stream(), Stream.of(arguments)).toList();
        return OsProcess.start("process-" + ++started, folder, environment, command);
    }
}
