package io.apogeemq.e2e.access;

import static io.apogeemq.e2e.access.Settings.ADMIN;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.e2e.Recipes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Apache's libraries play the requests of the exporter, the dashboards and Connect, with the rights of their recipes. */
class ToolRecipesIT {
    private static final String PASSWORD = "password-of-the-tools";

    @TempDir Path folder;

    /** Dashboard 1.0.0 has the libraries of release 4, and 2.1.0 those of release 5. */
    static List<Peer> peers() {
        return Nightly.IS_ON ? List.of(Peer.ROCKETMQ_4, Peer.ROCKETMQ_5) : List.of(Peer.ROCKETMQ_4);
    }

    @ParameterizedTest
    @MethodSource("peers")
    void theRightsOfTheRecipesSuffice(Peer peer) throws IOException {
        try (var cluster = new SecuredCluster(folder);
                var witness = PeerProcess.start(peer, folder, cluster.nameServers())) {
            cluster.startNameServer(Settings.USERS);
            cluster.startBroker(
                    "a",
                    Settings.USERS
                            .with("brokerIP1", "localhost")
                            .with("autoCreateTopicEnable", "false"));
            play(witness, "watched-shop", ADMIN);
            createUsers(cluster);

            for (String tool : List.of("exporter", "connect", "dashboard")) {
                play(witness, tool, new Credentials(tool, PASSWORD));
            }
        }
    }

    private void createUsers(SecuredCluster cluster) throws IOException {
        String users =
                "users:\n"
                        + Recipes.user("exporter", Recipes.rightsOf("Apache's exporter"))
                        + Recipes.user("connect", Recipes.rightsOf("RocketMQ Connect"))
                        + Recipes.user("dashboard", Recipes.rightsOf("Apache's dashboard"));
        Files.writeString(folder.resolve("secret"), PASSWORD);
        Path file = Files.writeString(folder.resolve("users.yaml"), users);
        Map<String, String> variables =
                Map.of(
                        "NAMESRV_ADDR", cluster.nameServers(),
                        "ROCKETMQ_ACCESS_KEY", ADMIN.accessKey(),
                        "ROCKETMQ_SECRET_KEY", ADMIN.secretKey());
        CommandLineRun.in(variables, "apply", "-f", file.toString()).assertSucceeded();
    }

    private static void play(PeerProcess witness, String scenario, Credentials user) {
        witness.signAs(user);
        witness.administerAs(user);
        witness.play(scenario);
    }
}
