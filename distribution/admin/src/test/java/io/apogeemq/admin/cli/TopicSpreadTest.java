package io.apogeemq.admin.cli;

import static io.apogeemq.common.Deadlines.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.admin.operations.topic.TopicSpread;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.transport.ConnectionOptions;
import io.apogeemq.remoting.transport.EventLoops;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

@Live
class TopicSpreadTest {
    @Test
    void fetchesARouteOnceForAllTargets() {
        var lookups = new AtomicInteger();
        var route =
                TopicRouteData.fromJson("{\"brokerDatas\":[],\"queueDatas\":[]}".getBytes(UTF_8));
        RequestProcessor counting =
                (any, reply) -> {
                    lookups.incrementAndGet();
                    reply.succeedWith(route);
                };
        var table =
                ProcessorTable.builder().on(RequestCode.GET_ROUTEINFO_BY_TOPIC, counting).build();
        var config = new ServerConfig("127.0.0.1", List.of(0), 1000, ConnectionOptions.DEFAULT);
        try (var loops = new EventLoops("routes", 1, EventLoops.Transport.NIO);
                var server = new RemotingServer(config, loops, table, ConnectionListener.NONE)) {
            server.start();
            try (var admin =
                    AdminClient.connect(
                            "127.0.0.1:" + server.port(), it -> it.requestTimeout(PATIENCE))) {
                var spread = new TopicSpread(admin, true, Assertions::fail);
                List.of("first", "second", "third").forEach(it -> spread.add(it, "orders"));
            }
        }

        assertEquals(1, lookups.get());
    }
}
