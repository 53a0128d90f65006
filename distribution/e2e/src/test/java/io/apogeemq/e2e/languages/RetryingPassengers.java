package io.apogeemq.e2e.languages;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.Programs;
import io.apogeemq.e2e.failover.Stutter;
import io.apogeemq.e2e.failover.ThreeNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The clients for Go and Python send and consume, and the consumers ask for a retry of every message. Each
 * client uses TLS if it can. Its topic and its group have its name.
 */
final class RetryingPassengers implements Passengers {
    private static final List<RealClient> CLIENTS = List.of(RealClient.values());
    private static final List<RealClient> SAFE_CLIENTS =
            CLIENTS.stream().filter(it -> it != RealClient.PYTHON_CPP).toList();
    private static final int MESSAGES_BETWEEN_FAULTS = 20;

    private final ThreeNodes nodes;
    private final Path folder;
    private final DroppedKeys droppedByCpp;
    private final Map<RealClient, ClientProcess> producers = new EnumMap<>(RealClient.class);
    private final Map<RealClient, ClientProcess> consumers = new EnumMap<>(RealClient.class);

    RetryingPassengers(ThreeNodes nodes) {
        this.nodes = nodes;
        folder = nodes.folder().resolve("retrying");
        droppedByCpp = new DroppedKeys(nodes, folder, RealClient.PYTHON_CPP.name());
    }

    @Override
    public void board() {
        for (RealClient client : CLIENTS) {
            consumers.put(client, start(client, "consume"));
            producers.put(client, start(client, "produce"));
        }
        awaitTraffic();
    }

    /** The C++ client skips a message if its send-back dies with the broker, so none may be under way. */
    @Override
    public Runnable brace() {
        OsProcess producer = producers.get(RealClient.PYTHON_CPP).process();
        producer.signal("STOP");
        awaitAllSentSoFar("retry", List.of(RealClient.PYTHON_CPP));
        Stutter.pause(Duration.ofSeconds(1));
        return () -> producer.signal("CONT");
    }

    @Override
    public void outlastTheKill() {
        awaitTraffic();
        awaitAllSentSoFar("retry", CLIENTS);
        awaitAllSentSoFar("consumed", SAFE_CLIENTS);
    }

    @Override
    public void finish() {
        awaitTraffic();
        producers.values().forEach(ClientProcess::finish);
        awaitAllSentSoFar("retry", CLIENTS);
        awaitAllSentSoFar("consumed", SAFE_CLIENTS);
        CLIENTS.forEach(this::printCounts);
        awaitRetriesOfCpp();
    }

    @Override
    public void close() {
        producers.values().forEach(ClientProcess::close);
        consumers.values().forEach(ClientProcess::close);
    }

    private ClientProcess start(RealClient client, String scenario) {
        String nameServers =
                client == RealClient.PYTHON_CPP
                        ? ClientsIT.NAME_SERVERS
                        : ClientsIT.NAME_SERVERS_FOR_GO;
        String settings =
                "nameServers=%s endpoints=%s tls=true accessKey=%s secretKey=%s topic=%s group=%s retries=1 pauseMillis=200"
                        .formatted(
                                nameServers,
                                ClientsIT.ENDPOINT,
                                ClientsIT.USER,
                                ClientsIT.PASSWORD,
                                client,
                                client);
        var trust = Map.of("GRPC_DEFAULT_SSL_ROOTS_FILE_PATH", nodes.authority().toString());
        boolean isTraced = client == RealClient.PYTHON_CPP && scenario.equals("consume");
        Host host = isTraced ? tracing(nodes.desk()) : nodes.desk();
        return client.launch(host, folder, scenario, settings, trust).awaitStart();
    }

    private static Host tracing(Host host) {
        Programs.require("strace", "strace");
        return new Host(host.ip(), host.command(("strace " + UnsentRetries.TRACING).split(" ")));
    }

    /** Reports what that client has dropped by itself. Any other loss fails. */
    private void awaitRetriesOfCpp() {
        awaitAllSentSoFar("consumed", List.of(RealClient.PYTHON_CPP));
        ClientProcess consumer = consumers.get(RealClient.PYTHON_CPP);
        droppedByCpp.assertFinds(consumer.events("identified"));
        List<String> sent = producers.get(RealClient.PYTHON_CPP).keys("sent");
        System.out.println(
                "PYTHON_CPP never sent the retries of " + consumer.missing("consumed", sent));
    }

    /** Waits until new messages flow through each client, so that no fault meets an idle one. */
    @Override
    public void awaitTraffic() {
        Map<RealClient, Integer> before = new EnumMap<>(RealClient.class);
        producers.forEach((client, producer) -> before.put(client, producer.keys("sent").size()));
        for (RealClient client : CLIENTS) {
            Deadline.await(
                    Duration.ofSeconds(1),
                    () -> deliveredAfter(before.get(client), client) >= MESSAGES_BETWEEN_FAULTS,
                    () ->
                            "no traffic from "
                                    + producers.get(client)
                                    + " to "
                                    + consumers.get(client));
        }
    }

    private long deliveredAfter(int sends, RealClient client) {
        Set<String> delivered = Set.copyOf(consumers.get(client).keys("retry"));
        return producers.get(client).keys("sent").stream()
                .skip(sends)
                .filter(delivered::contains)
                .count();
    }

    private void awaitAllSentSoFar(String event, List<RealClient> clients) {
        Map<RealClient, List<String>> sent = new EnumMap<>(RealClient.class);
        clients.forEach(client -> sent.put(client, producers.get(client).keys("sent")));
        await().atMost(Deadline.LONG.multipliedBy(2))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertEquals(Map.of(), lacking(event, sent)));
    }

    private Map<RealClient, Set<String>> lacking(String event, Map<RealClient, List<String>> sent)
            throws IOException {
        Map<RealClient, Set<String>> missing = new EnumMap<>(RealClient.class);
        sent.forEach(
                (client, keys) -> missing.put(client, consumers.get(client).missing(event, keys)));
        if (!missing.getOrDefault(RealClient.PYTHON_CPP, Set.of()).isEmpty()) {
            missing.get(RealClient.PYTHON_CPP).removeAll(droppedByCpp.find());
        }
        missing.values().removeIf(Set::isEmpty);
        return missing;
    }

    private void printCounts(RealClient client) {
        ClientProcess producer = producers.get(client);
        List<String> consumed = consumers.get(client).keys("consumed");
        System.out.printf(
                "%s: %d sent, %d failed, %d repeated%n",
                client,
                producer.keys("sent").size(),
                producer.keys("failed").size(),
                consumed.size() - Set.copyOf(consumed).size());
    }
}
