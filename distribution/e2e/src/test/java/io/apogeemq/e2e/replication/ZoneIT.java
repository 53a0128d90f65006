package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.e2e.ApacheRelease;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.remoting.server.TestPorts;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Apache's NameServer gives a replica set the zone of the member that registered last. */
@Nightly
class ZoneIT {
    private static final Path FOLDER = Install.folderFor(ZoneIT.class);

    @Test
    @SuppressWarnings("try") // the NameServer only has to run
    void aSlaveWithoutAZoneKeepsTheRouteAndIsNotPromoted() {
        int port = TestPorts.next();
        String nameServers = "127.0.0.1:" + port;
        try (OsProcess namesrv = ApacheRelease.V5_5.namesrv(FOLDER, port);
                ServerProcess master =
                        ServerProcess.broker(
                                Install.shared(),
                                FOLDER.resolve("master/a"),
                                nameServers,
                                Map.of(),
                                "-Drocketmq.zone=east");
                ServerProcess slave =
                        ServerProcess.broker(
                                Install.shared(),
                                FOLDER.resolve("slave/a"),
                                nameServers,
                                Map.of("brokerRole", "SLAVE", "brokerId", "1"));
                AdminClient admin = AdminClient.connect(nameServers)) {
            Deadline.await(
                    () -> admin.cluster().brokers().size() == 2,
                    () -> "registered: " + admin.cluster().brokers());

            assertEquals("east", admin.cluster().info().brokerAddrTable().get("a").zoneName());
            CommandLineRun run =
                    CommandLineRun.watched(
                            Map.of(),
                            line -> {},
                            "migrate",
                            "-n",
                            nameServers,
                            "-f",
                            master.address(),
                            "-t",
                            slave.address(),
                            "--dryRun");
            assertTrue(run.err().contains("the master's zoneName=east"), run::toString);
        }
    }
}
