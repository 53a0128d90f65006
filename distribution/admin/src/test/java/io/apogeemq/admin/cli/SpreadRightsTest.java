package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The right to create a topic gives none to its groups. */
@Live
class SpreadRightsTest {
    @Test
    void aGroupThatTheUserMayNotCreateIsNamedAndLeftOut(@TempDir Path home) {
        try (var a = new GuardedBroker(home.resolve("a"));
                var b =
                        new GuardedBroker(
                                "broker-b", home.resolve("b"), "namesrvAddr=" + a.nameServer());
                var root =
                        AdminClient.connect(
                                a.nameServer(),
                                it ->
                                        it.credentials(
                                                new Credentials(
                                                        GuardedBroker.ROOT,
                                                        GuardedBroker.ROOT_SECRET)))) {
            a.done("updateTopic -t orders -b " + a.address());
            for (String group : List.of("own", "foreign")) {
                root.cluster().contents(a.address()).commit(group, "orders", 0, 0);
            }
            a.done("createUser -c DefaultCluster -u team -p hush-team");
            a.done(
                    "createAcl -c DefaultCluster -s User:team -r Topic:orders,Group:own -a Create,Get -d Allow");

            CommandLineRun run =
                    a.runAs("team", "hush-team", "updateTopic -t orders -b " + b.address());

            run.assertSucceeded();
            assertTrue(run.err().contains("group 'foreign'"), run::toString);
            assertTrue(root.groups().config(b.address(), "own").isPresent());
            assertTrue(root.groups().config(b.address(), "foreign").isEmpty());
        }
    }
}
