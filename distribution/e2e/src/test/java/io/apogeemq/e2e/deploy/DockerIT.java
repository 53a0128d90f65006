package io.apogeemq.e2e.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.Received;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The image and {@code compose.yaml} in a real engine, as the page "Docker and Kubernetes" says. */
@Nightly
class DockerIT {
    private static final Page PAGE = new Page("kubernetes");
    private static final Path FOLDER = Install.folderFor(DockerIT.class);

    @Test
    void theDefaultCommandServesAndStopsCleanly() {
        try (var docker = new Docker(FOLDER, "apogeemq-test-image")) {
            // Under another tag, which leaves the user's own image alone.
            docker.run(
                    PAGE.blockWith("docker build")
                            .replace("-t apogeemq", "-t $COMPOSE_PROJECT_NAME"));

            String printed =
                    docker.run(
                            """
                            it=$(docker run -d --label "$LABEL" --read-only --tmpfs /tmp:exec \\
                                -e APOGEE_BROKER_NAME=broker-a -e APOGEE_BROKER_IP1=127.0.0.1 $COMPOSE_PROJECT_NAME)
                            mqadmin() { docker exec $it mqadmin "$@" -n 127.0.0.1:9876; }
                            await() { until mqadmin clusterList | grep -q broker-a; do docker exec $it sleep 1; done; }
                            await
                            mqadmin updateTopic -c DefaultCluster -t orders
                            mqadmin sendMessage -t orders -p before-the-stop
                            docker stop -t 120 $it
                            echo "exit code $(docker wait $it)"
                            docker start $it
                            await
                            mqadmin printMsg -t orders
                            """);

            assertTrue(printed.matches("(?s).*exit code 0\n.*before-the-stop.*"), printed);
        }
    }

    @Test
    void composeServesTheHostAndOtherContainersAndKeepsMessages() throws IOException {
        try (var docker = new Docker(FOLDER, "apogeemq-test-compose")) {
            String nameServer = PAGE.find("on the host \\| `(.*?)`");
            Path topics = docker.home().resolve("deploy/docker/apply.yaml");
            String example = Files.readString(topics);
            Files.writeString(
                    topics, example.substring(example.indexOf("# topics:")).replace("# ", ""));
            String up = PAGE.blockWith("compose.yaml up");
            docker.export("COMPOSE_FILE", "deploy/docker/compose.yaml");

            docker.run(up);
            Set<String> sent;
            try (var clients = new OurClients(nameServer)) {
                sent = OurClients.send(clients.producer(), "orders", 0, 10).keySet();
            }
            docker.run("docker compose down");
            Files.writeString(topics, example);
            docker.run(up);

            try (var clients = new OurClients(nameServer)) {
                var received = new Received();
                clients.consumer("billing", "orders", received);
                received.awaitAll(sent);
            }
            assertTrue(Stage.isOk(PAGE.find("console is at `(.*?)`")));
            String elsewhere =
                    docker.run(
                            "docker compose run --rm --no-deps apogeemq mqadmin printMsg -t orders -n "
                                    + PAGE.find("other containers \\| `(.*?)`"));
            assertEquals(
                    sent.size(),
                    elsewhere.lines().filter(it -> it.contains("body ")).count(),
                    elsewhere);
        }
    }
}
