package io.apogeemq.e2e.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What slaves answer below the start of their log. */
@Live
@GateOnly
class ArchiveAtSlavesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String EXPIRING = "fileReservedTime=0";
    private static final String OFTEN = "cleanResourceInterval=100";

    @TempDir Path directory;

    @Test
    void aSlaveServesTheArchiveAndOneWithoutItSkipsNothing() throws IOException {
        String archive = "archiveLocation=" + Files.createDirectory(directory.resolve("archive"));
        try (BrokerGroup group = new BrokerGroup(directory);
                AdminClient admin = AdminClient.connect(group.nameServers());
                Producer producer =
                        Producer.builder().nameServers(group.nameServers()).group("P").build()) {
            BrokerServer master = group.start("m", archive, EXPIRING, OFTEN);
            await().atMost(PATIENCE).until(() -> master.registeredCount() == 1);
            admin.topics()
                    .update(master.address(), TopicConfig.of("Orders", 1, 1, 6), "+retention=400d");
            admin.topics().update(master.address(), TopicConfig.of("Plain", 1, 1, 6));
            for (int i = 0; i < 15; i++) {
                byte[] body = new byte[90_000];
                new Random(i).nextBytes(body);
                producer.send(Message.of(i < 3 ? "Plain" : "Orders", body));
            }
            await().atMost(PATIENCE)
                    .until(
                            () -> {
                                admin.cluster().deleteExpiredLog(master.address());
                                return !group.rows(master).get("commitLogMinOffset").equals("0");
                            });

            BrokerServer slave = group.startSlave("s", 1, archive, EXPIRING);
            BrokerServer without = group.startSlave("w", 2, EXPIRING);

            // A slave opens its port when it has caught up.
            await().atMost(PATIENCE)
                    .ignoreException(CompletionException.class)
                    .until(() -> pull(admin, slave, "Orders") == ResponseCode.SUCCESS);
            await().atMost(PATIENCE)
                    .ignoreException(CompletionException.class)
                    .until(() -> pull(admin, without, "Orders") == ResponseCode.SYSTEM_BUSY);
            assertEquals(ResponseCode.PULL_OFFSET_MOVED, pull(admin, master, "Plain"));
        }
    }

    private static int pull(AdminClient admin, BrokerServer broker, String topic) {
        var header =
                new PullMessageRequestHeader(
                        "G",
                        topic,
                        0,
                        0,
                        1,
                        PullSysFlag.SUBSCRIPTION,
                        0,
                        0,
                        "*",
                        0,
                        "TAG",
                        Integer.MAX_VALUE,
                        -1,
                        "");
        RemotingCommand answer =
                admin.connections()
                        .call(
                                broker.address(),
                                RemotingCommand.request(RequestCode.PULL_MESSAGE, header),
                                PATIENCE)
                        .join();
        int code = answer.code();
        answer.release();
        assertNotEquals(
                topic.equals("Orders") ? ResponseCode.PULL_OFFSET_MOVED : ResponseCode.SUCCESS,
                code);
        return code;
    }
}
