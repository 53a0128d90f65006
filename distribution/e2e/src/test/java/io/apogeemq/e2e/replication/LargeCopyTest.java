package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A slave that is far behind copies no faster than its disk, knows today's users meanwhile, and still catches up. */
@Live
@GateOnly
class LargeCopyTest {
    private static final int MESSAGES = 600;
    private static final long TWO_STEPS = 9 << 20;
    private static final long FAR = 32 << 20;

    /** One read in 100 ms keeps the connection alive. */
    private static final long BYTES_PER_MILLI = (256 << 10) / 100 + 1;

    private static final String FIRST_USER =
            "initAuthenticationUser={\"username\":\"admin\",\"password\":\"first-password\"}";

    @TempDir Path directory;

    @Test
    void waitsForItsDiskAndThenJoins() {
        try (var group = new BrokerGroup(directory);
                Producer producer =
                        Producer.builder()
                                .nameServers(group.nameServers())
                                .sendTimeout(Deadline.LONG)
                                .group("sender")
                                .noCompression()
                                .build()) {
            group.start("master", "brokerRole=ASYNC_MASTER", FIRST_USER);
            group.admin("updateTopic", "-c", "Cluster", "-t", "Orders", "-r", "1", "-w", "1");
            for (int i = 0; i < MESSAGES; i++) {
                producer.send(Message.of("Orders", new byte[90_000]));
            }

            group.admin(
                    "createUser",
                    "-c",
                    "Cluster",
                    "-u",
                    "next",
                    "-p",
                    "next-password",
                    "-t",
                    "Super");
            group.admin("deleteUser", "-c", "Cluster", "-u", "admin");
            group.stop("master");
            BrokerServer slave = group.startSlave("slave", 1, FIRST_USER);

            CompletableFuture<Void> stall = group.disk("slave").stallLog(false);
            BrokerServer master;
            try {
                master = group.start("master", "brokerRole=ASYNC_MASTER", FIRST_USER);
                long began = System.nanoTime();
                long first = Math.max(slave.logEnd(), TWO_STEPS) + (512 << 10); // a read under way
                Deadline.await(() -> slave.logEnd() > TWO_STEPS + (4 << 20), () -> "it copies");
                long copied =
                        Math.min(slave.logEnd(), master.logEnd() - FAR); // then it is not paced
                long millis = Duration.ofNanos(System.nanoTime() - began).toMillis();
                assertTrue(
                        copied <= first + millis * BYTES_PER_MILLI,
                        copied + " bytes in " + millis + " ms");

                Deadline.await(
                        () -> slave.accessRules().user("next").isPresent(),
                        () -> "it has the users");
                assertTrue(slave.accessRules().user("admin").isEmpty());
            } finally {
                stall.complete(null);
            }

            group.awaitMaster(master, 1);
            Deadline.await(
                    () -> group.messages(slave, "Orders", 1) == MESSAGES, () -> "it has all");
            assertEquals(master.logEnd(), slave.logEnd());
        }
    }
}
