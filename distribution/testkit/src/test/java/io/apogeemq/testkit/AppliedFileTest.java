package io.apogeemq.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.Live;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@WithEmbeddedBroker(
        apply = "src/test/resources/shop.yaml",
        addressProperties = {})
@Live
class AppliedFileTest {
    @Test
    void startsWithTheTopicsAndGroupsOfTheFile(EmbeddedBroker broker) {
        try (AdminClient admin = AdminClient.connect(broker.nameServerAddress())) {
            assertEquals(3, admin.topics().stats("orders").offsetTable().size());
            assertEquals(
                    5,
                    admin.groups()
                            .config(broker.brokerAddress(), "billing")
                            .orElseThrow()
                            .retryMaxTimes());
            assertTrue(admin.topics().findRoute("%RETRY%billing").isPresent());
        }
    }

    @Test
    void namesTheLineOfAMistake(EmbeddedBroker broker, @TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("bad.yaml"), "topics:\n  a: {queues: 0}");

        var refusal = assertThrows(IllegalArgumentException.class, () -> broker.apply(file));
        assertTrue(refusal.getMessage().contains("bad.yaml:2: queues"), refusal::getMessage);
    }
}
