package io.apogeemq.e2e.languages;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.Programs;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Installs and builds what programs in other languages need. Only a changed pin needs the network again.
 *
 * <p>Threads: any. Locks on files keep out other JVMs.
 */
public final class Toolchains {
    public static final Path NODE_PEER = Path.of("peers/sdk-node").toAbsolutePath();

    private static final Duration PATIENCE = Duration.ofMinutes(7);
    private static final Path BUILT = Path.of("target/languages").toAbsolutePath();
    private static final Path CACHE =
            Path.of(
                    System.getenv()
                            .getOrDefault(
                                    "XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache"),
                    "apogeemq");

    private Toolchains() {}

    /** Builds a module, and returns its program. */
    static synchronized Path goProgram(Path module, String name, String modFile, String tags)
            throws IOException {
        String go = Programs.require("go", "golang-go").toString();
        Path program = BUILT.resolve(name);
        try (FileChannel file = lockFileOf(program)) {
            file.lock();
            runIn(
                    module,
                    go,
                    "build",
                    "-buildvcs=false",
                    "-modfile=" + modFile,
                    "-tags=" + tags,
                    "-o",
                    program.toString());
        }
        return program;
    }

    /** Builds a crate under Clippy, unoptimised. */
    static synchronized void cargo(Path crate) {
        String cargo = Programs.requireFromCondaForge("cargo", "rust").toString();
        runIn(crate, "env", "RUSTC_WORKSPACE_WRAPPER=clippy-driver", cargo, "build", "--locked");
    }

    /** Builds a project that is no module of ours. */
    static synchronized void maven(Path project, String... arguments) {
        var words =
                new ArrayList<>(List.of(Programs.require("mvn", "maven").toString(), "-B", "-ntp"));
        words.addAll(List.of(arguments));
        runIn(project, words.toArray(String[]::new));
    }

    /** Returns the interpreter of a virtual environment with these packages. */
    static synchronized Path python(Path requirements) throws IOException {
        String system = Programs.require("python3", "python3-venv").toString();
        Path home =
                CACHE.resolve("python-" + UUID.nameUUIDFromBytes(Files.readAllBytes(requirements)));
        Path python = home.resolve("bin/python");
        Path installed = home.resolve("installed");
        try (FileChannel file = lockFileOf(home)) {
            file.lock();
            if (!Files.exists(installed) || !Files.exists(python)) {
                runIn(CACHE, system, "-m", "venv", "--clear", home.toString());
                runIn(
                        CACHE,
                        python.toString(),
                        "-m",
                        "pip",
                        "install",
                        "--no-compile",
                        "-r",
                        requirements.toString());
                Files.createFile(installed);
            }
        }
        return python;
    }

    /** Installs the SDK in {@link #NODE_PEER}, and returns the program that runs it. */
    public static synchronized String node() throws IOException {
        String node = Programs.require("node", "nodejs").toString();
        Path pins = NODE_PEER.resolve("package-lock.json");
        Path installed = NODE_PEER.resolve("node_modules/installed-lock.json");
        try (FileChannel file = lockFileOf(BUILT.resolve("node"))) {
            file.lock();
            if (!Files.exists(installed) || Files.mismatch(pins, installed) >= 0) {
                runIn(
                        NODE_PEER,
                        Programs.require("npm", "npm").toString(),
                        "ci",
                        "--no-audit",
                        "--no-fund");
                Files.copy(pins, installed);
            }
        }
        return node;
    }

    /** The same for the scripts in another folder. */
    static String nodeFor(Path folder) throws IOException {
        Files.createSymbolicLink(folder.resolve("node_modules"), NODE_PEER.resolve("node_modules"));
        return node();
    }

    private static FileChannel lockFileOf(Path guarded) throws IOException {
        Files.createDirectories(guarded.getParent());
        return FileChannel.open(Path.of(guarded + ".lock"), CREATE, WRITE);
    }

    /** The output is kept in {@link #BUILT}, and not among the sources. */
    private static void runIn(Path folder, String... words) {
        var command =
                new ArrayList<>(List.of("sh", "-c", "cd \"$0\" && exec \"$@\"", folder.toString()));
        command.addAll(List.of(words));
        try (OsProcess process = OsProcess.start("install", BUILT, Map.of(), command)) {
            assertEquals(0, process.awaitExit(PATIENCE), process::toString);
        }
    }
}
