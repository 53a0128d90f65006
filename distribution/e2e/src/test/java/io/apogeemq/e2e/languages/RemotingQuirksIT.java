package io.apogeemq.e2e.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Install;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The remoting clients for Go and C++ meet refusals and a restart of {@code mqstandalone}. */
@GateOnly
class RemotingQuirksIT {
    private static final Path FOLDER = Install.folderFor(RemotingQuirksIT.class);
    private static final List<String> KEYS = List.of("k0", "k1", "k2", "k3");

    /** A pull that was cut off would cost 33 s from the stop. */
    private static final long RESUME_MILLIS = 10_000;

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
    @EnumSource(names = {"GO", "GO_TLS", "PYTHON_CPP"})
    void aFailedMessageComesAgainFromABrokerThatIsClosedForSends(RealClient client) {
        String settings = newTopic("closed" + client);
        produce(settings);
        setPermission("4");

        try (var consumer = client.start(FOLDER, "consume", settings + " retries=1 threads=1")) {
            consumer.await("consumed", KEYS);
        } finally {
            setPermission("6");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"GO", "GO_TLS"})
    void theFirstRequestGetsItsReply(RealClient client) {
        String settings = newTopic("asked" + client);

        try (var service = client.start(FOLDER, "reply", settings);
                var caller = client.start(FOLDER, "request", settings)) {
            assertEquals(List.of("question"), caller.awaitEnd().keys("answered"));
            service.finish();
        }
    }

    @Test
    void consumersInGoResumeSoonAfterARestart() {
        String settings = newTopic("restart");
        try (var old = RealClient.GO.start(FOLDER, "consume", settings);
                var later = RealClient.GO_TLS.start(FOLDER, "consume", "group=later " + settings)) {
            produce(settings);
            old.await("consumed", KEYS);
            later.await("consumed", KEYS);

            server = server.restart(FOLDER);
            produce(settings + " prefix=n");
            long sent = System.currentTimeMillis();

            old.await("consumed", List.of("n0", "n1", "n2", "n3"));
            later.await("consumed", List.of("n0", "n1", "n2", "n3"));
            long millis = System.currentTimeMillis() - sent;
            System.out.println("resumed after " + millis + " ms");
            assertTrue(millis < RESUME_MILLIS, millis + " ms");
        }
    }

    private static String newTopic(String name) {
        server.mqadmin("updateTopic", "-c", "DefaultCluster", "-t", name, "-r", "4", "-w", "4");
        return server.access() + " topic=" + name + " group=" + name;
    }

    private static void produce(String settings) {
        try (var producer = RealClient.GO.start(FOLDER, "produce", settings + " count=4")) {
            assertEquals(4, producer.awaitEnd().keys("sent").size());
        }
    }

    private static void setPermission(String value) {
        server.mqadmin(
                "updateBrokerConfig",
                "-c",
                "DefaultCluster",
                "-k",
                "brokerPermission",
                "-v",
                value);
    }
}
