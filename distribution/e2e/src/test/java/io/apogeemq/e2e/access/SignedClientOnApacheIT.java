package io.apogeemq.e2e.access;

import io.apogeemq.e2e.ApacheServers;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Apache's broker accepts our signatures. */
@Nightly
class SignedClientOnApacheIT extends SignedClientScenarios {
    private static ApacheServers servers;

    @BeforeAll
    static void start() {
        servers =
                new ApacheServers(
                        Install.folderFor(SignedClientOnApacheIT.class),
                        Settings.APACHE_USERS.with("traceTopicEnable", "true").values());
    }

    @AfterAll
    static void stop() {
        servers.close();
    }

    @Override
    String nameServers() {
        return servers.nameServers();
    }
}
