package io.apogeemq.broker.registration;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.register.RegisterBrokerBody;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker with a name server of RocketMQ 4.9.8, which never answers the request for one topic. */
@Live
class OldNamesrvTest {
    private final List<TopicConfigTable> registered = new CopyOnWriteArrayList<>();

    private ServerSocket port;

    @BeforeEach
    void listen() throws IOException {
        port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        new Thread(this::accept, "old-namesrv").start();
    }

    @AfterEach
    void stop() throws IOException {
        port.close();
    }

    @Test
    void registersOnlyTheNewTopicEachTimeWithAnotherVersion(@TempDir Path directory) {
        try (BrokerFixture broker =
                new BrokerFixture(directory, "namesrvAddr=127.0.0.1:" + port.getLocalPort())) {
            await().until(() -> broker.broker().registeredCount() == 1);

            broker.createTopic("First", 2, 6);
            await().until(() -> hasArrivedAlone("First"));
            broker.createTopic("Second", 2, 6);
            await().until(() -> hasArrivedAlone("Second"));

            List<TopicConfigTable> partial =
                    registered.stream().filter(it -> it.topics().size() == 1).toList();
            assertEquals(2, partial.stream().map(TopicConfigTable::dataVersion).distinct().count());
        }
    }

    private boolean hasArrivedAlone(String topic) {
        return registered.stream().anyMatch(it -> it.topics().keySet().equals(Set.of(topic)));
    }

    private void accept() {
        try {
            while (true) {
                Socket link = port.accept();
                new Thread(() -> serve(link), "old-namesrv-link").start();
            }
        } catch (IOException e) {
            // the test has closed the port
        }
    }

    /** Our own server can't play this part: it answers with its own version. */
    private void serve(Socket link) {
        try (link) {
            var in = new DataInputStream(link.getInputStream());
            var out = new DataOutputStream(link.getOutputStream());
            while (true) {
                int length = in.readInt();
                int headerLength = in.readInt();
                JsonObject header = WireJson.object(in.readNBytes(headerLength));
                byte[] body = in.readNBytes(length - Integer.BYTES - headerLength);
                long code = header.requireLong("code");
                if (code == RequestCode.REGISTER_BROKER) {
                    registered.add(
                            RegisterBrokerBody.read(body, RemotingCommand.VERSION).topicTable());
                    answer(header, ResponseCode.SUCCESS, out);
                } else if (code != RequestCode.REGISTER_TOPIC_IN_NAMESRV
                        && code != RequestCode.BROKER_HEARTBEAT) {
                    answer(header, ResponseCode.REQUEST_CODE_NOT_SUPPORTED, out);
                }
            }
        } catch (IOException e) {
            // the broker has closed the connection
        }
    }

    private static void answer(JsonObject request, int code, DataOutputStream out)
            throws IOException {
        String header =
                "{\"code\":"
                        + code
                        + ",\"flag\":1,\"version\":409,\"opaque\":"
                        + request.requireLong("opaque")
                        + "}";
        out.writeInt(Integer.BYTES + header.length());
        out.writeInt(header.length());
        out.writeBytes(header);
    }
}
