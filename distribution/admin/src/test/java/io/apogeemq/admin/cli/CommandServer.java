package io.apogeemq.admin.cli;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.server.StandaloneServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A NameServer and a Broker in this process, for commands. */
final class CommandServer {
    private CommandServer() {}

    /** Named broker-a, on free ports, with everything below {@code home}. */
    static StandaloneServer start(Path home, String... settings) {
        StandaloneServer server =
                StandaloneServer.start(
                        home,
                        0,
                        BrokerConfigKeys.SCHEMA
                                .resolver()
                                .words(
                                        List.of(
                                                "bindAddress=127.0.0.1",
                                                "brokerIP1=127.0.0.1",
                                                "listenPort=0",
                                                "brokerName=broker-a",
                                                "mappedFileSizeCommitLog=16777216"))
                                .words(List.of(settings))
                                .resolve(),
                        Optional.empty());
        // It starts whether it could register or not.
        Deadline.awaitServers(
                () -> CommandLineRun.at(server, "clusterList").out().contains("broker-a"),
                () -> "the NameServer does not know the broker");
        return server;
    }

    /** Another broker of the same cluster, named broker-b. */
    static StandaloneServer startSecond(StandaloneServer first, Path home, Optional<Path> config) {
        return startBeside(first, "broker-b", home, config);
    }

    static StandaloneServer startBeside(
            StandaloneServer first, String name, Path home, Optional<Path> config) {
        return StandaloneServer.start(
                home,
                0,
                BrokerConfigKeys.SCHEMA
                        .resolver()
                        .words(
                                List.of(
                                        "bindAddress=127.0.0.1",
                                        "brokerIP1=127.0.0.1",
                                        "listenPort=0",
                                        "brokerName=" + name,
                                        "namesrvAddr=" + first.nameServerAddress(),
                                        "mappedFileSizeCommitLog=16777216"))
                        .resolve(),
                config);
    }

    static void createTopic(StandaloneServer server, String topic, int queues) {
        String count = Integer.toString(queues);
        CommandLineRun.assertDone(
                CommandLineRun.at(
                        server,
                        "updateTopic",
                        "-c",
                        "DefaultCluster",
                        "-t",
                        topic,
                        "-r",
                        count,
                        "-w",
                        count));
    }
}
