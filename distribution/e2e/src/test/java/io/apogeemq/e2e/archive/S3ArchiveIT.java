package io.apogeemq.e2e.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.mqstore.MqStore;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.e2e.replication.BrokerGroup;
import io.apogeemq.e2e.replication.Patience;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.ArchiveStatus;
import io.apogeemq.store.archive.ArchiveLocation;
import io.apogeemq.store.archive.ObjectStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Archives to a real S3 server, which hangs while masters are killed or replaced. */
@Nightly
class S3ArchiveIT {

    private static final Path FOLDER = Install.folderFor(S3ArchiveIT.class);
    private static final String TOPIC = "shop|eu%Orders"; // both signs are escaped in a URL

    private static SeaweedFs s3;

    @TempDir Path directory;
    private BrokerGroup group;
    private AdminClient admin;
    private final List<String> sent = new ArrayList<>();

    @BeforeAll
    static void startServer(@TempDir Path data) throws IOException {
        s3 = new SeaweedFs(data);
    }

    @AfterAll
    static void stopServer() {
        if (s3 != null) {
            s3.close();
        }
    }

    @BeforeEach
    void start() {
        SeaweedFs.SDK_PROPERTIES.forEach(System::setProperty);
        group = new BrokerGroup(directory);
        admin = AdminClient.connect(group.nameServers());
    }

    @AfterEach
    void stop() {
        s3.thaw();
        admin.close();
        group.close();
    }

    private static Map<String, String> settings(String place) {
        return Map.of(
                "archiveLocation", place,
                "archiveEndpoint", s3.endpoint(),
                "archiveRegion", SeaweedFs.REGION,
                "archiveMaxDelay", "0",
                "archiveDeleteDelay", "0",
                "cleanResourceInterval", "100",
                "brokerClusterName", "Cluster",
                "brokerIP1", "127.0.0.1",
                "brokerIP2", "127.0.0.1");
    }

    private static String[] words(String place) {
        return Patience.with(
                settings(place).entrySet().stream().map(Object::toString).toArray(String[]::new));
    }

    @Test
    void aMasterThatIsKilledDuringAnUploadArchivesEachMessageOnce() {
        String place = "s3://" + SeaweedFs.BUCKET + "/killed";
        String options =
                SeaweedFs.SDK_PROPERTIES.entrySet().stream()
                        .map(it -> "-D" + it)
                        .collect(Collectors.joining(" "));
        try (var broker =
                ServerProcess.broker(
                        Install.shared(),
                        FOLDER.resolve("broker-a"),
                        group.nameServers(),
                        settings(place),
                        options)) {
            createTopicAndArchive(broker.address());
            s3.freeze();
            sendAndAwaitUpload(broker.address());

            broker.kill();
            s3.thaw();
            broker.start();
            until(() -> run("topicRoute", "-t", TOPIC).exitCode() == 0);
            send(50);
            awaitArchived(broker.address());

            assertEquals(sent, dump(place));
            assertEquals(List.of(), broker.logged("ERROR"));
        }
    }

    @Test
    void anUploadThatHangsDelaysNoFailoverAndADeletedTopicLosesItsObjects() {
        String place = "s3://" + SeaweedFs.BUCKET + "/elected/";
        BrokerServer a = group.startElected("a", words(place));
        group.awaitMaster(a, 0);
        BrokerServer b = group.startElected("b", words(place));
        group.awaitMaster(a, 1);
        createTopicAndArchive(a.address());
        s3.freeze();
        sendAndAwaitUpload(a.address());

        group.stop("a");
        group.awaitMaster(b, 0);
        send(50);
        s3.thaw();
        awaitArchived(b.address());
        assertEquals(sent, dump(place));

        group.admin("deleteTopic", "--dropUnconsumed", "-c", "Cluster", "-t", TOPIC);
        until(() -> status(b.address()).topics().stream().allMatch(it -> it.objects() == 0));
        // The hanging upload may have arrived after all. Its topic stays listed until it is
        // removed.
        status(b.address())
                .foreign()
                .forEach(it -> group.admin("archiveRemove", "-b", b.address(), "-f", it.folder()));
        until(() -> status(b.address()).topics().isEmpty());
        until(() -> status(b.address()).removals().isEmpty());
        assertEquals(List.of(), dump(place));
    }

