package io.apogeemq.testkit.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.producer.QueueSelector;
import io.apogeemq.client.producer.SendReceipt;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Programs that use the documented API of a release keep running. {@code -Dapi.record=true} records a release. */
class ReleasedApiTest {
    private static final Path RELEASED = Path.of("src/test/resources/released-api.txt");

    @Test
    void everythingThatWasReleasedIsStillThere() throws IOException, ClassNotFoundException {
        Map<String, Set<String>> released = ApiSignatures.read(RELEASED);
        List<String> breaks = new ArrayList<>();
        released.forEach(
                (type, signatures) -> {
                    try {
                        ApiSignatures.breaks(ApiSignatures.load(type), signatures)
                                .forEach(text -> breaks.add(type + " " + text));
                    } catch (ClassNotFoundException e) {
                        breaks.add(type + " is gone");
                    }
                });

        assertTrue(
                released.keySet()
                        .containsAll(
                                Set.of(
                                        "client.producer.Producer",
                                        "client.telemetry.MicrometerMetrics",
                                        "testkit.EmbeddedBroker")));
        assertTrue(
                breaks.isEmpty(),
                "keep what the manual shows; give new methods of interfaces a default:\n"
                        + String.join("\n", breaks));
        if (Boolean.getBoolean("api.record")) {
            ApiSignatures.write(RELEASED, PromisedTypes.all());
        }
    }

    @Test
    void anotherResultTypeOrKindIsABreak() {
        Set<String> released = Set.of("queueOffset() long", "queueOffset() int", "interface");

        assertEquals(
                Set.of("lost queueOffset() int", "lost interface"),
                Set.copyOf(ApiSignatures.breaks(SendReceipt.class, released)));
    }

    @Test
    void aNewMethodThatApplicationsMustImplementIsABreak() {
        assertEquals(
                List.of(
                        "demands abstract select(List,common.message.Message) common.topic.MessageQueue"),
                ApiSignatures.breaks(QueueSelector.class, Set.of("interface", "extensible")));
    }
}
