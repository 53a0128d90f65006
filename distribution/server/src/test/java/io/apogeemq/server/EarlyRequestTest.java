package io.apogeemq.server;

import static io.apogeemq.common.Deadlines.PATIENCE;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.Live;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reply finds a producer that has sent no heartbeat yet. */
@Live
class EarlyRequestTest {
    private static final String REPLY_TOPIC = "DefaultCluster_REPLY_TOPIC";

    private final Parts parts = new Parts();
    private final EventLoops loops = parts.add(new EventLoops("io", 1, EventLoops.Transport.AUTO));
    private final List<String> receivers = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        parts.close();
    }

    @Test
    void onlyTheFirstSenderGetsTheReplyThroughAnyMaster(@TempDir Path home) {
        var settings = Map.of("bindAddress", "127.0.0.1", "listenPort", "0");
        var nameServer = parts.add(new NamesrvServer(NamesrvConfig.of(home, settings), loops));
        nameServer.start();
        String address = "127.0.0.1:" + nameServer.port();
        var asked =
                parts.add(new BrokerServer(FirstUseOfTopicTest.master(home, "a", address), loops));
        var other =
                parts.add(new BrokerServer(FirstUseOfTopicTest.master(home, "b", address), loops));
        asked.start();
        other.start();
        RemotingClient requester = client("requester");
        RemotingClient service = client("service");

        assertTrue(sends(requester, asked, RequestCode.SEND_MESSAGE_V2, "prices", "c1"));
        assertTrue(
                sends(service, asked, RequestCode.SEND_MESSAGE_V2, "prices", "c1")); // passes it on

        assertTrue(replies(service, asked, "c1"));
        assertTrue(replies(service, other, "c1"));
        assertFalse(replies(service, asked, "never-asked"));
        assertFalse(replies(service, other, "never-asked"));
        assertEquals(List.of("requester", "requester"), receivers);
        requester.close();
        await().atMost(PATIENCE).until(() -> !replies(service, other, "c1"));
    }

    private RemotingClient client(String name) {
        RequestProcessor taking =
                (request, reply) -> {
                    receivers.add(name);
                    reply.succeed();
                };
        var table = ProcessorTable.builder().on(RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT, taking);
        return parts.add(
                new RemotingClient(
                        ClientConfig.DEFAULT, loops, table.build(), ConnectionListener.NONE));
    }

    private static boolean replies(RemotingClient from, BrokerServer to, String correlationId) {
        return sends(from, to, RequestCode.SEND_REPLY_MESSAGE_V2, REPLY_TOPIC, correlationId);
    }

    private static boolean sends(
            RemotingClient from, BrokerServer to, int code, String topic, String correlationId) {
        CommandHeader header =
                out -> {
                    Map.of("a", "shop", "b", topic, "c", "TBW102", "d", "1").forEach(out::put);
                    List.of("e", "f", "g", "h").forEach(name -> out.put(name, 0));
                    out.put(
                            "i",
                            "REPLY_TO_CLIENT\1shop@1\2CORRELATION_ID\1" + correlationId + "\2");
                };
        var request = RemotingCommand.request(code, header, new byte[1]);
        return from.call(to.address(), request, PATIENCE)
                .thenApply(Response::take)
                .join()
                .isSuccess();
    }
}
