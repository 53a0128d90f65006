package io.apogeemq.e2e.failover;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.ApacheRelease;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An administrator's desk with Apache's NameServer, its brokers, and the machines for nodes. Confined to the test's thread. */
final class SwitchDesk implements AutoCloseable {
    static final String OLD_NAME_SERVER = "127.0.0.1:19876";

    final Path folder;
    final Host host;
    final Machines machines;
    final String names;
    private final Network network;
    private final ApacheRelease release;
    private final Map<String, OsProcess> old = new LinkedHashMap<>();
    private final Map<String, List<String>> settings = new LinkedHashMap<>();

    SwitchDesk(Path folder, ApacheRelease release) throws IOException {
        this.folder = folder;
        this.release = release;
        network = new Network(folder.resolve("network"));
        network.obstacle().ifPresent(why -> abort(NOT_SHOWN + "no network namespaces: " + why));
        host = network.newHost();
        names = "-Djdk.net.hosts.file=" + folder.resolve("hosts");
        machines = new Machines(folder, host, Install.shared());
        old.put(
                "namesrv",
                release.start(
                        host,
                        folder.resolve("old"),
                        "namesrv",
                        List.of(names),
                        List.of("listenPort=19876", "orderMessageEnable=true")));
    }

    /** Gives a broker its topics before its first start. RocketMQ 4 would need a command for each. */
    void writeTopics(String home, int queues, Stream<String> topics) throws IOException {
        String row =
                "\"%1$s\":{\"topicName\":\"%1$s\",\"readQueueNums\":%2$d,\"writeQueueNums\":%2$d,\"perm\":6}";
        Files.writeString(
                Files.createDirectories(folder.resolve(home + "/store/config"))
                        .resolve("topics.json"),
                topics.map(it -> row.formatted(it, queues))
                        .collect(
                                Collectors.joining(
                                        ",",
                                        "{\"dataVersion\":{\"counter\":1,\"timestamp\":1},\"topicConfigTable\":{",
                                        "}}")));
    }

    /** @param home names its folder */
    void startBroker(String home, String brokerName, int port, List<String> more) {
        List<String> all =
                new ArrayList<>(
                        List.of(
                                "brokerName=" + brokerName,
                                "listenPort=" + port,
                                "haListenPort=" + (port + 1),
                                "brokerIP1=127.0.0.1",
                                "brokerIP2=127.0.0.1",
                                "namesrvAddr=" + OLD_NAME_SERVER,
                                "storePathRootDir=" + folder.resolve(home + "/store"),
                                "mappedFileSizeCommitLog=" + (16 << 20),
                                "mappedFileSizeConsumeQueue=200000",
                                "registerNameServerPeriod=10000",
                                "waitTimeMillsInSendQueue=10000",
                                "timerFlushIntervalMs=60000"));
        all.addAll(more);
        settings.put(home, all);
        restart(home);
    }

    /** With these settings after its first ones. */
    void restart(String home, String... changed) {
        settings.get(home).addAll(List.of(changed));
        old.put(
                home,
                release.start(
                        host, folder.resolve(home), "broker", List.of(names), settings.get(home)));
    }

    void kill(String home) {
        old.remove(home).kill();
    }

    void killOldServers() {
        List.copyOf(old.keySet()).forEach(this::kill);
    }

    /** Runs a script with the nodes' context, once there is one. In it, {@code old} is mqadmin for Apache's cluster. */
    String run(String name, String script) {
        return machines.run(
                name,
                """
            export OLD_NAMESERVERS=%s
            old() { env -u APOGEE_CONTEXT mqadmin "$@" -n $OLD_NAMESERVERS $([ ! -e old-admin.conf ] || echo --credentials old-admin.conf); }
            [ ! -e cluster ] || export APOGEE_CONTEXT=$PWD/cluster/admin
            %s"""
                        .formatted(OLD_NAME_SERVER, script));
    }

    void assertPrints(String command, String pattern) {
        assertFound(pattern, run("prints", command + " 2>&1"));
    }

    void assertRefused(String command, String pattern) {
        assertFound(pattern, run("refused", "if " + command + " 2>&1; then exit 1; fi"));
    }

    static void assertFound(String pattern, String printed) {
        assertTrue(
                Pattern.compile(pattern, Pattern.DOTALL).matcher(printed).find(),
                () -> pattern + " is not in\n" + printed);
    }

    /** Kills a {@code topicSwitch} when it has printed this. */
    void interrupt(String options, String printed) {
        run(
                "interrupted",
                """
            mqadmin topicSwitch %s > killed.out 2>&1 &
            until grep -q '%s' killed.out; do kill -0 $! || { cat killed.out; exit 1; }; sleep 0.3; done
            sleep 1; kill -9 $!
            """
                        .formatted(options, printed));
    }

    OsProcess stranger(String... arguments) {
        return new Application.Site(host, "", "", Credentials.NONE, List.of(names))
                .runLightly(
                        Stranger.class,
                        folder.resolve("stranger-" + arguments[0]),
                        List.of(arguments));
    }

    /** What a stranger is answered, line by line. */
    String askAsStranger(String topic, String way) {
        try (OsProcess stranger = stranger("once", topic, way)) {
            assertEquals(0, stranger.awaitExit(Deadline.LONG), stranger::toString);
            return String.join(
                    ",",
                    stranger.out().stream()
                            .map(it -> it.substring(it.lastIndexOf(' ') + 1))
                            .toList());
        }
    }

    @Override
    public void close() {
        killOldServers();
        machines.close();
        network.close();
    }
}
