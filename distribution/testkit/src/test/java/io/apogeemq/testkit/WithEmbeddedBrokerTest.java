package io.apogeemq.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The nested classes note their brokers, which are compared when all have ended. */
@Live
class WithEmbeddedBrokerTest {
    private static final String PROPERTY = "rocketmq.name-server";
    private static final Map<String, EmbeddedBroker> SEEN = new HashMap<>();

    @AfterAll
    static void onlyTheSharedBrokerOutlivesItsClasses() {
        assertSame(SEEN.get("own"), SEEN.get("inner"));
        assertSame(SEEN.get("first"), SEEN.get("second"));
        assertNotSame(SEEN.get("own"), SEEN.get("first"));
        assertFalse(Files.exists(SEEN.get("own").directory()));
        assertTrue(Files.exists(SEEN.get("first").directory()));
        assertNull(System.getProperty(PROPERTY));
    }

    private static void note(String name, EmbeddedBroker broker) {
        assertEquals(broker.nameServerAddress(), System.getProperty(PROPERTY));
        SEEN.put(name, broker);
    }

    @Nested
    @WithEmbeddedBroker
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    class Own {
        private final String atConstruction = System.getProperty(PROPERTY);

        @Test
        void hasTheAddressBeforeItsInstanceIsMade(EmbeddedBroker broker) {
            assertEquals(broker.nameServerAddress(), atConstruction);
            note("own", broker);
        }

        @Nested
        class Inner {
            @Test
            void hasTheAddress(EmbeddedBroker broker) {
                note("inner", broker);
            }
        }
    }

    @Nested
    @WithEmbeddedBroker(shared = true)
    class First {
        @Test
        void hasTheAddress(EmbeddedBroker broker) {
            note("first", broker);
        }
    }

    @Nested
    @WithEmbeddedBroker(shared = true, topics = "more")
    class Second {
        @Test
        void hasTheAddress(EmbeddedBroker broker) {
            note("second", broker);
        }
    }
}
