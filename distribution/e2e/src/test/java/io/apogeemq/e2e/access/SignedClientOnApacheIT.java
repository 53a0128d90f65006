package io.apogeemq.e2e.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.e2e.ApacheServers;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.replication.BrokerGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Apache's broker accepts our signatures. */
@Nightly
class SignedClientOnApacheIT extends SignedClientScenarios {
    private static ApacheServers servers;

    @BeforeAll
    static void start() {
        servers =
                new ApacheServers(
                        Install.folderFor(SignedClientOnApacheIT.class),
                        Settings.APACHE_USERS.with("traceTopicEnable", "true").values());
    }

    @AfterAll
    static void stop() {
        servers.close();
    }

    @Test
    void itsUsersReachOurBrokerThroughAFile() throws IOException {
        Map<String, String> signed =
                Map.of(
                        "ROCKETMQ_ACCESS_KEY",
                        Settings.ADMIN.accessKey(),
                        "ROCKETMQ_SECRET_KEY",
                        Settings.ADMIN.secretKey());
        Path file = directory.resolve("users.json");
        CommandLineRun export =
                CommandLineRun.in(
                        signed,
                        "exportMetadata",
                        "--users",
                        "-b",
                        broker,
                        "-f",
                        directory.toString());
        assertEquals(0, export.exitCode(), export::toString);
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));

        try (BrokerGroup ours = new BrokerGroup(directory)) {
            String address =
                    ours.start(
                                    "ours",
                                    Settings.USERS.values().entrySet().stream()
                                            .map(Object::toString)
                                            .toArray(String[]::new))
                            .address();
            CommandLineRun run =
                    CommandLineRun.in(
                            signed, "importMetadata", "-b", address, "-f", file.toString());
            assertEquals(0, run.exitCode(), run::toString);
            try (AdminClient asUser = AdminClient.connect(ours.nameServers(), user);
                    AdminClient asAdmin = AdminClient.connect(ours.nameServers(), Settings.ADMIN)) {
                assertEquals(
                        Set.copyOf(admin.users().rules(broker, user.accessKey())),
                        Set.copyOf(asAdmin.users().rules(address, user.accessKey())));
                assertEquals(
                        0,
                        asUser.cluster().contents(address).maxOffset(topic, 0),
                        "its password is valid");
            }
        }
    }

    @Override
    String nameServers() {
        return servers.nameServers();
    }
}
