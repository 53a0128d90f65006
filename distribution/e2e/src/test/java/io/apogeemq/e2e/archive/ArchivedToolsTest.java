package io.apogeemq.e2e.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.e2e.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console and mqadmin, with a group that stands in the archive. Both signs of the names are escaped in a URL. */
@Live
@GateOnly
class ArchivedToolsTest {
    private static final String TOPIC = "shop|eu%Orders";
    private static final String GROUP = "shop|eu%Reports";
    private static final String TOPIC_PAGE = "/topics/shop%7Ceu%25Orders";
    private static final String GROUP_PAGE = "/groups/shop%7Ceu%25Reports";
    private static final String RESET = "resetOffsetByTime -g " + GROUP + " -t " + TOPIC + " -s ";

    @TempDir Path directory;
    private ConsoleCluster cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void showWhatTheyCanWhileTheArchiveIsDownAndAllWhenItIsBack() throws IOException {
        Path archive = directory.resolve("archive");
        cluster = new ConsoleCluster(directory, ArchivedLog.settings(archive));
        String broker = cluster.admin().cluster().masters().get(0).address();
        assertSays(
                "", "updateTopic -b " + broker + " -t " + TOPIC + " -r 2 -w 2 -a +retention=400d");
        assertSays("", "updateSubGroup -b " + broker + " -g " + GROUP);
        assertSays("", RESET + "0");
        SendReceipt old;
        try (Producer producer =
                Producer.builder().nameServers(cluster.nameServers()).group("P").build()) {
            old = producer.send(Message.builder(TOPIC).keys("old-key").body("old-body").build());
            producer.send(Message.builder(TOPIC).body("other-queue").build());
            ArchivedLog.deleteFirstFile(cluster.admin(), broker);
            for (int i = 0; i < 8; i++) { // the console reads four of a queue at once
                producer.send(Message.builder(TOPIC).body("new-body").build());
            }
        }
        Deadline.await(() -> lag() == 10, () -> "the lag is " + lag());

        Path away = Files.move(archive, directory.resolve("away"));
        assertOverviews(broker);
        assertShows("new-body", TOPIC_PAGE + "/messages");
        assertShows("be read", TOPIC_PAGE + "/messages");
        assertShows("be read", TOPIC_PAGE + "/messages?key=old-key");
        for (String line :
                new String[] {
                    "queryMsgById -t " + TOPIC + " -i " + old.offsetMessageId(),
                    "queryMsgByKey -t " + TOPIC + " -k old-key",
                    "printMsg -t " + TOPIC
                }) {
            CommandLineRun run = run(line);
            assertTrue(
                    run.exitCode() == 1 && run.err().contains("archive can't be read"), line + run);
        }

        Files.move(away, archive);
        Deadline.await(() -> run("printMsg -t " + TOPIC).exitCode() == 0, () -> "still unreadable");
        assertOverviews(broker);
        assertShows("old-body", TOPIC_PAGE + "/messages");
        assertShows("old-body", TOPIC_PAGE + "/messages?key=old-key");
        assertShows("old-body", "/messages/" + old.offsetMessageId());
        assertShows("old-body", "/messages/" + old.messageId() + "?topic=shop%7Ceu%25Orders");
        assertSays(old.messageId(), "queryMsgByKey -t " + TOPIC + " -k old-key");
        assertSays("old-key", "queryMsgByUniqueKey -t " + TOPIC + " -i " + old.messageId());
        assertSays("", RESET + "now");
        assertEquals(0, lag());
        assertShows(
                "\"repeated\":10",
                "/api/v1" + GROUP_PAGE + "/reset?to=EARLIEST&topic=shop%7Ceu%25Orders");
        assertSays("", RESET + "0");
        assertSays("", "queryMsgById -s true -t " + TOPIC + " -i " + old.offsetMessageId());
        Deadline.await(() -> lag() == 11, () -> "the lag is " + lag());
    }

    private void assertOverviews(String broker) {
        assertSays("broker-a", "topicStatus -t " + TOPIC);
        assertSays(TOPIC, "consumerProgress -g " + GROUP);
        assertSays(GROUP, "brokerConsumeStats -b " + broker);
        assertShows("broker-a", TOPIC_PAGE);
        assertShows(TOPIC, GROUP_PAGE);
        assertShows(GROUP, GROUP_PAGE + "/explanation");
    }

    private long lag() {
        return cluster.admin().groups().progress(GROUP, TOPIC).behind();
    }

    private void assertShows(String part, String path) {
        String page = cluster.http().text(path);
        assertTrue(page.contains(part), page);
    }

    private void assertSays(String part, String line) {
        CommandLineRun run = run(line);
        assertTrue(run.exitCode() == 0 && run.out().contains(part), line + run);
    }

    private CommandLineRun run(String line) {
        return CommandLineRun.in(
                Map.of("NAMESRV_ADDR", cluster.nameServers()), line.split(" ", -1));
    }
}
