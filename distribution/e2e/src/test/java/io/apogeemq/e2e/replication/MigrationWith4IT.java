package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.mqstore.MqStore;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.ApacheBroker;
import io.apogeemq.e2e.ApacheRelease;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.e2e.upgrade.StoreReader;
import io.apogeemq.remoting.server.TestPorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * A broker name moves from Apache's 4.9.7 to our broker and back with {@code mqadmin migrate}, under a
 * NameServer of 4.9.7. A producer sends all the time, and transactions are open at each move.
 */
@Nightly
class MigrationWith4IT {
    private static final Path FOLDER = Install.folderFor(MigrationWith4IT.class);
    private static final String PAID = "Paid";
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "brokerName", "broker-a",
                    "mappedFileSizeCommitLog", Integer.toString(1 << 20),
                    "maxMessageSize", "100000",
                    "maxHashSlotNum", "1000",
                    "transactionTimeOut", "3000",
                    "transactionCheckInterval", "3000",
                    "transactionCheckMax", "1000");

    private final int namesrvPort = TestPorts.next();
    private final String nameServers = "127.0.0.1:" + namesrvPort;
    private final Traffic traffic = new Traffic(nameServers);
    private final List<String> sent = new ArrayList<>();
    private final List<String> committed = new ArrayList<>();

    @Test
    @SuppressWarnings("try") // the NameServer only has to run
    void nothingIsLostAndNoTransactionIsDeliveredAgain() throws Exception {
        Map<String, String> ofSlave = new HashMap<>(SETTINGS);
        ofSlave.putAll(Map.of("brokerRole", "SLAVE", "brokerId", "1"));
        try (OsProcess namesrv = ApacheRelease.V4_9.namesrv(FOLDER, namesrvPort);
                ApacheBroker apache =
                        new ApacheBroker(ApacheRelease.V4_9, FOLDER, nameServers, SETTINGS)
                                .start();
                LiveTraffic live = new LiveTraffic(nameServers, it -> it.delayLevel(1));
                ServerProcess ours =
                        ServerProcess.broker(
                                Install.shared(),
                                FOLDER.resolve("broker-a"),
                                nameServers,
                                ofSlave)) {
            mqadmin(line -> {}, "migrateCheck");
            goOn(live);
            transact("theirs");

            migrate(
                    apache.address(),
                    ours.address(),
                    line -> {
                        if (line.contains("NOW: stop the broker")) {
                            apache.stop();
                        }
                    });
            assertEquals(
                    0,
                    MqStore.run(
                            new String[] {"verify", Takeover.store(apache).toString()},
                            System.out,
                            System.out));
            goOn(live);
            expectEachTransactionOnce();
            transact("ours");

            apache.setRole("SLAVE", 1);
            apache.start();
            migrate(
                    ours.address(),
                    apache.address(),
                    line -> {
                        if (line.contains("NOW: stop the broker")) {
                            ours.stop();
                        } else if (line.contains("set brokerId=0")) {
                            apache.stop();
                            apache.setRole("ASYNC_MASTER", 0);
                            apache.start();
                        }
                    });
            goOn(live);
            expectEachTransactionOnce();

            assertIterableEquals(sent, stored("Orders"));
            assertEquals(List.of(), ours.logged("ERROR"));
        }
    }

    /** A group that had consumed everything gets new messages only. */
    private void goOn(LiveTraffic live) throws InterruptedException {
        live.awaitAll();
        List<String> more = traffic.send(sent.size(), 1000);
        assertIterableEquals(more, traffic.consumeAndCommit("Early", more.size()));
        sent.addAll(more);
    }

    /** The first and the last stay open, so the next master must read how the others have ended. */
    private void transact(String name) {
        try (TransactionProducer producer = producer(TransactionState.UNKNOWN)) {
            for (int i = 0; i <= 30; i++) {
                TransactionState end =
                        i % 3 == 1 ? TransactionState.ROLLBACK : TransactionState.COMMIT;
                TransactionState state = i % 30 == 0 ? TransactionState.UNKNOWN : end;
                producer.send(Message.builder(PAID).body(name + i).build(), id -> state);
                if (end == TransactionState.COMMIT) {
                    committed.add(name + i);
                }
            }
        }
    }

    /** Whatever the broker asks about is committed. */
    private void expectEachTransactionOnce() {
        try (TransactionProducer producer = producer(TransactionState.COMMIT)) {
            String last = "last" + committed.size();
            producer.send(Message.builder(PAID).body(last).build(), id -> TransactionState.UNKNOWN);
            committed.add(last);
            Deadline.await(() -> stored(PAID).containsAll(committed), () -> "only " + stored(PAID));
        }
        assertEquals(committed.stream().sorted().toList(), stored(PAID));
    }

    private TransactionProducer producer(TransactionState answer) {
        return TransactionProducer.builder()
                .sending(Producer.builder().nameServers(nameServers).group("Paying"))
                .checker(half -> answer)
                .build();
    }

    private List<String> stored(String topic) {
        return StoreReader.read(nameServers, List.of(topic), Map.of()).values().stream()
                .flatMap(List::stream)
                .map(it -> new String(it.body(), StandardCharsets.UTF_8))
                .sorted()
                .toList();
    }

    private void migrate(String from, String to, Consumer<String> operator) {
        mqadmin(operator, "migrate", "-f", from, "-t", to, "--timeout", "120");
    }

    private void mqadmin(Consumer<String> operator, String... words) {
        CommandLineRun run =
                CommandLineRun.watched(Map.of("NAMESRV_ADDR", nameServers), operator, words);
        assertEquals(0, run.exitCode(), run::toString);
    }
}
