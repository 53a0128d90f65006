package io.apogeemq.compare.servers;

import io.apogeemq.common.io.FileTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The folder, ports and processes of one side. Closing it ends the processes. */
public final class Site implements AutoCloseable {
    /** How many sites have addresses of their own. */
    public static final int NUMBERS = 10;

    private static final Duration PATIENCE = Duration.ofMinutes(5);

    /** Below the ports that Linux gives to outgoing connections. */
    private static final int FIRST_PORT = 21_000;

    private final Build build;
    private final int number;
    private final Path folder;
    private final Path logs;
    private final Map<String, Process> processes = new ConcurrentHashMap<>();
    private final Thread onInterrupt = new Thread(this::clear, "clear-site");
    private volatile Cgroups cgroups; // null: its processes have the whole machine

    /** @param number below {@link #NUMBERS}; it keeps the addresses of the sides apart */
    public Site(Build build, int number, Path parent, Path logs) throws IOException {
        this.build = build;
        this.number = number;
        this.logs = Files.createDirectories(logs);
        this.folder = Files.createTempDirectory(parent, "apogeemq-compare");
        Runtime.getRuntime().addShutdownHook(onInterrupt);
    }

    public Build build() {
        return build;
    }

    /** Each server and tool that starts from now on gets a group of its own. */
    public void confineTo(Cgroups limits) {
        cgroups = limits;
    }

    /** Takes from the page cache what these confined servers have brought there. */
    public void evict(List<Long> pids) throws IOException {
        for (String name : processes.keySet()) {
            if (pids.contains(processes.get(name).pid())) {
                evict(name);
            }
        }
    }

    /** The same for a tool that has ended. */
    public void evict(String name) throws IOException {
        cgroups.evict(group(name));
    }

    private String group(String name) {
        return folder.getFileName() + "-" + name;
    }

    Path path(String name) {
        return folder.resolve(name);
    }

    /** Each is followed by nine free ones. */
    enum Port {
        NAME_SERVER,
        CONTROLLER,
        BROKER,
        GRPC
    }

    int port(Port kind, int node) {
        return FIRST_PORT + 1000 * number + 100 * node + 10 * kind.ordinal();
    }

    String address(Port kind, int node) {
        return "127.0.0.1:" + port(kind, node);
    }

    /** For servers whose ports are fixed. */
    List<String> threeHosts() {
        return IntStream.rangeClosed(1, 3)
                .mapToObj(node -> "127.0.0." + (3 * number + node))
                .toList();
    }

    static String join(int nodes, String separator, IntFunction<String> each) {
        return IntStream.range(0, nodes).mapToObj(each).collect(Collectors.joining(separator));
    }

    /** Returns the path of the new file. */
    String write(String name, String text) throws IOException {
        return Files.writeString(path(name), text).toString();
    }

    /** The command of a JVM. Its compiler threads never end, so that their time can be told apart. */
    public List<String> java(String name, List<String> classPath, String options, String... program)
            throws IOException {
        Path home = Files.createDirectories(path(name));
        Files.deleteIfExists(home.resolve("logs")); // Apache logs there
        Files.createSymbolicLink(home.resolve("logs"), Files.createDirectories(logs.resolve(name)));
        List<String> command =
                new ArrayList<>(List.of(jdkTool("java"), "-XX:-UseDynamicNumberOfCompilerThreads"));
        for (String property : List.of("user.home", "java.io.tmpdir", "rocketmq.home.dir")) {
            command.add("-D" + property + "=" + home);
        }
        Collections.addAll(command, options.strip().split("\\s+"));
        Collections.addAll(command, "-cp", String.join(":", classPath));
        Collections.addAll(command, program);
        return command;
    }

    public static String jdkTool(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    /** Starts a server, and returns its process id. */
    long start(String name, List<String> command) throws IOException {
        return start(
                        name,
                        new ProcessBuilder(
                                        cgroups == null
                                                ? command
                                                : cgroups.confine(group(name), command))
                                .redirectErrorStream(true)
                                .redirectOutput(log(name).toFile()))
                .pid();
    }

    /** Starts a process whose input and output the caller uses. */
    public Process startPiped(String name, List<String> command) throws IOException {
        return start(name, new ProcessBuilder(command).redirectError(log(name).toFile()));
    }

    private Process start(String name, ProcessBuilder builder) throws IOException {
        // The user's variables may name a real cluster, or its folders.
        builder.environment()
                .keySet()
                .removeIf(key -> key.matches("APOGEE_.*|ROCKETMQ_.*|NAMESRV_ADDR"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("JAVA_OPT", "-Dapogeemq.logDir=" + logs.resolve(name));
        Process process = builder.directory(folder.toFile()).start();
        processes.put(name, process);
        return process;
    }

    /** Runs a tool to its end, and returns what it has printed. */
    public String run(String name, List<String> command) throws Exception {
        start(name, command);
        int code = processes.get(name).waitFor();
        processes.remove(name);
        if (code != 0) {
            throw new IOException(name + " ended with code " + code + "; see " + log(name));
        }
        return Files.readString(log(name)).strip();
    }

    void awaitOutput(String name, String text) throws Exception {
        await(
                name + " prints '" + text + "'",
                Duration.ofMillis(10),
                () -> Files.readString(log(name)).contains(text));
    }

    /** Asks until the answer is true. Servers that are starting may also fail to answer. */
    void await(String what, Callable<Boolean> condition) throws Exception {
        await(what, Duration.ofMillis(300), condition);
    }

    private void await(String what, Duration pause, Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + PATIENCE.toNanos();
        Exception last = null;
        while (System.nanoTime() - end < 0) {
            requireAlive();
            try {
                if (condition.call()) {
                    return;
                }
            } catch (Exception e) {
                last = e;
            }
            Thread.sleep(pause.toMillis());
        }
        throw new IOException("gave up waiting until " + what + "; see " + logs, last);
    }

    public void requireAlive() throws IOException {
        for (String name : processes.keySet()) {
            if (!processes.get(name).isAlive()) {
                throw new IOException(name + " has ended; see " + log(name));
            }
        }
    }

    private Path log(String name) {
        return logs.resolve(name + ".log");
    }

    /** Kills a process and deletes its folder. A clean stop would only flush what is deleted next. */
    void discard(String name) {
        processes.remove(name).destroyForcibly().onExit().join();
        delete(path(name));
    }

    private void clear() {
        processes.values().forEach(Process::destroyForcibly);
        processes.values().forEach(process -> process.onExit().join());
        delete(folder);
        if (cgroups != null) {
            cgroups.remove();
        }
    }

    private static void delete(Path tree) {
        try {
            FileTrees.delete(tree);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(onInterrupt);
        clear();
    }
}
