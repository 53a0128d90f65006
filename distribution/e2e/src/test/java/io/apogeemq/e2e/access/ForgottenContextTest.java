package io.apogeemq.e2e.access;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.common.Live;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.tls.TestAuthority;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What mqadmin advises when it comes to a secured cluster with an address alone. */
@Live
class ForgottenContextTest {
    @Test
    void aServerThatRequiresTlsLeadsToTheContext(@TempDir Path directory) throws Exception {
        TestAuthority authority = new TestAuthority(directory, "authority");
        try (SecuredCluster cluster = new SecuredCluster(directory)) {
            cluster.startNameServer(
                    Settings.USERS.enforcingTls(authority, authority.issue("server", "127.0.0.1")));
            String address = cluster.nameServers();

            for (String command : List.of("topicList", "doctor", "checkNodes -a " + address)) {
                String[] words = (command + " -n " + address).split(" ", -1);
                Deadline.await(
                        () -> CommandLineRun.in(Map.of(), words).err().contains("add --context"),
                        () -> CommandLineRun.in(Map.of(), words).toString());
            }
        }
    }
}
