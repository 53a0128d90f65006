package io.apogeemq.e2e.languages;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Python's producers are asked about their transactions again within 90 s of losing their gateway. */
@GateOnly
class PythonLostStreamIT {
    private static final String JAVA_OPTIONS = "-XX:TieredStopAtLevel=1";
    private static final Path FOLDER = Install.folderFor(PythonLostStreamIT.class);

    private final List<ClientProcess> producers = new ArrayList<>();

    @AfterEach
    void stopProducers() {
        producers.forEach(ClientProcess::close);
    }

    @Test
    void withEveryKindOfEndpointThroughRepeatedRestarts() {
        try (var server =
                        StandaloneProcess.start(
                                FOLDER.resolve("server"),
                                "transactionTimeOut=1000",
                                "transactionCheckInterval=1000",
                                "transactionCheckMax=1000");
                var gateway =
                        ServerProcess.proxy(
                                Install.shared(),
                                FOLDER.resolve("proxy"),
                                server.nameServers(),
                                JAVA_OPTIONS)) {
            for (String endpoints :
                    List.of("localhost:P", "127.0.0.1:P", "127.0.0.2:P;127.0.0.1:P")) {
                String topic = "T" + producers.size();
                server.mqadmin("updateTopic", "-c", "DefaultCluster", "-t", topic);
                String settings =
                        "pauseMillis=1000 declared=other topic="
                                + topic
                                + " endpoints="
                                + endpoints.replace("P", "" + gateway.port());
                producers.add(RealClient.PYTHON_SDK.start(FOLDER, "undecided", settings));
            }
            awaitNewChecks(producers);

            for (Runnable end : List.<Runnable>of(gateway::stop, gateway::kill, gateway::kill)) {
                end.run();
                gateway.start();
                awaitNewChecks(producers);
            }
        }
    }

    static void awaitNewChecks(List<ClientProcess> producers) {
        long since = System.currentTimeMillis();
        Predicate<ClientProcess> isAsked =
                producer ->
                        producer.events("checked").stream()
                                .anyMatch(it -> it.epochMillis() > since);
        Deadline.await(
                Duration.ofSeconds(1),
                () -> producers.stream().allMatch(isAsked),
                () -> "not asked: " + producers.stream().filter(isAsked.negate()).toList());
        System.out.println("all are asked after " + (System.currentTimeMillis() - since) + " ms");
    }
}
