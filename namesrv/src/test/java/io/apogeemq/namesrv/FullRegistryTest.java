package io.apogeemq.namesrv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.apogeemq.common.Live;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.namesrv.route.RegistryLimits;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.register.RegisterBrokerBody;
import io.apogeemq.remoting.protocol.route.GetRouteInfoRequestHeader;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process with a heap small enough to be filled by the topics of one broker. */
@Live
class FullRegistryTest {

    /** The process; its argument is the directory of its files. */
    static final class SmallNamesrv {
        static final String STARTED = "started at ";

        public static void main(String[] args) throws InterruptedException {
            NamesrvConfig config =
                    NamesrvConfig.of(
                            Path.of(args[0]),
                            Map.of("bindAddress", "127.0.0.1", "listenPort", "0"));
            EventLoops loops = new EventLoops("io", 1, EventLoops.Transport.AUTO);
            NamesrvServer server = new NamesrvServer(config, loops);
            server.start();
            System.out.println(STARTED + "127.0.0.1:" + server.port());
            Thread.currentThread().join(); // every other thread is a daemon
        }
    }

    private static final int HEAP_MEGABYTES = 32;
    private static final int VERSION = 493;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir Path home;
    private final EventLoops loops = new EventLoops("test-io", 1, EventLoops.Transport.AUTO);
    private Process namesrv;
    private String address;

    @BeforeEach
    void start() throws IOException {
        namesrv =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx" + HEAP_MEGABYTES + "m",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+ExitOnOutOfMemoryError",
                                "-cp",
                                System.getProperty("java.class.path"),
                                SmallNamesrv.class.getName(),
                                home.toString())
                        .redirectErrorStream(true)
                        .start();
        var out = new BufferedReader(new InputStreamReader(namesrv.getInputStream(), UTF_8));
        String line = out.readLine();
        while (line != null && !line.startsWith(SmallNamesrv.STARTED)) {
            line = out.readLine();
        }
        assertNotNull(line, "it did not start");
        address = line.substring(SmallNamesrv.STARTED.length());
    }

    @AfterEach
    void stop() {
        namesrv.destroyForcibly();
        loops.close();
    }

    @Test
    void acceptsThePromisedNumberOfTopicsOfOneBroker() {
        int promised = RegistryLimits.forHeap((long) HEAP_MEGABYTES << 20).topics();
        List<TopicConfig> topics = new ArrayList<>();
        for (int i = 0; i < promised * 9 / 10; i++) { // the JVM gives a little less than its -Xmx
            topics.add(TopicConfig.of("topic-of-some-length-" + i, 4, 4, 6));
        }
        var body = RegisterBrokerBody.of(TopicConfigTable.of(new DataVersion(0, 1, 1), topics));

        register(body.toJson());
        register(body.toCompressed(VERSION)); // the broker has restarted
    }

    private void register(byte[] body) {
        try (RemotingClient broker =
                new RemotingClient(
                        ClientConfig.DEFAULT,
                        loops,
                        ProcessorTable.NONE,
                        ConnectionListener.NONE)) {
            requireSuccess(
                    broker,
                    RequestCode.REGISTER_BROKER,
                    RunningNamesrv.broker("b", 0, "10.0.0.1:10911"),
                    body);
            requireSuccess(
                    broker,
                    RequestCode.GET_ROUTEINFO_BY_TOPIC,
                    new GetRouteInfoRequestHeader("topic-of-some-length-9", true, "", false),
                    new byte[0]);
        }
    }

    private void requireSuccess(
            RemotingClient client, int code, CommandHeader header, byte[] body) {
        RemotingCommand answer =
                client.call(address, RemotingCommand.request(code, header, body), TIMEOUT).join();
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        answer.release();
    }
}
