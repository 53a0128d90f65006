package io.apogeemq.e2e.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.KeySearch;
import io.apogeemq.client.consumer.LeasedMessage;
import io.apogeemq.client.consumer.PullConsumer;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.protocol.admin.ArchiveStatus;
import io.apogeemq.remoting.protocol.replica.SiteSwitch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Stores that earlier releases wrote open with everything in them; see {@code src/test/stores}. */
@Live
class ReleasedStoresTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir Path directory;
    private BrokerGroup group;
    private long writtenMillis;

    @BeforeEach
    void start() {
        group = new BrokerGroup(directory);
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void opensTheFirstFormat() throws IOException {
        unpack("ce82f747");
        BrokerServer broker = group.start("a");
        group.awaitMaster(broker, 0);

        assertHasMessagesAndTables(broker);
        assertGoesOn(broker);
    }

    @ParameterizedTest
    @CsvSource({
        "4a1c2a15, :30911, :30921",
        "eddd2939, :30911, :30921",
        "2b085aa1, :10711, :10721",
        "246c7422, :10711, :10721"
    })
    void opensAnElectedGroupWithWaitingMessages(String release, String portOfA, String portOfB)
            throws IOException {
        unpack(release);
        List<String> epochs = epochs("a");
        String members =
                await().atMost(PATIENCE)
                        .ignoreExceptionsInstanceOf(AssertionError.class)
                        .until(
                                () ->
                                        group.admin(
                                                "getSyncStateSet",
                                                "-a",
                                                group.controllerAddress(),
                                                "-b",
                                                "group"),
                                it -> !it.isEmpty());
        assertTrue(
                members.contains("#MasterEpoch\t2")
                        && members.contains(portOfA)
                        && members.contains(portOfB),
                members);
        BrokerServer master = group.startElected("a", settings());
        group.awaitMaster(master, 0);

        assertHasMessagesAndTables(master);
        assertKeys(master, "Later", "committed", "past-level", "past-timer");
        assertKeys(master, "%DLQ%Failing", "committed");
        assertEquals(0, group.messages(master, "%RETRY%Failing", 1));

        assertDeliversWhatWaits("a");

        BrokerServer slave = group.startElected("b", settings());
        group.awaitMaster(group.member("a"), 1);
        group.stop("a");
        group.awaitMaster(slave, 0);

        assertHasMessagesAndTables(slave);
        assertGoesOn(slave);
        assertHasDeliveredWhatWaited(slave);
        assertEquals(epochs, epochs("b").subList(0, epochs.size()));
    }

    @Test
    void aStoredSlaveDeliversTheTimersAfterAFailover() throws IOException {
        unpack("246c7422");
        BrokerServer master = group.startElected("a", settings());
        group.awaitMaster(master, 0);
        BrokerServer slave = group.startElected("b", settings());
        group.awaitMaster(master, 1);
        group.stop("a");
        group.awaitMaster(slave, 0);

        assertDeliversWhatWaits("b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2b085aa1", "246c7422"})
    void opensTwoSitesWithTheirArchiveAndLeases(String release) throws IOException {
        unpack(release);
        String[] ofStandby = settings("standbyOf=" + group.nameServers());
        try (BrokerGroup far = new BrokerGroup(directory);
                AdminClient admin =
                        AdminClient.connect(
                                group.nameServers(), it -> it.requestTimeout(PATIENCE))) {
            far.setTime(writtenMillis + 60_000);
            BrokerServer standby = far.start("standby", ofStandby);
            TwoSites.until(() -> admin.sites().status(standby.address()).isStandby());
            assertHasListedQueues(standby); // before it can copy anything
            assertEquals(
                    SiteSwitch.Step.TAKEN_OVER,
                    admin.sites().status(standby.address()).lastSwitch().step());

            BrokerServer master = group.startElected("a", settings());
            group.awaitMaster(master, 0);
            assertEquals(
                    "" + BrokerGroup.LOG_FILE_BYTES, group.rows(master).get("commitLogMinOffset"));
            KeySearch search = new KeySearch("Kept", Optional.empty(), 8, 0, writtenMillis);
            assertEquals(1, admin.messages().byKey(search, "archived0").messages().size());
            assertArchiveLacks(3, admin, master);
            assertPops(group, "Workers", "Jobs", "high:0", "middle:0", "low:0");
            assertPops(group, "ByKey", "Keyed", "free:0");
            assertPops(group, "Agents", "Sessions", "free:0");

            await().atMost(PATIENCE)
                    .untilAsserted(() -> far.admin("standbyPromote", "-b", standby.address()));
            group.stop("a");
            far.stop("standby");
            far.setTime(writtenMillis + Duration.ofHours(2).toMillis());
            BrokerServer promoted = far.start("standby", ofStandby);
            far.awaitMaster(promoted, 0);

            assertPops(far, "Workers", "Jobs", "leased:1");
            assertPops(far, "ByKey", "Keyed", "leased:1", "behind:0");
            assertPops(far, "Agents", "Sessions", "leased:1", "behind:0");
            assertArchiveLacks(0, admin, promoted);
            assertHasListedQueues(promoted);
            far.admin("storeVerify", "-b", promoted.address());
        }
    }

    private String[] settings(String... more) {
        List<String> settings = new ArrayList<>(List.of(more));
        settings.add("mappedFileSizeTimerLog=4096");
        settings.add("transactionCheckInterval=200");
        settings.add("transactionCheckMax=1000");
        if (Files.exists(directory.resolve("archive"))) {
            settings.add("archiveLocation=" + directory.resolve("archive"));
        }
        return Patience.with(settings.toArray(String[]::new));
    }

    private void assertHasListedQueues(BrokerServer broker) throws IOException {
        List<String> expected = Files.readAllLines(directory.resolve("queues.txt"));
        List<String> queues = expected.stream().map(it -> it.split(" ", 2)[0]).distinct().toList();
        assertEquals(expected, QueueListing.of(broker.address(), queues));
    }

    /** So many messages of each of the two archived topics are only in the log. */
    private static void assertArchiveLacks(long messages, AdminClient admin, BrokerServer master) {
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> {
                            ArchiveStatus status = admin.cluster().archiveStatus(master.address());
                            assertEquals(List.of(), status.problems());
                            assertEquals(List.of(), status.foreign());
                            assertEquals(
                                    List.of(messages, messages),
                                    status.topics().stream()
                                            .map(ArchiveStatus.Topic::waitingMessages)
                                            .toList());
                        });
    }

    /** Pops and acknowledges messages. Each is expected as {@code key:reconsumeTimes}. */
    private static void assertPops(
            BrokerGroup site, String name, String topic, String... expected) {
        boolean isLite = topic.equals("Sessions");
        SimpleConsumer.Builder builder =
                SimpleConsumer.builder()
                        .nameServers(site.nameServers())
                        .group(name)
                        .subscribe(topic)
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET);
        List<String> popped = new ArrayList<>();
        try (SimpleConsumer consumer = (isLite ? builder.lite() : builder).build()) {
            if (isLite) {
                consumer.liteTopics().subscribe(List.of("x", "y"));
            }
            await().pollInterval(Duration.ofMillis(1))
                    .atMost(PATIENCE)
                    .untilAsserted(
                            () -> {
                                for (LeasedMessage leased :
                                        consumer.receive(32, Duration.ofSeconds(1))) {
                                    MessageExt message = leased.message();
                                    popped.add(
                                            message.keys().get(0) + ":" + message.reconsumeTimes());
                                    consumer.ack(leased);
                                }
                                assertTrue(popped.size() >= expected.length, popped::toString);
                            });
        }
        assertEquals(List.of(expected), popped, name);
    }

    private void assertHasMessagesAndTables(BrokerServer broker) throws IOException {
        List<String> expected = Files.readAllLines(directory.resolve("messages.txt"));
        List<MessageExt> messages = read("Orders", expected.size());
        assertEquals(expected, messages.stream().map(ReleasedStoresTest::line).sorted().toList());
        for (MessageExt message : messages) {
            String found =
                    group.admin(
                            "queryMsgByKey",
                            "-t",
                            "Orders",
                            "-k",
                            message.keys().get(0),
                            "-b",
                            "0",
                            "-e",
                            Long.toString(writtenMillis));
            assertTrue(found.contains(message.msgId()), found);
        }
        if (Files.exists(directory.resolve("queues.txt"))) {
            assertHasListedQueues(broker);
        }
        assertEquals(15, group.committed(broker, "G", "Orders", 3));
        String settings = group.admin("getConsumerConfig", "-g", "G");
        assertTrue(settings.matches("(?s).*retryMaxTimes\\W+7\\b.*"), settings);
        assertFalse(group.admin("topicList").contains("Deleted"));
        Map<String, String> status = group.rows(broker);
        assertEquals("none", status.get("apogee.storeTroubles"));
        assertEquals("0", status.get("apogee.badQueueEntries"));
    }

    private void assertGoesOn(BrokerServer broker) {
        long before = group.messages(broker, "Orders", 3);
        new Traffic(group.nameServers()).send(100, 3);
        await().atMost(PATIENCE).until(() -> group.messages(broker, "Orders", 3) == before + 3);
        group.admin("storeVerify", "-b", broker.address());
    }

    /** Commits the open transaction, and restarts the master when all timers are due. */
    private void assertDeliversWhatWaits(String name) {
        BrokerServer master = group.member(name);
        try (TransactionProducer checker = group.transactions(message -> TransactionState.COMMIT)) {
            await(checker.group())
                    .atMost(PATIENCE)
                    .until(() -> group.messages(master, "Later", 1) > 3);
        }
        group.stop(name);
        group.setTime(writtenMillis + Duration.ofHours(61).toMillis());
        group.awaitMaster(group.startElected(name, settings()), 0);
        assertHasDeliveredWhatWaited(group.member(name));
    }

    private void assertHasDeliveredWhatWaited(BrokerServer broker) {
        assertKeys(
                broker,
                "Later",
                "committed",
                "far-timer",
                "level",
                "open",
                "past-level",
                "past-timer",
                "timer");
        assertKeys(broker, "%RETRY%Failing", "past-level", "past-timer");
    }

    private void assertKeys(BrokerServer broker, String topic, String... sorted) {
        assertEquals(
                List.of(sorted),
                read(topic, sorted.length).stream().map(it -> it.keys().get(0)).sorted().toList());
        assertEquals(sorted.length, group.messages(broker, topic, 1));
    }

    private List<MessageExt> read(String topic, int count) {
        List<MessageExt> messages = new ArrayList<>();
        try (PullConsumer reader =
                PullConsumer.builder().nameServers(group.nameServers()).group("Reader").build()) {
            List<MessageQueue> queues = reader.queuesOf(topic);
            reader.assign(queues);
            queues.forEach(reader::seekToBegin);
            await().pollInterval(Duration.ofMillis(1))
                    .atMost(PATIENCE)
                    .untilAsserted(
                            () -> {
                                messages.addAll(reader.poll(Duration.ofMillis(100)));
                                assertTrue(messages.size() >= count, messages::toString);
                            });
        }
        return messages;
    }

    /** The format of {@code messages.txt}. */
    private static String line(MessageExt message) {
        return "[%s, %s, %s, %s, %s, %s, %s, %s, %s]"
                .formatted(
                        message.queueId(),
                        message.queueOffset(),
                        message.offsetMsgId(),
                        message.msgId(),
                        message.storeTimestamp(),
                        message.tags().orElse(""),
                        message.keys(),
                        message.property("city").orElse(""),
                        MessageExt.crcOf(message.body()));
    }

    private List<String> epochs(String folder) throws IOException {
        List<String> lines =
                Files.readAllLines(directory.resolve(folder + "/data/store/epochFileCheckpoint"));
        return lines.subList(2, lines.size()); // behind count and checksum
    }

    /** Unpacks an archive, and sets the clock to a minute after it was written. */
    private void unpack(String release) throws IOException {
        try (ZipInputStream zip =
                new ZipInputStream(
                        Files.newInputStream(Path.of("src/test/stores", release + ".zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path target = directory.resolve(entry.getName()).normalize();
                assertTrue(target.startsWith(directory), entry::getName);
                if (entry.isDirectory()) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(zip, target);
                }
            }
        }
        writtenMillis =
                1000
                        * (Long.parseLong(
                                        Files.readString(directory.resolve("written.txt")).strip())
                                + 1);
        group.setTime(writtenMillis + 60_000);
    }
}
