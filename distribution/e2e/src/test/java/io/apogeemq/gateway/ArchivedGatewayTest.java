package io.apogeemq.gateway;

import static io.apogeemq.gateway.Stubs.assertCode;
import static io.apogeemq.gateway.Stubs.bodies;
import static io.apogeemq.gateway.Stubs.handle;
import static org.junit.jupiter.api.Assertions.assertEquals;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.archive.ArchivedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A gRPC consumer that is reset to a time before the oldest log file. */
@Live
@GateOnly
class ArchivedGatewayTest {
    private static final String TOPIC = "Orders";
    private static final String GROUP = "G";

    @Test
    void readsIntoTheLogAndSettlesArchivedMessages(@TempDir Path directory) throws IOException {
        try (var cluster = new GatewayCluster(directory, Credentials.NONE)) {
            BrokerServer a =
                    cluster.master("a", ArchivedLog.settings(directory.resolve("archive")));
            var gateway = cluster.gatewayOf(a);
            cluster.topic(TOPIC, 1, a);
            cluster.admin
                    .topics()
                    .update(a.address(), TopicConfig.of(TOPIC, 1, 1, 6), "+retention=400d");
            List<String> sent = IntStream.range(0, 45).mapToObj(it -> "m" + it).toList();
            try (var client = new Stubs(gateway)) {
                sent.subList(0, 40).forEach(it -> client.send(Stubs.message(TOPIC, it)));
                ArchivedLog.deleteFirstFile(cluster.admin, a.address());
                sent.subList(40, 45).forEach(it -> client.send(Stubs.message(TOPIC, it)));
                cluster.servers.admin("updateSubGroup", "-b", a.address(), "-g", GROUP);
                cluster.servers.admin("resetOffsetByTime", "-g", GROUP, "-t", TOPIC, "-s", "0");
                var receiving = Stubs.receiving(GROUP, TOPIC, "a");

                List<Message> all = client.receive(receiving, sent.size());
                assertEquals(sent, bodies(all));

                String longer =
                        client.change(GROUP, TOPIC, handle(all.get(0)), 7_200_000)
                                .getReceiptHandle();
                assertCode(Code.OK, client.change(GROUP, TOPIC, handle(all.get(1)), 0).getStatus());
                Message again = client.receive(receiving, 1).get(0);
                assertEquals("m1", again.getBody().toStringUtf8());
                assertEquals(2, again.getSystemProperties().getDeliveryAttempt());
                String id = all.get(2).getSystemProperties().getMessageId();
                assertCode(Code.OK, client.deadLetter(GROUP, TOPIC, handle(all.get(2)), id));
                assertEquals(id, cluster.awaitStored("%DLQ%" + GROUP, 1).get(0).msgId());
                assertCode(Code.OK, client.ack(GROUP, TOPIC, longer, handle(again)).getStatus());
                String[] rest = all.stream().skip(3).map(Stubs::handle).toArray(String[]::new);
                assertCode(Code.OK, client.ack(GROUP, TOPIC, rest).getStatus());
                Deadline.await(
                        () -> cluster.admin.groups().progress(GROUP, TOPIC).behind() == 0,
                        () -> "the group has a lag");
            }
        }
    }
}
