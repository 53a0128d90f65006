package io.apogeemq.e2e.popping;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PullConsumer;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.error.SendFailedException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendOptions;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Applications write "no limit" as the longest duration that they can think of. */
@Timeout(120)
@Live
@GateOnly
class EndlessDurationsTest {
    private static PopCluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = new PopCluster(folder);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    static List<Duration> endless() {
        return List.of(Duration.ofMillis(Long.MAX_VALUE), Duration.ofSeconds(Long.MAX_VALUE));
    }

    @ParameterizedTest
    @MethodSource("endless")
    void callsWaitWithoutLimit(Duration endless) throws InterruptedException {
        String topic = cluster.topic("t" + endless.toSeconds(), 1, 1);
        try (ClientConnections connections =
                        ClientConnections.builder()
                                .nameServers(cluster.brokers().nameServers())
                                .requestTimeout(endless)
                                .heartbeatInterval(endless)
                                .routeRefreshInterval(endless)
                                .build();
                AdminClient admin = AdminClient.over(connections, endless);
                PullConsumer pull =
                        cluster.pull(topic + "Pull")
                                .connections(connections)
                                .subscribe(topic)
                                .build();
                SimpleConsumer simple = cluster.simple(topic).connections(connections).build()) {
            Message message = Message.builder(topic).body("m").build();
            cluster.producer().send(message, SendOptions.DEFAULT.withTimeout(endless));

            assertEquals(1, pull.poll(endless).size());
            assertEquals(List.of(), pull.poll(endless.negated()));
            assertEquals(1, simple.receive(1, endless).size());
            assertEquals(List.of(), simple.receive(1, endless.negated()));
            assertEquals(2, admin.cluster().masters().size());

            var answer = cluster.producer().requestAsync(message, endless);
            cluster.producer().reply(pull.poll(Deadline.LONG).get(0), new byte[3]);
            assertEquals(3, answer.join().body().length);
        }
    }

    @ParameterizedTest
    @MethodSource("endless")
    void settingsWithALimitNameIt(Duration endless) {
        for (PushConsumer.Builder builder :
                List.of(
                        cluster.push("t").pop(endless),
                        cluster.push("t").suspendTime(endless),
                        cluster.push("t").consumeTimeout(endless),
                        cluster.push("t").closeTimeout(endless))) {
            assertThrows(
                    ClientConfigException.class,
                    builder.listener(it -> ConsumeResult.SUCCESS)::build);
        }
        assertThrows(
                ClientConfigException.class,
                Producer.builder().group("g").sendTimeout(endless)::build);
        assertThrows(
                ClientConfigException.class, Producer.builder().group("g").linger(endless)::build);
        assertThrows(
                SendFailedException.class,
                () ->
                        cluster.producer()
                                .send(
                                        Message.builder(cluster.topic("late", 1, 1))
                                                .body("m")
                                                .deliverAfter(endless)
                                                .build()));
    }
}
