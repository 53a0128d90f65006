package io.apogeemq.e2e;

import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One of our servers as a real process, started by its script; it can be stopped or killed and started
 * again on the same port and the same store. Confined to the test's thread.
 */
public final class ServerProcess implements AutoCloseable {
    /** The hosts of a test's network are link-local, so a server without access control must be told of them. */
    public static final String ALL_HOSTS = "127.0.0.0/8,::1,169.254.0.0/16,fc00::/7";

    private final Host host;
    private final String script;
    private final Path folder;
    private final int port;
    private final String address;
    private final Path configFile;
    private final String javaOptions;
    private final boolean hasGateway;
    private Install install;
    private OsProcess process;
    private int starts;

    private ServerProcess(
            Host host,
            Install install,
            String script,
            Path folder,
            int port,
            Map<String, String> settings,
            String javaOptions) {
        this.host = host;
        this.install = install;
        this.script = script;
        this.folder = folder;
        this.port = port;
        this.address = settings.getOrDefault("brokerIP1", host.ip()) + ":" + port;
        this.javaOptions = javaOptions;
        this.hasGateway = script.equals("mqbroker") && settings.containsKey("grpcServerPort");
        this.configFile = folder.resolve(script + ".conf");
        Map<String, String> all = new TreeMap<>(settings);
        all.putIfAbsent("metricsPromExporterPort", "0"); // the default port belongs to no test
        write(configFile, all);
    }

    /** A NameServer that is ready. */
    public static ServerProcess namesrv(Install install, Path folder) {
        return namesrv(install, folder, Map.of(), "");
    }

    /** The same with options for its JVM. */
    public static ServerProcess namesrv(Install install, Path folder, String javaOptions) {
        return namesrv(install, folder, Map.of(), javaOptions);
    }

    /** The same with settings. */
    public static ServerProcess namesrv(
            Install install, Path folder, Map<String, String> settings) {
        return namesrv(install, folder, settings, "");
    }

    /** The same with both. */
    public static ServerProcess namesrv(
            Install install, Path folder, Map<String, String> settings, String javaOptions) {
        int port = TestPorts.next();
        Map<String, String> all = new TreeMap<>(settings);
        all.put("listenPort", Integer.toString(port));
        return new ServerProcess(Host.LOCAL, install, "mqnamesrv", folder, port, all, javaOptions)
                .start();
    }

