package io.apogeemq.e2e.archive;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.e2e.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Apache's consumer keeps running while a broker loses its store and adopts its archive. */
@GateOnly
class LostStoreIT {
    private static final Path FOLDER = Install.folderFor(LostStoreIT.class);
    private static final String SCENARIO = "running";

    private String nameServers;
    private int sent;

    @Test
    void itSkipsNoMessageThatGetsTheOffsetOfALostOne() throws Exception {
        Path archive = Files.createDirectories(FOLDER.resolve("archive"));
        var settings = Map.of("archiveLocation", archive.toString(), "archiveMaxDelay", "0");
        Install install = Install.shared();
        try (ServerProcess namesrv = ServerProcess.namesrv(install, FOLDER.resolve("namesrv"));
                ServerProcess broker =
                        ServerProcess.broker(
                                install, FOLDER.resolve("broker-a"), namesrv.address(), settings);
                PeerProcess apache =
                        PeerProcess.start(
                                Peer.ROCKETMQ_5, FOLDER.resolve("clients"), namesrv.address());
                AdminClient admin =
                        AdminClient.connect(
                                namesrv.address(), it -> it.requestTimeout(Deadline.LONG))) {
            nameServers = namesrv.address();
            String address = broker.address();
            admin.topics().update(address, TopicConfig.of("Orders", 1, 1, 6), "+retention=400d");
            send(100);
            await().atMost(Deadline.LONG).until(() -> isArchived(admin, address));
            Path away = Files.move(archive, FOLDER.resolve("away"));
            send(50);
            apache.begin(SCENARIO);
            apache.say("" + sent);
            apache.awaitNote(SCENARIO, "suspended");

            broker.kill();
            Files.move(broker.folder().resolve("store"), FOLDER.resolve("lost"));
            Files.move(away, archive);
            broker.start();
            CommandLineRun adoption =
                    CommandLineRun.in(
                            Map.of("NAMESRV_ADDR", nameServers),
                            "archiveAdopt",
                            "-b",
                            address,
                            "--all");
            assertEquals(0, adoption.exitCode(), adoption::toString);
            send(80);
            apache.say("" + sent);

            assertEquals(230, PeerProcess.number(apache.end(SCENARIO), "keys="));
        }
    }

    private static boolean isArchived(AdminClient admin, String broker) {
        return admin.cluster().brokerStatus(broker).get("dispatchBehindBytes").equals("0")
                && admin.cluster().archiveStatus(broker).topics().get(0).waitingMessages() == 0;
    }

    private void send(int messages) {
        try (Producer producer =
                Producer.builder()
                        .nameServers(nameServers)
                        .group("P")
                        .sendTimeout(Deadline.LONG)
                        .build()) {
            for (int end = sent + messages; sent < end; sent++) {
                producer.send(Message.builder("Orders").keys("" + sent).body("order").build());
            }
        }
    }
}
