package io.apogeemq.e2e.languages;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.failover.ThreeNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** No process of the C++ client hangs when its group changes on nine brokers. */
final class CppGroupPassengers implements Passengers {
    static final String TOPIC = "cppGroup";

    /** Several for each queue. */
    private static final int MESSAGES = 30;

    private final ThreeNodes nodes;
    private final List<ClientProcess> started = new ArrayList<>();
    private final List<ClientProcess> members = new ArrayList<>();
    private ClientProcess producer;

    CppGroupPassengers(ThreeNodes nodes) {
        this.nodes = nodes;
    }

    @Override
    public void board() {
        for (int i = 0; i < 3; i++) {
            members.add(start("consume"));
        }
        producer = start("produce");
        awaitSharing();

        members.remove(0).close();
        awaitSharing();
    }

    @Override
    public void outlastTheKill() {
        members.add(start("consume"));
        awaitSharing();
    }

    @Override
    public void close() {
        started.forEach(ClientProcess::close);
    }

    private ClientProcess start(String scenario) {
        String settings =
                "nameServers=%s accessKey=%s secretKey=%s topic=%s group=%<s pauseMillis=200"
                        .formatted(
                                ClientsIT.NAME_SERVERS, ClientsIT.USER, ClientsIT.PASSWORD, TOPIC);
        ClientProcess client =
                RealClient.PYTHON_CPP.launch(
                        nodes.desk(),
                        nodes.folder().resolve("cpp-" + started.size()),
                        scenario,
                        settings,
                        Map.of());
        started.add(client);
        return client.awaitStart();
    }

    /** Waits until every new message is consumed, the newest ones only once, and some of those by each member. */
    private void awaitSharing() {
        int before = producer.keys("sent").size();
        await().atMost(Deadline.LONG.multipliedBy(2))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(
                        () -> {
                            List<String> sent =
                                    producer.keys("sent").stream().skip(before).toList();
                            assertFalse(sent.size() < MESSAGES, producer::toString);
                            List<String> newest = sent.subList(sent.size() - MESSAGES, sent.size());
                            Set<String> missing = new TreeSet<>(sent);
                            long deliveries = 0;
                            for (ClientProcess member : members) {
                                List<String> consumed = member.keys("consumed");
                                consumed.forEach(missing::remove);
                                long share = newest.stream().filter(consumed::contains).count();
                                assertFalse(share == 0, () -> "nothing new reaches " + member);
                                deliveries += share;
                            }
                            assertEquals(Set.of(), missing);
                            assertEquals(MESSAGES, deliveries);
                        });
    }
}
