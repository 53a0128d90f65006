package io.apogeemq.console.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.Live;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.console.roster.Answers;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.e2e.Deadline;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class FrozenBrokerTest {
    @Test
    void pagesDoNotWaitForABrokerThatHasLetARequestTimeOut(@TempDir Path home) throws IOException {
        try (var cluster = new ConsoleCluster(home);
                var frozen = new ServerSocket()) {
            // It announces the address of a socket that nobody reads.
            String address = cluster.startBroker("frozen", "brokerIP1=127.0.0.2");
            frozen.bind(
                    new InetSocketAddress("127.0.0.2", Integer.parseInt(address.split(":", 2)[1])));

            var impatient =
                    AdminClient.over(cluster.admin().connections(), Duration.ofMillis(1_100));
            var roster = new Roster(impatient, new Fanout());

            Deadline.await(
                    () -> BrokerDirectory.read(roster.survey()).down().size() == 1,
                    () -> "both brokers seem down");

            Answers<String> asked = roster.all().ask(BrokerNode::brokerName);
            assertEquals(List.of("broker-a"), asked.values());
            assertEquals(
                    List.of("broker 'frozen' at " + address + " does not answer"),
                    asked.problems());
        }
    }
}
