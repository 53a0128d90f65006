package io.apogeemq.broker.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.namesrv.ClusterInfo;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A slave survives answers that make no sense. */
@Live
class LyingMasterTest {
    @TempDir Path directory;
    private final AtomicInteger attempts = new AtomicInteger();
    private RemotingServer liar;

    @Test
    void aSlaveGoesOnTrying() {
        try (EventLoops loops = new EventLoops("liar", 1, EventLoops.Transport.AUTO)) {
            liar =
                    new RemotingServer(
                            ServerConfig.onPort(0),
                            loops,
                            ProcessorTable.builder()
                                    // as a name server of 4.x
                                    .on(RequestCode.GET_BROKER_CLUSTER_INFO, this::nameMyself)
                                    .on(RequestCode.ATTACH_REPLICA, this::answerNonsense)
                                    .build(),
                            ConnectionListener.NONE);
            liar.start();
            try (BrokerFixture slave =
                    new BrokerFixture(
                            directory,
                            "brokerRole=SLAVE",
                            "brokerId=1",
                            "namesrvAddr=127.0.0.1:" + liar.port())) {
                await().atMost(Duration.ofSeconds(30)).until(() -> attempts.get() > 1);

                assertEquals(
                        ResponseCode.SUCCESS,
                        slave.call(RequestCode.GET_BROKER_HA_STATUS, CommandHeader.EMPTY).code());
            } finally {
                liar.close();
            }
        }
    }

    private void nameMyself(RemotingCommand request, Reply reply) {
        Map<Long, String> master = Map.of(0L, "127.0.0.1:" + liar.port());
        BrokerData group = BrokerData.of("SampleCluster", "brk-a", new TreeMap<>(master));
        reply.send(
                RemotingCommand.response(
                        ResponseCode.SUCCESS,
                        null,
                        CommandHeader.EMPTY,
                        new ClusterInfo(Map.of("brk-a", group), Map.of()).toJson()));
    }

    /** Success without any of the fields that belong to it. */
    private void answerNonsense(RemotingCommand request, Reply reply) {
        attempts.incrementAndGet();
        reply.send(RemotingCommand.response(ResponseCode.SUCCESS, null));
    }
}
