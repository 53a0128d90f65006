package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands say what their user may not expect: a new name, or unread messages. */
@Live
class UnmeantChangesTest {
    @TempDir static Path home;
    private static TwoBrokers cluster;

    @BeforeAll
    static void start() {
        cluster = new TwoBrokers(home);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void anUpdateSaysThatItsNameIsNew() throws IOException {
        Path topics = Files.writeString(home.resolve("t.json"), "[{\"topicName\": \"listed\"}]");
        Path groups = Files.writeString(home.resolve("g.json"), "[{\"groupName\": \"listed\"}]");

        assertNewOnce("topic 'ordres'", "updateTopic -t ordres -a +retention=48h");
        assertNewOnce("group 'biling'", "updateSubGroup -g biling -r 3 --output json");
        assertNewOnce("topic 'listed'", "updateTopicList -f " + topics);
        assertNewOnce("group 'listed'", "updateSubGroupList -f " + groups);
    }

    @Test
    void aGroupThatIsCreatedOnTheWayIsCalledNew() {
        cluster.done("updateTopic -c DefaultCluster -t cloned");
        cluster.done("updateSubGroup -c DefaultCluster -g model");
        cluster.done("resetOffsetByTime -g model -t cloned -s 0");
        String clone = "cloneGroupOffset -s model -d copy -t cloned";

        assertEquals("", cluster.run(clone + " --dryRun").err());
        cluster.assertFails(0, "group 'copy' is new", clone);
        assertEquals("", cluster.run(clone).err());
        assertNewOnce("group 'poping'", "setConsumeMode -g poping -t cloned -m POP");
    }

    @Test
    void whatIsRefusedOrOnlySpreadsIsNotCalledNew() {
        String first = cluster.address("broker-a");
        for (String update : List.of("updateTopic -t spread", "updateSubGroup -g spread")) {
            assertTrue(cluster.run(update + " -b " + first).err().contains("is new on " + first));
            assertEquals("", cluster.run(update + " -c DefaultCluster").err());
        }
        String refused = cluster.run("updateTopic -c DefaultCluster -t odd -a +colour=red").err();
        assertFalse(refused.contains("is new"), refused);
    }

    @Test
    void aDryRunOfADeletionCountsAlsoWhereAGroupHasNeverRead() {
        cluster.done("updateTopic -c DefaultCluster -t orders -r 2 -w 2");
        for (String queue : List.of("broker-a -i 0", "broker-a -i 1", "broker-b -i 0")) {
            cluster.done("sendMessage -t orders -p x -b " + queue);
        }
        String dryRun = "deleteTopic -c DefaultCluster -t orders --dryRun";
        cluster.assertPrints("all may be unread", dryRun);
        String onFirst = " -b " + cluster.address("broker-a");
        cluster.done("updateSubGroup -g behind" + onFirst);
        cluster.done("resetOffsetByTime -g behind -t orders -s 0" + onFirst);
        cluster.done("updateSubGroup -c DefaultCluster -g done");
        cluster.done("resetOffsetByTime -g done -t orders -s now");
        cluster.done("updateTopic -c DefaultCluster -t orders -r 1 -w 2 --dropUnconsumed");

        String text = cluster.done(dryRun).replaceAll(" +", " ");
        JsonObject json = cluster.json(dryRun);

        assertTrue(text.contains("behind 3") && text.contains("done 0"), text);
        assertEquals(3, json.requireLong("messages"));
        assertEquals(3, json.requireObject("unread").requireLong("behind"));
        cluster.assertFails(0, "no topic 'absent'", dryRun.replace("orders", "absent"));
    }

    @Test
    void aDryRunOfADeletionCountsDelayedMessages() {
        cluster.done("updateTopic -c DefaultCluster -t later");
        try (var producer =
                Producer.builder().nameServers(cluster.nameServer()).group("shop").build()) {
            producer.send(
                    Message.builder("later")
                            .body("x")
                            .deliverAt(Instant.now().plusSeconds(3600))
                            .build());
        }
        String dryRun = "deleteTopic -c DefaultCluster -t later --dryRun";

        Deadline.await(
                () -> cluster.json(dryRun).requireLong("delayed") == 1, () -> cluster.done(dryRun));
    }

    private static void assertNewOnce(String what, String update) {
        CommandLineRun first = cluster.run(update + " -c DefaultCluster");
        CommandLineRun second = cluster.run(update + " -c DefaultCluster");

        assertEquals("note: " + what + " is new, and was created", first.err().strip());
        assertEquals(new CommandLineRun(0, first.out(), ""), second);
    }
}
