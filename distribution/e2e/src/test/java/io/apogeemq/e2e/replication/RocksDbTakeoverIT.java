package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.ApacheBroker;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * A master and two slaves that keep tables, queues, timers and transactions in RocksDB are replaced as
 * the manual says, while clients send and consume.
 */
@Nightly
class RocksDbTakeoverIT {
    private static final Path FOLDER = Install.folderFor(RocksDbTakeoverIT.class);

    private Takeover set;

    @Test
    void nothingAcknowledgedIsLostAndNoGroupSkipsAMessage() throws Exception {
        try (Takeover takeover = new Takeover(FOLDER)) {
            set = takeover;
            ApacheBroker master = member("ASYNC_MASTER", 0).start();
            List<ApacheBroker> slaves = List.of(member("SLAVE", 1), member("SLAVE", 2));
            Takeover.together(slaves, ApacheBroker::start);
            BrokerContents contents = set.admin().cluster().contents(master.address());
            sendOddMessages(master);
            try (LiveTraffic live = new LiveTraffic(set.nameServers())) {
                Traffic traffic = new Traffic(set.nameServers());
                List<String> early = traffic.send(0, 300);
                assertEquals(early, traffic.consumeAndCommit("Stopped", early.size()));
                List<String> late = traffic.send(300, 300);
                live.awaitAll();
                String way = set.run(4, "mqadmin", "migrateCheck");
                assertTrue(
                        way.contains("offline swap, the slaves first")
                                && way.contains("mqstore adopt"),
                        way);

                Takeover.together(slaves, this::exportAndStop);
                for (ApacheBroker slave : slaves) {
                    set.startOurs(adopt(slave));
                }
                live.awaitAll();
                set.run(
                        0,
                        "mqadmin",
                        "updateBrokerConfig -b "
                                + master.address()
                                + " -k startAcceptSendRequestTimeStamp -v 32503680000000");
                exportAndStop(master);
                // As retention does; Apache's first looks a minute after its start.
                Files.delete(Takeover.store(master).resolve("commitlog/00000000000000000000"));
                set.startOurs(adopt(master));
                set.awaitMaster(master.address());

                live.awaitAll();
                assertEquals(late, traffic.consumeAndCommit("Stopped", late.size()));
                assertEquals(3, contents.nextOffset("Expired", 0));
                assertEquals(
                        2, contents.nextOffset("Ended", 0), "one commit and one timer, each once");
                assertEquals(
                        1,
                        set.admin()
                                .timers()
                                .next(master.address(), "Ended", 0, 10)
                                .timers()
                                .size());
                for (ApacheBroker slave : slaves) {
                    BrokerContents copy = set.admin().cluster().contents(slave.address());
                    long end = contents.maxOffset("Live", 0);
                    Deadline.await(
                            () -> copy.maxOffset("Live", 0) >= end,
                            () -> slave.address() + " does not follow");
                }
            }
        }
    }

    private ApacheBroker member(String role, int id) {
        return set.member(
                Map.of(
                        "brokerRole", role,
                        "brokerId", Integer.toString(id),
                        "storeType", "defaultRocksDB",
                        "timerRocksDBEnable", "true",
                        "timerStopEnqueue", "true",
                        "transRocksDBEnable", "true",
                        "transWriteOriginTransHalfEnable", "false"));
    }

    /** "Expired" has messages only in the first log file. "Ended" gets timers and transactions. */
    private void sendOddMessages(ApacheBroker master) {
        for (String topic : List.of("Expired", "Filler", "Ended")) {
            set.admin()
                    .topics()
                    .update(
                            master.address(),
                            TopicConfig.of(topic, 1, 1, QueuePermission.READ_WRITE));
            Deadline.await(
                    () -> set.admin().topics().findRoute(topic).isPresent(),
                    () -> "no route of " + topic);
        }
        Producer.Builder settings = Producer.builder().nameServers(set.nameServers()).group("Odd");
        byte[] filler = new byte[90_000];
        new Random(1).nextBytes(filler);
        try (Producer producer = settings.build();
                var transactions =
                        TransactionProducer.builder()
                                .sending(settings)
                                .checker(half -> TransactionState.ROLLBACK)
                                .build()) {
            for (int i = 0; i < 3; i++) {
                producer.send(Message.builder("Expired").body("old").build());
            }
            for (int i = 0; i <= Takeover.LOG_FILE_BYTES / filler.length; i++) {
                producer.send(Message.builder("Filler").body(filler).build());
            }
            for (Duration delay : List.of(Duration.ofSeconds(2), Duration.ofHours(1))) {
                producer.send(Message.builder("Ended").body("timer").deliverAfter(delay).build());
            }
            for (TransactionState end :
                    List.of(TransactionState.COMMIT, TransactionState.ROLLBACK)) {
                transactions.send(Message.builder("Ended").body("transaction").build(), id -> end);
            }
        }
    }

    private void exportAndStop(ApacheBroker member) {
        set.run(
                0,
                "mqadmin",
                "exportMetadata -b "
                        + member.address()
                        + " --forStore -f "
                        + set.word(export(member)));
        member.stop();
    }

    private Path adopt(ApacheBroker member) throws IOException {
        Path file = set.ourFile(member, Map.of());
        set.run(
                0,
                "mqstore",
                "adopt "
                        + set.word(Takeover.store(member))
                        + " -c "
                        + set.word(file)
                        + " --tables "
                        + set.word(export(member)));
        String verdict = set.run(0, "mqstore", "verify " + set.word(Takeover.store(member)));
        assertTrue(verdict.contains("the store is sound"), verdict);
        return file;
    }

    private static Path export(ApacheBroker member) {
        return member.configFile().resolveSibling("export");
    }
}
