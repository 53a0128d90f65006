package io.apogeemq.e2e.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Install;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The clients for Go and Python work with {@code mqstandalone}. */
@GateOnly
class RealClientsIT {
    private static final Path FOLDER = Install.folderFor(RealClientsIT.class);
    private static final List<String> KEYS = List.of("k0", "k1", "k2");

    private static StandaloneProcess server;

    @BeforeAll
    static void start() {
        server = StandaloneProcess.start(FOLDER);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @EnumSource
    void sendsConsumesAndRetries(RealClient client) {
        server.mqadmin("updateTopic", "-c", "DefaultCluster", "-t", client.name());
        String settings = server.access() + " topic=" + client + " group=" + client;

        try (var consumer = client.start(FOLDER, "consume", settings + " retries=1 threads=1");
                var producer = client.start(FOLDER, "produce", settings + " count=3")) {
            assertEquals(KEYS, producer.awaitEnd().keys("sent"));
            consumer.await("consumed", KEYS);
            consumer.finish();
        }
    }
}