    @Test
    void doctorNamesAWrongBucketAndWrongCredentialsAndNothingIsDeleted() {
        String place = "s3://" + SeaweedFs.BUCKET + "/wrong";
        BrokerServer first = group.start("a", words(place));
        group.awaitMaster(first, 0);
        createTopicAndArchive(first.address());
        group.stop("a");

        group.awaitMaster(group.start("a", words("s3://missing/wrong")), 0);
        until(() -> run("doctor").out().contains("NoSuchBucket"));
        group.admin("deleteTopic", "--dropUnconsumed", "-c", "Cluster", "-t", TOPIC);
        group.stop("a");
        System.setProperty("aws.secretAccessKey", "wrong");
        BrokerServer last = group.start("a", words(place));
        until(() -> run("doctor").out().contains("SignatureDoesNotMatch"));
        assertTrue(status(last.address()).topics().get(0).objects() > 0);
        group.stop("a");

        SeaweedFs.SDK_PROPERTIES.forEach(System::setProperty);
        assertEquals(sent, dump(place));
    }

    @Test
    void aMarkerOfATakeoverStopsTheMasterButNoDumpOrAdoption() throws IOException {
        String place = "s3://" + SeaweedFs.BUCKET + "/replaced";
        BrokerServer first = group.start("a", words(place));
        group.awaitMaster(first, 0);
        createTopicAndArchive(first.address());
        String folder = status(first.address()).topics().get(0).folder();
        group.stop("a");
        try (ObjectStore bucket =
                new ArchiveLocation(place, s3.endpoint(), SeaweedFs.REGION, true).open()) {
            bucket.put(
                    folder.substring(0, folder.indexOf(TOPIC))
                            + ".takeovers/00000000004294967296-west%2F1.site",
                    List.of(new byte[] {'\n'}));
        }
        assertEquals(sent, dump(place));

        BrokerServer empty = group.start("b", words(place));
        until(() -> status(empty.address()).problems().toString().contains("by force"));
        group.admin("archiveRelease", "-b", empty.address());
        group.admin("archiveAdopt", "-b", empty.address(), "--all");
        until(() -> run("topicRoute", "-t", TOPIC).exitCode() == 0);
        send(50);
        awaitArchived(empty.address());
        assertEquals(sent, dump(place));
    }

    private void createTopicAndArchive(String master) {
        until(
                () ->
                        run("updateTopic", "-c", "Cluster", "-t", TOPIC, "-a", "+retention=400d")
                                        .exitCode()
                                == 0);
        send(50);
        awaitArchived(master);
    }

    private void send(int count) {
        try (Producer producer =
                Producer.builder()
                        .nameServers(group.nameServers())
                        .group("P")
                        .sendTimeout(Duration.ofSeconds(30))
                        .build()) {
            for (int i = 0; i < count; i++) {
                String body = "%06d".formatted(sent.size()) + "x".repeat(1000);
                producer.send(Message.builder(TOPIC).body(body).build());
                sent.add(body);
            }
        }
    }

    private void sendAndAwaitUpload(String master) {
        send(50);
        until(() -> !rows(master).get("apogee.archiveUploading").isEmpty());
    }

    private Map<String, String> rows(String master) {
        return admin.cluster().brokerStatus(master);
    }

    private void awaitArchived(String master) {

        until(() -> status(master).topics().get(0).waitingMessages() == 0);
    }

    private ArchiveStatus status(String master) {
        return admin.cluster().archiveStatus(master);
    }

    private CommandLineRun run(String... words) {
        return CommandLineRun.in(Map.of("NAMESRV_ADDR", group.nameServers()), words);
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(90)).until(condition);
    }

    /** The bodies, sorted. */
    private static List<String> dump(String place) {
        var out = new ByteArrayOutputStream();
        String[] words = {
            "dump", "--archive", place, "--endpoint", s3.endpoint(), "--region", SeaweedFs.REGION
        };
        assertEquals(0, MqStore.run(words, new PrintStream(out, true, UTF_8), System.err));
        return out.toString(UTF_8)
                .lines()
                .map(it -> WireJson.object(it).requireString("body"))
                .sorted()
                .toList();
    }
}
