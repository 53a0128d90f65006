package io.apogeemq.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.admin.cluster.ClusterWatch;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.diagnosis.doctor.Doctor;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.MessageListener;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The doctor warns of a concurrent group that reads message groups from a topic without a type. */
@Live
class UnorderedReadsTest {
    private GatewayCluster cluster;
    private Stubs client;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = new GatewayCluster(directory, Credentials.NONE);
        BrokerServer broker = cluster.master("a");
        cluster.topic("Steps", 1, broker);
        client = new Stubs(cluster.gatewayOf(broker));
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void ofAnSdkUntilItsGroupIsOrderly() {
        client.send(Stubs.message("Steps", "plain"));
        client.receive(Stubs.receiving("G", "Steps", "a"), 1);
        assertEquals(List.of(), warnings());

        client.send(Stubs.message("Steps", "plain"));
        sendStep();
        client.receive(Stubs.receiving("G", "Steps", "a"), 2);
        assertEquals(List.of("G:"), warnings());

        makeOrderly("G");
        makeOrderly("Orderly");
        client.receive(Stubs.receiving("Orderly", "Steps", "a"), 3);
        assertEquals(List.of(), warnings());
    }

    @Test
    void ofARemotingConsumerUntilItsListenerIsOrderly() {
        sendStep();
        consume("Locks", PushConsumer.Builder::orderly);
        consume("Pops", (it, listener) -> it.pop().listener(listener));
        consume("Pulls", PushConsumer.Builder::listener);
        makeOrderly("Pulls");
        assertEquals(List.of("Pops:", "Pulls:pulled"), warnings());

        sendStep();
        consume("Pops", (it, listener) -> it.pop().orderly(listener));
        consume("Pulls", PushConsumer.Builder::orderly);
        assertEquals(List.of(), warnings());
    }

    private void sendStep() {
        client.send(Stubs.message("Steps", "step", it -> it.setMessageGroup("order")));
    }

    private void makeOrderly(String group) {
        cluster.servers.admin("updateSubGroup", "-c", "Cluster", "-g", group, "-o", "true");
    }

    private void consume(String group, BiConsumer<PushConsumer.Builder, MessageListener> way) {
        var got = new CompletableFuture<Boolean>();
        var builder =
                PushConsumer.builder()
                        .nameServers(cluster.servers.nameServers())
                        .group(group)
                        .subscribe("Steps");
        way.accept(
                builder,
                message -> {
                    got.complete(true);
                    return ConsumeResult.SUCCESS;
                });
        PushConsumer consumer = builder.build();
        try (consumer) {
            Stubs.soon(got);
        }
    }

    /** The group and the variant of each. */
    private List<String> warnings() {
        return new Doctor(new ClusterWatch(cluster.admin, new Fanout()), Duration.ZERO)
                .examine().findings().stream()
                        .filter(it -> it.kind() == Kind.FIFO_OUT_OF_ORDER)
                        .map(it -> it.about().group() + ":" + it.variant())
                        .sorted()
                        .toList();
    }
}
