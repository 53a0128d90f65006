package io.apogeemq.broker.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.CapturedLog;
import io.apogeemq.common.Live;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The io threads of a synchronous master talk to its slave themselves. */
@Live
class ReplicaConnectionTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int SENDS = 1000;

    @TempDir Path directory;
    private BrokerFixture broker;
    private PausingSlave slave;

    @BeforeEach
    void start() throws IOException {
        broker = new BrokerFixture(directory, "brokerRole=SYNC_MASTER");
        slave = new PausingSlave(broker);
        broker.createTopic("T", 1, QueuePermission.READ_WRITE);
        await().atMost(PATIENCE).until(() -> broker.send("T", 0).code() == ResponseCode.SUCCESS);
    }

    @AfterEach
    void stop() throws IOException {
        slave.close();
        broker.close();
    }

    @Test
    void oneSendAtATimeWakesNoThreadOfReplication() {
        assumeTrue(broker.loops().transport() == EventLoops.Transport.EPOLL);
        long began = System.nanoTime();
        long before = sleepsOf("ha-send");

        for (int i = 0; i < SENDS; i++) {
            assertEquals(ResponseCode.SUCCESS, broker.send("T", 0).code());
        }

        long sleeps = sleepsOf("ha-send") - before;
        long looks = Duration.ofNanos(System.nanoTime() - began).toMillis() / 5; // by its timer
        assertTrue(sleeps < looks + SENDS / 10, sleeps + " sleeps");
        await().atMost(PATIENCE)
                .until(
                        () ->
                                Thread.getAllStackTraces().keySet().stream()
                                        .noneMatch(it -> it.getName().equals("ha-reports")));
    }

    private static long sleepsOf(String thread) {
        return Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false))
                .filter(it -> it.getThreadName().equals(thread))
                .mapToLong(ThreadInfo::getWaitedCount)
                .sum();
    }

    @Test
    void stalledIoThreadsDoNotMakeTheSlaveLookSilent() {
        CompletableFuture<Void> stall = new CompletableFuture<>();
        try (CapturedLog log = new CapturedLog()) {
            broker.loops().group().forEach(thread -> thread.execute(stall::join));

            await().during(ReplicationConfig.SILENCE.plusMillis(500))
                    .until(() -> log.lines().stream().noneMatch(it -> it.startsWith("slave ")));
        } finally {
            stall.complete(null);
        }

        assertEquals(ResponseCode.SUCCESS, broker.send("T", 0).code());
    }
}
