package io.apogeemq.e2e.deploy;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.failover.Application;
import io.apogeemq.e2e.failover.Network;
import io.apogeemq.e2e.failover.ThreeNodes;
import io.apogeemq.e2e.failover.Traffic;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Runs the commands of the page "Trying a cluster", also in a real Docker engine. */
@Nightly
class TryingAClusterIT {
    private static final Page PAGE = new Page("trying");
    private static final List<Application> APPLICATIONS =
            List.of(Application.APACHE5, Application.SDK);

    @AutoClose private final Stage stage = new Stage(TryingAClusterIT.class);
    @AutoClose private final Network network = new Network(stage.folder().resolve("network"));

    @Test
    void theScriptStartsThreeNodesThatSurviveAKill() throws IOException {
        network.obstacle().ifPresent(why -> abort(NOT_SHOWN + "no network namespaces: " + why));
        Host desk = network.newHost();
        Path home = Install.in(stage.folder().resolve("a newcomer's folder")).home();
        String script =
                "cd \"$0\"; trap 'bin/cluster stop' EXIT\n" + PAGE.blockWith("bin/cluster start");

        OsProcess shell =
                stage.begin(
                        desk.command("sh", "-ec", script, home.toString()).toArray(String[]::new));

        assertEquals(0, shell.awaitExit(Deadline.LONG.multipliedBy(6)), shell::toString);
        String said = String.join("\n", shell.out());
        assertTrue(
                said.matches(
                        "(?s).*Waiting for the nodes.*master of broker-c.*0\\.2  stopped.*SEND_OK.*0\\.2  running.*0\\.3 has stopped"),
                said);
    }

    @Test
    void composeServesTheHostThroughAKillAndKeepsEverythingWhenItIsDown() throws IOException {
        try (var docker = new Docker(stage.folder(), "apogeemq-test-nodes");
                var traffic = new Traffic(stage.folder(), APPLICATIONS)) {
            docker.export("COMPOSE_FILE", PAGE.find("COMPOSE_FILE=(.*)"));
            String keys = docker.run("{ " + PAGE.blockWith("compose up") + "} | grep Key=");
            mqadmin(docker, "sendMessage -t greetings -p before-the-stop");
            traffic.start(prepareSite(docker, keys).bySet(), Duration.ofSeconds(2));

            for (String step : List.of("kill mq2", "start mq2", "down", "up --wait")) {
                traffic.step(step);
                docker.run("docker compose " + step);
                if (!step.equals("down")) {
                    traffic.playFor(Duration.ofSeconds(10));
                    traffic.awaitSteady();
                }
            }

            traffic.finish(group -> true);
            assertTrue(mqadmin(docker, "printMsg -t greetings").contains("before-the-stop"));
        }
    }

    private Application.Site prepareSite(Docker docker, String keys) throws IOException {
        var context = new Properties();
        context.load(new StringReader(keys));
        var user =
                new Credentials(context.getProperty("accessKey"), context.getProperty("secretKey"));
        String console =
                "curl -sSf --noproxy '*' --cacert ca.pem -u %s:%s %s/api/v1/topics/orders"
                        .formatted(
                                user.accessKey(),
                                user.secretKey(),
                                PAGE.find("console \\| `(.*?)`"));
        assertTrue(docker.run(console).contains("broker-c"));

        mqadmin(docker, "checkNodes --wait 150");
        for (Application application : APPLICATIONS) {
            for (int set = 0; set < 3; set++) {
                mqadmin(
                        docker,
                        "updateTopic -r 1 -w 1 -t %s-broker-%c -b mq%d:%d"
                                .formatted(application, 'a' + set, set + 1, 10_911 + 10 * set));
            }
        }
        List<String> options =
                ThreeNodes.optionsOfApachesClient(
                        stage.folder().resolve("hosts"), docker.home().resolve("ca.pem"));
        ThreeNodes.writeHosts(stage.folder(), Map.of());
        return new Application.Site(
                Host.LOCAL,
                PAGE.find("NameServers \\| `(.*?)`"),
                PAGE.find("gRPC \\| `(.*?)`"),
                user,
                options);
    }

    private static String mqadmin(Docker docker, String arguments) {
        return docker.run("docker compose exec mq1 mqadmin " + arguments);
    }
}
