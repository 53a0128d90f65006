package io.apogeemq.e2e.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OurServers;
import io.apogeemq.e2e.Servers;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** The examples of our client library, at our broker. */
@GateOnly
class ExampleIT extends ExampleScenarios {
    private static OurServers servers;

    @BeforeAll
    static void startServers() {
        servers =
                OurServers.start(
                        Install.shared(),
                        Install.folderFor(ExampleIT.class),
                        WaitingMessageScenarios.BROKER_SETTINGS);
    }

    @AfterAll
    static void stopServers() {
        servers.close();
        assertEquals(List.of(), servers.broker().logged("ERROR"));
    }

    @Override
    Servers servers() {
        return servers;
    }
}
