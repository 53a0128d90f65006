package io.apogeemq.e2e.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.mqstore.MqStore;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.client.consumer.PullConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.ApacheBroker;
import io.apogeemq.e2e.ApacheRelease;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.remoting.server.TestPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Imports the store of a DLedger broker of 4.x, which has taken batches from four producers in one
 * queue, before and after a restart. Release 4.8.0 numbers such records wrongly, and never
 * serves some of them.
 */
@Nightly
class ImportFrom4IT {
    private static final Path FOLDER = Install.folderFor(ImportFrom4IT.class);
    private static final MessageQueue QUEUE = new MessageQueue("orders", "broker-a", 0);
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "brokerName",
                    QUEUE.brokerName(),
                    "mappedFileSizeCommitLog",
                    Integer.toString(256 << 10),
                    "mappedFileSizeConsumeQueue",
                    "20000",
                    "maxMessageSize",
                    Integer.toString(64 << 10),
                    "maxHashSlotNum",
                    "1000",
                    "maxIndexNum",
                    "20000");

    private final int namesrvPort = TestPorts.next();
    private final String nameServers = "127.0.0.1:" + namesrvPort;
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();

    @ParameterizedTest
    @EnumSource(names = {"V4_8", "V4_9"})
    @SuppressWarnings("try") // the NameServer only has to run
    void everyAcknowledgedMessageIsImportedInOrder(ApacheRelease release) {
        Path folder = FOLDER.resolve(release.name());
        Path home = folder.resolve(QUEUE.brokerName());
        try (OsProcess namesrv = release.namesrv(folder, namesrvPort);
                AdminClient admin = AdminClient.connect(nameServers);
                ApacheBroker theirs =
                        new ApacheBroker(release, folder, nameServers, withDLedger())) {
            for (String round : List.of("first", "second")) {
                theirs.start();
                awaitQueue(admin, theirs.address());
                sendBatches(round);
                if (round.equals("first")) {
                    theirs.stop();
                }
            }
            List<String> before = served();
            int committed = before.size() / 2;
            try (PullConsumer group = group()) {
                group.commit(Map.of(QUEUE, (long) committed));
            }
            theirs.stop();

            String store = home.resolve("store").toString();
            mqstore(
                    "import",
                    store,
                    "--from",
                    folder.resolve("store").toString(),
                    "-c",
                    theirs.configFile().toString());

            try (ServerProcess ours =
                    ServerProcess.broker(Install.shared(), home, nameServers, SETTINGS)) {
                awaitQueue(admin, ours.address());
                List<String> after = served();
                System.out.printf(
                        "%s acknowledged=%d served=%d imported=%d%n",
                        release, acknowledged.size(), before.size(), after.size());
                assertIterableEquals(new TreeSet<>(acknowledged), after.stream().sorted().toList());
                assertIterableEquals(
                        before, after.stream().filter(Set.copyOf(before)::contains).toList());
                try (PullConsumer group = group()) {
                    int resumed = group.committed(QUEUE).orElseThrow().intValue();
                    assertIterableEquals(before.subList(0, resumed), after.subList(0, resumed));
                    assertTrue(
                            release == ApacheRelease.V4_8
                                    ? resumed <= committed
                                    : resumed == committed,
                            "resumes at " + resumed);
                }
                assertEquals(List.of(), ours.logged("ERROR"));
                ours.stop();
            }
            mqstore("verify", store);
        }
    }

    private PullConsumer group() {
        PullConsumer group =
                PullConsumer.builder().nameServers(nameServers).group("halfway").build();
        group.assign(List.of(QUEUE));
        return group;
    }

    private static Map<String, String> withDLedger() {
        Map<String, String> settings = new HashMap<>(SETTINGS);
        settings.put("enableDLegerCommitLog", "true");
        settings.put("dLegerGroup", QUEUE.brokerName());
        settings.put("dLegerPeers", "n0-127.0.0.1:" + TestPorts.next());
        settings.put("dLegerSelfId", "n0");
        settings.put("sendMessageThreadPoolNums", "4");
        settings.put("waitTimeMillsInSendQueue", "10000");
        return settings;
    }

    private static void awaitQueue(AdminClient admin, String broker) {
        Deadline.await(
                () -> admin.cluster().brokerAt(broker).filter(BrokerNode::isMaster).isPresent(),
                () -> "not the master: " + broker);
        admin.topics()
                .update(broker, TopicConfig.of(QUEUE.topic(), 1, 1, QueuePermission.READ_WRITE));
        Deadline.await(() -> admin.topics().findRoute(QUEUE.topic()).isPresent(), () -> "no route");
    }

    private void sendBatches(String round) {
        Stream.of("a", "b", "c", "d")
                .map(
                        name ->
                                CompletableFuture.runAsync(
                                        () -> produce(round + '-' + name),
                                        task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void produce(String name) {
        try (Producer producer = Producer.builder().nameServers(nameServers).group(name).build()) {
            for (int first = 0; first < 600; first += 10) {
                List<String> bodies =
                        IntStream.range(first, first + 10).mapToObj(i -> name + i).toList();
                producer.send(
                        bodies.stream()
                                .map(it -> Message.builder(QUEUE.topic()).body(it).build())
                                .toList());
                acknowledged.addAll(bodies);
            }
        }
    }

    /** By their place in the queue, whatever offset the records name. */
    private List<String> served() {
        List<String> bodies = new ArrayList<>();
        try (AdminClient admin = AdminClient.connect(nameServers)) {
            TopicReader reader = admin.reader(QUEUE.topic());
            for (long end = reader.maxOffset(QUEUE); bodies.size() < end; ) {
                List<MessageExt> more = reader.pull(QUEUE, bodies.size(), 32).messages();
                assertFalse(more.isEmpty(), "nothing at " + bodies.size() + " of " + end);
                more.forEach(it -> bodies.add(MixedTraffic.name(it)));
            }
        }
        return bodies;
    }

    private static void mqstore(String... words) {
        assertEquals(0, MqStore.run(words, System.out, System.out), words[0]);
    }
}
