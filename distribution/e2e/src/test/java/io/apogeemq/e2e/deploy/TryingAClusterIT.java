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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the commands of the page "Trying a cluster", each on a machine of its own. */
@Nightly
class TryingAClusterIT {
    private static final Path PAGE = Path.of("../../docs/operating/trying.md");
    private static final String COMPOSE = "docker compose ";

    @AutoClose private final Stage stage = new Stage(TryingAClusterIT.class);
    @AutoClose private final Network network = new Network(stage.folder().resolve("network"));
    @AutoClose private ComposeEngine compose;
    @AutoClose private Traffic traffic;
    private Host desk;

    @BeforeEach
    void takeAMachine() {
        network.obstacle().ifPresent(why -> abort(NOT_SHOWN + "no network namespaces: " + why));
        desk = network.newHost();
    }

    @Test
    void theScriptStartsThreeNodesThatSurviveAKill() throws IOException {
        Path home = Install.in(stage.folder().resolve("a newcomer's folder")).home();
        String script =
                "cd \"$0\"; trap 'bin/cluster stop' EXIT\n" + onPage("```sh\n(bin/cluster[^`]*)");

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
        compose = new ComposeEngine(stage, network, desk, onPage("COMPOSE_FILE=deploy/(.*)"));
        String printed = "";
        for (String line : Files.readAllLines(PAGE)) {
            if (line.startsWith(COMPOSE)) {
                printed = compose.run(line.substring(COMPOSE.length()));
            }
        }
        mqadmin("sendMessage -t greetings -p before-the-stop");
        startApplications(printed);

        for (String step : List.of("kill mq2", "start mq2", "down", "up --wait")) {
            traffic.step(step);
            compose.run(step);
            if (!step.equals("down")) {
                traffic.playFor(Duration.ofSeconds(10));
                traffic.awaitSteady();
            }
        }

        traffic.finish(group -> true);
        assertTrue(mqadmin("printMsg -t greetings").contains("before-the-stop"));
        assertTrue(Files.exists(compose.volume("mq1").resolve("data/broker-a/commitlog")));
    }

    private void startApplications(String keys) throws IOException {
        var context = new Properties();
        context.load(new StringReader(keys));
        var user =
                new Credentials(context.getProperty("accessKey"), context.getProperty("secretKey"));
        String console =
                "curl -sSf --noproxy * --cacert ca.pem -u %s:%s %s/api/v1/topics/orders"
                        .formatted(
                                user.accessKey(), user.secretKey(), onPage("console \\| `(.*?)`"));
        assertTrue(
                stage.run(desk.command(console.split(" ")).toArray(String[]::new))
                        .contains("broker-c"));

        List<Application> applications = List.of(Application.APACHE5, Application.SDK);
        mqadmin("checkNodes --wait 150");
        for (Application application : applications) {
            for (int set = 0; set < 3; set++) {
                mqadmin(
                        "updateTopic -r 1 -w 1 -t %s-broker-%c -b mq%d:%d"
                                .formatted(application, 'a' + set, set + 1, 10_911 + 10 * set));
            }
        }
        List<String> options =
                ThreeNodes.optionsOfApachesClient(
                        stage.folder().resolve("hosts"), stage.folder().resolve("ca.pem"));
        ThreeNodes.writeHosts(stage.folder(), Map.of());
        var site =
                new Application.Site(
                        desk,
                        onPage("NameServers \\| `(.*?)`"),
                        onPage("gRPC \\| `(.*?)`"),
                        user,
                        options);
        traffic = new Traffic(stage.folder(), applications);
        traffic.start(site.bySet(), Duration.ofSeconds(2));
    }

    private String mqadmin(String arguments) throws IOException {
        return compose.run("exec mq1 mqadmin " + arguments);
    }

    private static String onPage(String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(PAGE))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }
}
