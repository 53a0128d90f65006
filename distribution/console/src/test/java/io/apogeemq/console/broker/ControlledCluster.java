package io.apogeemq.console.broker;

import io.apogeemq.console.Console;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.console.ConsoleConfig;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.namesrv.controller.ControllerServer;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Three controllers and an elected pair of brokers. Its console has three NameServers: that of the
 * brokers, one that they don't know, and one that does not run.
 */
public final class ControlledCluster implements AutoCloseable {
    // A busy machine must not change what the pages show.
    private static final String NO_ELECTION = "controllerHeartBeatTimeoutMills=60000";
    private static final String NO_DROPPED_SLAVE = "haMaxTimeSlaveNotCatchup=1m";

    private final EventLoops loops = new EventLoops("test-io", 1, EventLoops.Transport.AUTO);
    private final Map<String, ControllerServer> controllers = new HashMap<>();
    private final NamesrvServer unknown;
    private final ConsoleCluster cluster;
    private final Console console;
    private final String unnamedController;

    public ControlledCluster(Path home) {
        List<String> addresses =
                Stream.generate(() -> "127.0.0.1:" + TestPorts.next()).limit(3).toList();
        String peers = "n0-%s;n1-%s;n2-%s".formatted(addresses.toArray());
        for (int i = 0; i < addresses.size(); i++) {
            var settings =
                    Map.of(
                            "bindAddress",
                            "127.0.0.1",
                            "controllerDLegerPeers",
                            peers,
                            "controllerDLegerSelfId",
                            "n" + i);
            var controller =
                    NamesrvServer.controllerAlone(
                            NamesrvConfig.of(home.resolve("n" + i), settings), loops);
            controllers.put(addresses.get(i), controller);
            controller.start();
        }
        unknown =
                new NamesrvServer(
                        NamesrvConfig.of(
                                home.resolve("unknown"),
                                Map.of("bindAddress", "127.0.0.1", "listenPort", "0")),
                        loops);
        unknown.start();
        unnamedController = addresses.get(2);
        String named =
                "controllerAddr="
                        + addresses.get(0)
                        + ";"
                        + addresses.get(1); // the third is found through these
        cluster =
                new ConsoleCluster(
                        home,
                        "enableControllerMode=true",
                        NO_ELECTION,
                        NO_DROPPED_SLAVE,
                        named,
                        "listenPort=" + TestPorts.next());
        cluster.startBroker(
                "second",
                "brokerName=broker-a",
                "enableControllerMode=true",
                NO_ELECTION,
                NO_DROPPED_SLAVE,
                named,
                "listenPort=" + TestPorts.next());
        String nameServers =
                cluster.nameServers()
                        + ";127.0.0.1:"
                        + unknown.port()
                        + ";127.0.0.1:"
                        + TestPorts.next();
        console = Console.start(ConsoleConfig.onLoopback(0), nameServers);
    }

    /** The brokers, with a console that knows only their NameServer. */
    public ConsoleCluster cluster() {
        return cluster;
    }

    public Console console() {
        return console;
    }

    /** Starts broker-b, which names only the controller that the others don't. */
    void startBrokerOfThirdController() {
        cluster.startBroker(
                "third",
                "brokerName=broker-b",
                "enableControllerMode=true",
                NO_ELECTION,
                NO_DROPPED_SLAVE,
                "controllerAddr=" + unnamedController,
                "listenPort=" + TestPorts.next());
    }

    void stopController(String address) {
        controllers.remove(address).close();
    }

    void stopBrokers() {
        cluster.stopBroker("second");
        cluster.stopBroker("broker-a");
    }

    @Override
    public void close() {
        console.close();
        cluster.close();
        unknown.close();
        controllers.values().forEach(ControllerServer::close);
        loops.close();
    }
}
