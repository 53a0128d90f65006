package io.apogeemq.admin.cli;

import static io.apogeemq.admin.cli.CommandLineRun.assertDone;
import static io.apogeemq.admin.cli.CommandLineRun.json;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.Live;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.server.StandaloneServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The loads of {@code bench} that use many topics, or much memory. */
@Live
class BenchTopicsTest {
    @TempDir static Path home;
    private static StandaloneServer server;

    @BeforeAll
    static void startServer() {
        server = CommandServer.start(home);
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    private static CommandLineRun run(String line) {
        return CommandLineRun.at(server, line.split(" ", -1));
    }

    private static List<String> topics(String prefix) {
        return run("topicList").outLines().stream().filter(it -> it.startsWith(prefix)).toList();
    }

    @Test
    void createsTopicsWithAWarningAndDeletesThem() {
        CommandLineRun run = run("bench --load topics --topics 5 -t Gone --output json");

        assertEquals(5, json(run).requireLong("messages"));
        assertTrue(run.err().contains("creating 5 topics 'Gone-"), run.err());
        assertEquals(List.of(), topics("Gone"));
    }

    @Test
    void sendsToEveryQueueOfEveryTopic() {
        CommandLineRun run =
                run("bench --topics 3 -q 2 -t Kept --keepTopics -c 1 -w 64 --seconds 1 --warmUp 0");

        assertEquals(0, run.exitCode(), run::toString);
        assertEquals(3, topics("Kept").size());
        for (String topic : topics("Kept")) {
            assertDone(run("queryMsgByOffset -b broker-a -o 0 -i 0 -t " + topic));
            assertDone(run("queryMsgByOffset -b broker-a -o 0 -i 1 -t " + topic));
        }
    }

    @Test
    void onlyAddsQueuesToAnExistingTopic() {
        assertDone(run("updateTopic -c DefaultCluster -t Wide -r 16 -w 1 -o true -p 7"));

        CommandLineRun run = run("bench --load drain -t Wide -q 2 --messages 32 --warmUp 0");

        assertEquals(0, run.exitCode(), run::toString);
        try (AdminClient admin = AdminClient.connect(server.nameServerAddress())) {
            String broker = admin.cluster().master("broker-a").address();
            TopicConfig topic = admin.cluster().contents(broker).topic("Wide").orElseThrow();
            assertEquals(
                    List.of(16, 2, 7, true),
                    List.of(
                            topic.readQueueNums(),
                            topic.writeQueueNums(),
                            topic.perm(),
                            topic.order()));
        }
    }

    @Test
    void passesANameServerThatKnowsNoBroker() {
        var settings = Map.of("bindAddress", "127.0.0.1", "listenPort", "0");
        var config = NamesrvConfig.of(home.resolve("empty"), settings);
        try (var loops = new EventLoops("test-io", 1, EventLoops.Transport.AUTO);
                var empty = new NamesrvServer(config, loops)) {
            empty.start();
            // Clients begin with a random one.
            String nameServers =
                    ("127.0.0.1:" + empty.port() + ";").repeat(3) + server.nameServerAddress();

            CommandLineRun run =
                    run("bench --load drain -t Passed --messages 32 --warmUp 0 -n " + nameServers);

            assertEquals(0, run.exitCode(), run::toString);
        }
    }

    @Test
    void sendsRequestsThatAreLargerThanItsUsualBuffer() {
        CommandLineRun run =
                run(
                        "bench --load drain -t Large --size 40000 --messages 32 -c 64 --warmUp 0 --output json");

        assertEquals(32, json(run).requireLong("messages"), run::toString);
    }

    @Test
    void refusesManyTopicsForALoadThatConsumes() {
        CommandLineRun run = run("bench --load drain --topics 2");

        assertEquals(2, run.exitCode());
        assertTrue(run.err().contains("--topics needs"), run.err());
    }
}
