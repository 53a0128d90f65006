package io.apogeemq.e2e.growth;

import static io.apogeemq.e2e.PeerProcess.number;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.ServerProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * While Apache's clients send and consume, a topic gets more queues in order, moves through kills of
 * mqadmin and both brokers, grows to three brokers and shrinks to two.
 */
@Nightly
class GrowthIT {
    private final Install install = Install.shared();
    private final Map<String, ServerProcess> brokers = new TreeMap<>();
    private Path folder;
    private ServerProcess namesrv;
    private OsProcess traffic;

    @AfterEach
    void stop() {
        if (traffic != null) {
            traffic.close();
        }
        brokers.values().forEach(ServerProcess::close);
        namesrv.close();
    }

    @ParameterizedTest
    @EnumSource(
            value = Peer.class,
            names = {"ROCKETMQ_5", "ROCKETMQ_4"})
    void losesNothingAndKeepsOrderWhereItSaysSo(Peer peer) {
        folder = Install.folderFor(GrowthIT.class).resolve(peer.name());
        namesrv = ServerProcess.namesrv(install, folder.resolve("namesrv"));
        startBroker("a");
        admin(line -> {}, "updateTopic -t Orders -r 2 -w 2 -b " + brokers.get("a").address());
        startTraffic(peer);
        tell("check");

        expandInOrder();
        startBroker("b");
        move();
        startBroker("c");
        growAndShrink();
    }

    /** The orderly group lags, so the keys that move would overtake if their queues were readable. */
    private void expandInOrder() {
        tell("hold");
        admin(
                line -> {
                    if (line.startsWith("Step 2")) {
                        tell("queues 4");
                    } else if (line.contains("has not consumed")) {
                        tell("release");
                    }
                },
                "topicExpand -t Orders -q 4 --keepOrder --routeWait 2");

        String counters = tell("check");
        assertEquals(0, number(counters, "overtaking="), counters);
        assertEquals(0, number(counters, "refused="), counters);
    }

    private void move() {
        String move = "topicMove -t Orders --to b --routeWait 2 --finish";
        killAt("Step 3", move + " --rate 50", "b");
        killAt("Step 5", move, "a");
        admin(line -> {}, move);

        String counters = tell("check");
        assertEquals(0, number(counters, "overtaking="), counters);
        String status = admin(line -> {}, "topicStatus -t Orders");
        long stored =
                status.lines()
                        .filter(line -> line.startsWith("b "))
                        .mapToLong(line -> Long.parseLong(line.split("\\s+", -1)[3]))
                        .sum();
        assertTrue(stored >= number(counters, "acknowledged="), status);
        assertTrue(number(counters, "repeated=") < number(counters, "a="), counters);
    }

    private void growAndShrink() {
        long refused = number(tell("check"), "refused=");

        admin(line -> {}, "topicExpand -t Orders -c DefaultCluster --routeWait 2");
        tell("queues 12");
        assertTrue(number(tell("check"), "c=") > 0);
        String drained =
                admin(
                        line -> {
                            if (line.startsWith("Step 3")) {
                                tell("queues 8");
                            }
                        },
                        "brokerDrain -b b --routeWait 2");
        brokers.get("b").kill();

        assertTrue(drained.contains("safe to stop"), drained);
        String counters = tell("check");
        assertEquals(refused, number(counters, "refused="), counters);
    }

    /** Kills mqadmin and a broker when a step begins, and starts the broker again. */
    private void killAt(String step, String command, String broker) {
        List<String> words = new ArrayList<>(List.of(install.script("mqadmin").toString()));
        words.addAll(List.of(command.split(" ", -1)));
        try (OsProcess mqadmin =
                OsProcess.start(
                        "mqadmin", folder, Map.of("NAMESRV_ADDR", namesrv.address()), words)) {
            mqadmin.awaitLine(line -> line.startsWith(step), step);
            mqadmin.kill();
        }
        brokers.get(broker).kill();
        brokers.get(broker).start();
        awaitRegistered(broker);
    }

    private void startBroker(String name) {
        Map<String, String> settings =
                Map.of("brokerIP2", "127.0.0.1", "messageDelayLevel", "1s 1s 1s 1s");
        brokers.put(
                name,
                ServerProcess.broker(install, folder.resolve(name), namesrv.address(), settings));
        awaitRegistered(name);
    }

    private void awaitRegistered(String broker) {
        Deadline.await(
                () -> run(line -> {}, "clusterList").out().contains(brokers.get(broker).address()),
                () -> "not registered: " + broker);
    }

    private void startTraffic(Peer peer) {
        traffic =
                OsProcess.start(
                        "traffic",
                        folder,
                        Map.of(),
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx160m",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-Duser.home=" + folder.resolve("home"),
                                "-cp",
                                peer.clientClassPath(),
                                "io.apogeemq.witness.GrowthTraffic",
                                namesrv.address(),
                                "Orders"));
    }

    /** Gives the clients an order, and returns their counters. */
    private String tell(String order) {
        int before = traffic.out().size();
        traffic.writeLine(order);
        String answer = traffic.awaitLine(before, line -> line.startsWith("@"), order);
        System.out.println(order + ": " + answer);
        assertTrue(answer.startsWith("@done"), answer);
        return answer;
    }

    private String admin(Consumer<String> operator, String command) {
        CommandLineRun run = run(operator.andThen(System.out::println), command);
        assertEquals(0, run.exitCode(), run::toString);
        return run.out();
    }

    private CommandLineRun run(Consumer<String> operator, String command) {
        return CommandLineRun.watched(
                Map.of("NAMESRV_ADDR", namesrv.address()), operator, command.split(" ", -1));
    }
}
