package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.ApacheBroker;
import io.apogeemq.e2e.Nightly;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A broker name moves from Apache's broker to ours with {@code mqadmin migrate}, and at night back again,
 * while clients send and consume. Each broker goes on where the other has ended.
 */
@GateOnly
class ApacheReplicationIT {
    private static final int FIRST_JAVA_ON_WHICH_THE_PEER_CANNOT_RESTART = 25;
    private static final int MESSAGES = 2000; // more than one file of the log

    @TempDir Path directory;

    @Test
    void eachBrokerServesWhatItsMasterHad() throws Exception {
        assumeTrue(
                Runtime.version().feature() < FIRST_JAVA_ON_WHICH_THE_PEER_CANNOT_RESTART,
                "Apache's broker can't open a store for the second time on this Java");
        try (BrokerGroup group = new BrokerGroup(directory);
                ApacheBroker apache = apache(group).start();
                LiveTraffic live = new LiveTraffic(group.nameServers())) {
            Traffic traffic = new Traffic(group.nameServers());
            List<String> sent = traffic.send(0, MESSAGES);
            sent.addAll(sendDelayed(traffic));
            assertEquals(sent, traffic.consumeAndCommit("Early", sent.size()));
            live.awaitAll();

            BrokerServer ours = group.startSlave("ours", 1);
            String refusal =
                    group.migrate(apache.address(), ours.address(), line -> {}, "--dryRun").err();
            assertTrue(refusal.strip().endsWith("--accept maxMessageSize"), refusal);
            assertDone(
                    group.migrate(
                            apache.address(),
                            ours.address(),
                            line -> {
                                if (line.contains("NOW: stop the broker")) {
                                    apache.stop();
                                }
                            },
                            "--accept",
                            "maxMessageSize",
                            "--role",
                            "SYNC_MASTER"));
            live.awaitAll();
            assertGoesOn(traffic, sent);
            assertEquals(sent.size(), group.messages(ours, "Orders", 4), "none is delivered again");
            if (!Nightly.IS_ON) {
                return;
            }

            apache.setRole("SLAVE", 1);
            apache.start();
            group.awaitMaster(ours, 1);
            assertDone(
                    group.migrate(
                            ours.address(),
                            apache.address(),
                            line -> {
                                if (line.contains("NOW: stop the broker")) {
                                    group.stop("ours");
                                } else if (line.contains(
                                        "set brokerId=0 and brokerRole=SYNC_MASTER")) {
                                    apache.stop();
                                    apache.setRole("SYNC_MASTER", 0);
                                    apache.start();
                                }
                            },
                            "--accept",
                            "maxMessageSize"));
            live.awaitAll();
            assertGoesOn(traffic, sent);
            assertEquals(sent.stream().sorted().toList(), traffic.consume(sent.size()));
        }
    }

    private static List<String> sendDelayed(Traffic traffic) {
        try (Producer producer = traffic.producer()) {
            producer.send(Message.builder("Orders").body("level").delayLevel(1).build());
            producer.send(
                    Message.builder("Orders")
                            .body("timer")
                            .deliverAfter(Duration.ofSeconds(1))
                            .build());
        }
        return List.of("level", "timer");
    }

    /** A group that had consumed everything gets new messages only. */
    private static void assertGoesOn(Traffic traffic, List<String> sent)
            throws InterruptedException {
        List<String> more = traffic.send(sent.size(), 10);
        assertEquals(more, traffic.consumeAndCommit("Early", more.size()));
        sent.addAll(more);
    }

    private static void assertDone(CommandLineRun run) {
        assertEquals(0, run.exitCode(), run.out() + run.err());
    }

    private ApacheBroker apache(BrokerGroup group) {
        return new ApacheBroker(
                directory.resolve("apache"),
                group.nameServers(),
                Map.of(
                        "brokerName",
                        "group",
                        "brokerClusterName",
                        "Cluster",
                        "timerFlushIntervalMs",
                        "3000",
                        "mappedFileSizeCommitLog",
                        Integer.toString(BrokerGroup.LOG_FILE_BYTES)));
    }
}