    /** An mqproxy that is ready; its port is that of gRPC. */
    public static ServerProcess proxy(
            Install install, Path folder, String nameServers, String javaOptions) {
        int port = TestPorts.next();
        Map<String, String> all =
                Map.of(
                        "namesrvAddr",
                        nameServers,
                        "grpcServerPort",
                        "" + port,
                        "remotingListenPort",
                        "" + TestPorts.next());
        var proxy =
                new ServerProcess(Host.LOCAL, install, "mqproxy", folder, port, all, javaOptions);
        try {
            Files.writeString(
                    proxy.configFile,
                    all.entrySet().stream()
                            .map(it -> '"' + it.getKey() + "\":\"" + it.getValue() + '"')
                            .collect(
                                    Collectors.joining(
                                            ",", "{\"metricsPromExporterPort\":0,", "}")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return proxy.start();
    }

    /** A single controller that is ready. */
    public static ServerProcess controller(
            Host host, Install install, Path folder, String javaOptions) {
        int port = TestPorts.next();
        return controller(
                host, install, folder, "n0", port, "n0-" + host.ip() + ":" + port, javaOptions);
    }

    /** The same on this host, with settings. */
    public static ServerProcess controller(
            Install install, Path folder, Map<String, String> settings) {
        int port = TestPorts.next();
        Map<String, String> all = new TreeMap<>(settings);
        all.put("controllerDLegerPeers", "n0-" + Host.LOCAL.ip() + ":" + port);
        all.put("controllerStorePath", folder.resolve("store").toString());
        return new ServerProcess(Host.LOCAL, install, "mqcontroller", folder, port, all, "")
                .start();
    }

    /** One of several controllers, which {@code peers} lists with this id and port. */
    public static ServerProcess controller(
            Host host,
            Install install,
            Path folder,
            String id,
            int port,
            String peers,
            String javaOptions) {
        return controller(
                host,
                install,
                folder,
                port,
                Map.of("controllerDLegerSelfId", id, "controllerDLegerPeers", peers),
                javaOptions);
    }

    /** The same with all its settings. */
    public static ServerProcess controller(
            Host host,
            Install install,
            Path folder,
            int port,
            Map<String, String> settings,
            String javaOptions) {
        Map<String, String> all = new TreeMap<>(settings);
        all.put("controllerStorePath", folder.resolve("store").toString());
        return new ServerProcess(host, install, "mqcontroller", folder, port, all, javaOptions)
                .start();
    }

    /** A broker that is ready, with settings beside those that a test needs. */
    public static ServerProcess broker(
            Install install, Path folder, String nameServers, Map<String, String> settings) {
        return broker(install, folder, nameServers, settings, "");
    }

    /** The same with options for its JVM, e.g. another heap. */
    public static ServerProcess broker(
            Install install,
            Path folder,
            String nameServers,
            Map<String, String> settings,
            String javaOptions) {
        return broker(Host.LOCAL, install, folder, nameServers, settings, javaOptions);
    }

    /** The same on another host. */
    public static ServerProcess broker(
            Host host,
            Install install,
            Path folder,
            String nameServers,
            Map<String, String> settings,
            String javaOptions) {
        int port = TestPorts.next();
        Map<String, String> all = new TreeMap<>(settings);
        all.put("brokerName", folder.getFileName().toString());
        all.putIfAbsent("brokerIP1", host.name());
        all.putIfAbsent("brokerIP2", host.ip());
        all.put("listenPort", Integer.toString(port));
        all.put("namesrvAddr", nameServers);
        all.put("storePathRootDir", folder.resolve("store").toString());
        all.putIfAbsent("mappedFileSizeCommitLog", Integer.toString(16 << 20));
        return new ServerProcess(host, install, "mqbroker", folder, port, all, javaOptions).start();
    }

    private static void write(Path file, Map<String, String> settings) {
        StringBuilder text = new StringBuilder();
        settings.forEach((key, value) -> text.append(key).append('=').append(value).append('\n'));
        try {
            Files.createDirectories(file.getParent());
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write '" + file + "'", e);
        }
    }

    /** Starts, or starts again, and waits for the line that says so. */
    public ServerProcess start() {
        if (process != null) {
            process.close();
        }
        starts++;
        Map<String, String> environment = new HashMap<>();
        environment.put("JAVA_OPT_EXT", javaOptions + " -Dapogeemq.logDir=.");
        if (!host.equals(Host.LOCAL)) {
            environment.put("APOGEE_ADMIN_ADDRESSES", ALL_HOSTS);
        }
        process =
                OsProcess.start(
                        script + "-" + starts,
                        folder,
                        environment,
                        host.command(
                                "sh",
                                install.script(script).toString(),
                                "-c",
                                configFile.toString()));
        process.awaitStart(
                line -> line.contains(" boot success. ") || line.endsWith(" startup successfully"),
                "that it has started");
        if (hasGateway) {
            process.awaitStart(line -> line.startsWith("gRPC endpoint"), "that it serves gRPC");
        }
        return this;
    }

    /** Stops as an operator does. */
    public void stop() {
        process.terminate();
        int exitCode = process.awaitExit(Deadline.LONG);
        if (exitCode != 0) {
            throw new AssertionError("exit code " + exitCode + " after SIGTERM: " + process);
        }
    }

    /** Stops, and starts from another install. */
    public void upgradeTo(Install next) {
        stop();
        install = next;
        start();
    }

    /** Ends at once, without a chance to write anything. */
    public void kill() {
        process.kill();
    }

    /** Suspends the process: its connections stay open, and nobody is answered. */
    public void freeze() {
        process.signal("STOP");
    }

    /** Lets a frozen process go on. */
    public void thaw() {
        process.signal("CONT");
    }

    public int port() {
        return port;
    }

    public String address() {
        return address;
    }

    public Host host() {
        return host;
    }

    public OsProcess process() {
        return process;
    }

    public Path folder() {
        return folder;
    }

    /** Lines of this level in the server's log, of all starts. */
    public List<String> logged(String level) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .flatMap(ServerProcess::lines)
                    .filter(line -> line.matches("^[-0-9]+ [:.0-9]+ " + level + " .*"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the logs in '" + folder + "'", e);
        }
    }

    private static Stream<String> lines(Path file) {
        try {
            return Files.readAllLines(file).stream();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read '" + file + "'", e);
        }
    }

    /** Memory of the process that is in RAM now. */
    public long residentBytes() {
        try {
            for (String line : Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"))) {
                if (line.startsWith("VmRSS:")) {
                    return Long.parseLong(line.replaceAll("[^0-9]", "")) << 10;
                }
            }
            throw new IllegalStateException("no VmRSS of process " + process.pid());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the memory of " + process, e);
        }
    }

    @Override
    public void close() {
        process.close();
    }
}
