package io.apogeemq.e2e;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Apache's own broker as a process with a small heap. Confined to the test's thread. */
public final class ApacheBroker implements AutoCloseable {
    private final ApacheRelease release;
    private final Path folder;
    private final String nameServers;
    private final String address;
    private final Path configFile;
    private Path proxyFile; // null: no proxy
    private OsProcess process;
    private int starts;

    /** A broker of 5.5 that is not started yet, with settings beside those that it needs to be found. */
    public ApacheBroker(Path folder, String nameServers, Map<String, String> settings) {
        this(ApacheRelease.V5_5, folder, nameServers, settings);
    }

    /** The same of any release. */
    public ApacheBroker(
            ApacheRelease release, Path folder, String nameServers, Map<String, String> settings) {
        this.release = release;
        this.folder = folder;
        this.nameServers = nameServers;
        int port = TestPorts.next();
        this.address = "127.0.0.1:" + port;
        Map<String, String> all = new TreeMap<>(settings);
        all.put("listenPort", Integer.toString(port));
        all.put("haListenPort", Integer.toString(port + 1));
        all.put("namesrvAddr", nameServers);
        all.put("brokerIP1", "127.0.0.1");
        all.put("brokerIP2", "127.0.0.1");
        all.putIfAbsent("storePathRootDir", folder.resolve("store").toString());
        all.put("storePathCommitLog", Path.of(all.get("storePathRootDir"), "commitlog").toString());
        all.putIfAbsent("mappedFileSizeCommitLog", Integer.toString(16 << 20));
        // Its thread for this spins through the first interval, and a stop waits for the next one.
        all.put("transactionMetricFlushInterval", "500");
        all.putIfAbsent("timerFlushIntervalMs", "60000"); // each flush goes through the whole wheel
        List<String> lines = new ArrayList<>();
        all.forEach((key, value) -> lines.add(key + '=' + value));
        this.configFile = config(folder, "broker.conf", lines);
    }

    static Path config(Path folder, String name, List<String> lines) {
        Path file = folder.resolve(name);
        try {
            Files.createDirectories(folder);
            return Files.write(file, lines);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write '" + file + "'", e);
        }
    }

    /** One of Apache's servers, started. */
    static OsProcess java(
            ApacheRelease release,
            Path folder,
            String name,
            String heap,
            String main,
            Path config) {
        return java(
                folder,
                name,
                heap,
                release.prepare(folder),
                " boot success. ",
                List.of(main, "-c", config.toString()));
    }

    private static OsProcess java(
            Path folder,
            String name,
            String heap,
            List<String> options,
            String readyText,
            List<String> program) {
        List<String> command =
                QuickJvm.command(
                        heap,
                        "-XX:MaxDirectMemorySize=1g",
                        "-Dtls.server.mode=disabled", // making a key doubles the start
                        "-Duser.home=" + folder.resolve("home"));
        command.addAll(options);
        command.addAll(program);
        OsProcess process =
                OsProcess.start(name, folder, Map.of("ROCKETMQ_HOME", folder.toString()), command);
        process.awaitStart(line -> line.contains(readyText), "that it has started");
        return process;
    }

    /** Has the next start run the proxy in the broker's process. */
    void addProxy(int grpcPort) {
        String json =
                """
                {"rocketMQClusterName":"DefaultCluster","grpcServerPort":%d,"remotingListenPort":%d}"""
                        .formatted(grpcPort, TestPorts.next());
        proxyFile = config(folder, "proxy.json", List.of(json));
    }

    public Path configFile() {
        return configFile;
    }

    public String address() {
        return address;
    }

    /** Starts, and waits until the name servers know it. */
    public ApacheBroker start() {
        starts++;
        String name = "apache-broker-" + starts;
        process =
                proxyFile == null
                        ? java(
                                release,
                                folder,
                                name,
                                "-Xmx320m",
                                "org.apache.rocketmq.broker.BrokerStartup",
                                configFile)
                        : java(
                                folder,
                                name,
                                "-Xmx640m",
                                List.of("-cp", Peer.proxyClassPath()),
                                "startup successfully",
                                proxyProgram());
        // It may say that it has started some seconds before it registers.
        try (AdminClient admin = AdminClient.connect(nameServers)) {
            Deadline.awaitServers(
                    () -> admin.cluster().brokerAt(address).isPresent(),
                    () -> "not registered: " + process);
            Deadline.awaitServers(() -> hasStatistics(admin), () -> "no status: " + process);
        }
        return this;
    }

    /** Its status fails until it has sampled its statistics for the first time. */
    private boolean hasStatistics(AdminClient admin) {
        try {
            admin.cluster().brokerStatus(address);
            return true;
        } catch (ClientException e) { // such as for lack of a password
            return !e.getMessage().contains("NoSuchElementException");
        }
    }

    private List<String> proxyProgram() {
        return List.of(
                "org.apache.rocketmq.proxy.ProxyStartup",
                "-pm",
                "local",
                "-n",
                nameServers,
                "-bc",
                configFile.toString(),
                "-pc",
                proxyFile.toString());
    }

    /** Edits its file for the next start. */
    public void setRole(String role, int id) {
        try {
            ConfigFile.read(configFile)
                    .with("brokerRole", role)
                    .with("brokerId", Integer.toString(id))
                    .write(configFile);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write '" + configFile + "'", e);
        }
    }

    /** Stops as an operator does. */
    public void stop() {
        process.terminate();
        process.awaitExit(Deadline.LONG);
        process.close();
    }

    /** Ends at once, without a chance to write anything. */
    public void kill() {
        process.kill();
    }

    @Override
    public void close() {
        if (process != null) {
            process.close();
        }
    }
}
