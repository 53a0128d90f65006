package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.e2e.Deadline;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker that joins a cluster has none of its users, and the tools say so. */
@Live
@GateOnly
class UnlikeUsersTest {
    private static final List<String> PLANS =
            List.of(
                    "topicExpand -t orders -b broker-b --dryRun",
                    "topicMove -t orders --to broker-b --dryRun",
                    "brokerDrain -b broker-a --to broker-b --dryRun");

    @TempDir Path home;

    @Test
    void plansAndDoctorNameTheUsersUntilTheyAreCopied() {
        try (var cluster = ConsoleCluster.guarded(home)) {
            cluster.createTopic("orders", 1);

            String old = cluster.admin().cluster().master("broker-a").address();
            String fresh = cluster.startBroker("broker-b");
            done(cluster, "createUser -u shop -p password-of-the-shop -b " + old);
            cluster.admin()
                    .users()
                    .putRules(
                            old,
                            "shop",
                            List.of(
                                    Rule.allow(Resource.parse("Topic:orders"), Action.PUB),
                                    Rule.allow(Resource.parse("Group:shop"), Action.SUB)));
            String between = " -f " + old + " -t " + fresh;

            for (String plan : PLANS) {
                assertTrue(done(cluster, plan).contains(fresh + " may refuse shop: "), plan);
            }
            assertTrue(run(cluster, "migrate --dryRun" + between).err().contains("refuse shop"));
            awaitDoctor(cluster, "differ in these users or their rules: shop");

            done(cluster, "copyUser -u shop" + between);
            assertTrue(done(cluster, PLANS.get(0)).contains("may refuse shop"), "it has no rules");

            done(cluster, "copyAcl" + between);
            done(cluster, "createAcl -s User:shop -r Topic:orders -a Pub -d Allow -b " + fresh);
            for (String plan : PLANS) {
                assertFalse(done(cluster, plan).contains("refuse shop"), plan);
            }
            assertFalse(run(cluster, "doctor").out().contains("these users"));
            assertEquals("", run(cluster, "listAcl -c DefaultCluster").err(), "in another order");

            done(cluster, "updateUser -u shop -s disable -b " + fresh);
            awaitDoctor(cluster, "differ in these users or their rules: shop");

            String open = cluster.startBroker("open", "authorizationEnabled=false");
            assertTrue(
                    done(cluster, "topicMove -t orders --to open --dryRun")
                            .contains(open + " has no access control"));
            assertTrue(run(cluster, "listUser -c DefaultCluster").err().contains("differ"));
        }
    }

    @Test
    void doctorComparesPasswordsAndCopiesNone() {
        try (var cluster = ConsoleCluster.guarded(home)) {
            String stale = cluster.admin().cluster().master("broker-a").address();
            String other = cluster.startBroker("broker-b");
            for (String user : List.of("audit", "billing", "shop", "stock", "web")) {
                done(cluster, "createUser -c DefaultCluster -p leaked-password -u " + user);
            }
            assertFalse(run(cluster, "doctor").out().contains("unlike-users"));

            done(cluster, "updateUser -u shop -p the-next-password -b " + other);
            done(cluster, "updateUser -u audit -p the-next-password -b " + other);

            awaitDoctor(
                    cluster, "other passwords than " + stale + " for these users: audit, shop.");
            CommandLineRun warned = run(cluster, "doctor");
            assertEquals(4, warned.exitCode());
            assertFalse(warned.out().contains("mqadmin copyUser"), warned::toString);

            done(cluster, "updateUser -u shop -p the-next-password -c DefaultCluster");
            done(cluster, "updateUser -u audit -p the-next-password -c DefaultCluster");
            assertFalse(run(cluster, "doctor").out().contains("unlike-users"));
        }
    }

    private static void awaitDoctor(ConsoleCluster cluster, String words) {
        Deadline.await(
                () -> run(cluster, "doctor").out().replaceAll("\\s+", " ").contains(words),
                () -> run(cluster, "doctor").toString());
    }

    private static String done(ConsoleCluster cluster, String line) {
        CommandLineRun run = run(cluster, line);
        assertEquals(0, run.exitCode(), run::toString);
        return run.out();
    }

    private static CommandLineRun run(ConsoleCluster cluster, String line) {
        return CommandLineRun.in(
                Map.of(
                        "NAMESRV_ADDR",
                        cluster.nameServers(),
                        Credentials.ACCESS_KEY_VARIABLE,
                        ConsoleCluster.ROOT.accessKey(),
                        Credentials.SECRET_KEY_VARIABLE,
                        ConsoleCluster.ROOT.secretKey()),
                line.split(" "));
    }
}
