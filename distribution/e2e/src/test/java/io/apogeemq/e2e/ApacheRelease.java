package io.apogeemq.e2e;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A release of Apache's servers. Only the profile {@code nightly} fetches those of 4.x. */
public enum ApacheRelease {
    V5_5("peer.rocketmq5.dir"),
    V4_9("peer.servers49.dir"),
    V4_8("peer.servers48.dir");

    private static final String LOGGING =
            """
            <configuration>
              <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%d %p %m%n</pattern></encoder>
              </appender>
              <root level="WARN"><appender-ref ref="out"/></root>
            </configuration>""";

    private final String property;

    ApacheRelease(String property) {
        this.property = property;
    }

    /** A NameServer that is ready. */
    public OsProcess namesrv(Path folder, int port) {
        return ApacheBroker.java(
                this,
                folder,
                "apache-namesrv",
                "-Xmx96m",
                "org.apache.rocketmq.namesrv.NamesrvStartup",
                ApacheBroker.config(folder, "namesrv.conf", List.of("listenPort=" + port)));
    }

    /**
     * A server on another host than the test's, once it says that it has started.
     *
     * @param server {@code broker} or {@code namesrv}
     */
    public OsProcess start(
            Host host,
            Path folder,
            String server,
            List<String> javaOptions,
            List<String> settings) {
        List<String> command =
                QuickJvm.command(
                        "-Xmx320m",
                        "-XX:MaxDirectMemorySize=1g",
                        "-Duser.home=" + folder.resolve("home"));
        command.addAll(javaOptions);
        command.addAll(prepare(folder));
        command.add(
                "org.apache.rocketmq."
                        + (server.equals("broker")
                                ? "broker.BrokerStartup"
                                : "namesrv.NamesrvStartup"));
        command.addAll(
                List.of("-c", ApacheBroker.config(folder, server + ".conf", settings).toString()));
        command.addAll(0, host.launcher());
        OsProcess process =
                OsProcess.start(
                        server, folder, Map.of("ROCKETMQ_HOME", folder.toString()), command);
        process.awaitStart(line -> line.contains(" boot success. "), "that it has started");
        return process;
    }

    /** The proxy of 5.5 in cluster mode, once it says that it has started. */
    public static OsProcess proxy(
            Host host, Path folder, List<String> javaOptions, String nameServers, String json) {
        List<String> command =
                QuickJvm.command("-Xmx320m", "-Duser.home=" + folder.resolve("home"));
        command.addAll(javaOptions);
        command.addAll(
                List.of(
                        "-cp",
                        Peer.proxyClassPath(),
                        "org.apache.rocketmq.proxy.ProxyStartup",
                        "-pm",
                        "cluster",
                        "-n",
                        nameServers,
                        "-pc",
                        ApacheBroker.config(folder, "proxy.json", List.of(json)).toString()));
        command.addAll(0, host.launcher());
        OsProcess process =
                OsProcess.start(
                        "proxy", folder, Map.of("ROCKETMQ_HOME", folder.toString()), command);
        process.awaitStart(line -> line.contains("startup successfully"), "that it has started");
        return process;
    }

    /** Writes the files that a server needs in its home, and returns the options of its JVM. */
    List<String> prepare(Path home) {
        Path built = Path.of(System.getProperty(property, property));
        List<String> options = new ArrayList<>();
        if (this != V5_5) {
            assumeTrue(Files.exists(built), "Apache's servers of 4.x need -Pnightly");
            for (String server : List.of("broker", "namesrv")) {
                ApacheBroker.config(
                        home.resolve("conf"), "logback_" + server + ".xml", List.of(LOGGING));
            }
            for (String used : List.of("java.nio", "sun.nio.ch", "jdk.internal.ref")) {
                options.add("--add-opens=java.base/" + used + "=ALL-UNNAMED");
            }
        }
        options.addAll(List.of("-cp", Peer.classPathIn(built)));
        return options;
    }
}
