package io.apogeemq.e2e.interop;

import io.apogeemq.e2e.ApacheServers;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.Servers;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** The examples of our client library, at Apache's broker. */
@Nightly
class ExampleOnApacheIT extends ExampleScenarios {
    private static Servers servers;

    @BeforeAll
    static void startServers() {
        Map<String, String> settings = new HashMap<>(WaitingMessageScenarios.BROKER_SETTINGS);
        // It asks again about what was ended in the last 3 seconds, and delivers a second commit.
        settings.put("transactionOpBatchInterval", "100");
        servers = new ApacheServers(Install.folderFor(ExampleOnApacheIT.class), settings);
    }

    @AfterAll
    static void stopServers() {
        servers.close();
    }

    @Override
    Servers servers() {
        return servers;
    }
}
