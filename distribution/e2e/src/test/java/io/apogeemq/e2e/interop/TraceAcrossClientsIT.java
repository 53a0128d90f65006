package io.apogeemq.e2e.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.telemetry.OpenTelemetrySpans;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.message.Message;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.opentelemetry.sdk.testing.junit5.OpenTelemetryExtension;
import io.opentelemetry.sdk.trace.data.SpanData;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One trace runs from our producer to Apache's client, which OpenTelemetry's agent traces, and back to our consumer. */
@GateOnly
class TraceAcrossClientsIT {
    @RegisterExtension static final OpenTelemetryExtension SDK = OpenTelemetryExtension.create();

    private static final List<String> AGENT =
            List.of(
                    "-javaagent:" + Path.of("target/opentelemetry-javaagent.jar").toAbsolutePath(),
                    "-Dotel.traces.exporter=none",
                    "-Dotel.metrics.exporter=none",
                    "-Dotel.logs.exporter=none",
                    "-Dotel.instrumentation.common.default-enabled=false",
                    "-Dotel.instrumentation.rocketmq-client.enabled=true");

    @Test
    void theEchoOfApachesClientIsInTheTraceOfOurSend() {
        Path folder = Install.folderFor(TraceAcrossClientsIT.class);
        OpenTelemetrySpans spans = OpenTelemetrySpans.of(SDK.getOpenTelemetry());
        try (var cluster = new ConsoleCluster(folder.resolve("cluster"));
                var apache =
                        PeerProcess.start(Peer.ROCKETMQ_5, folder, cluster.nameServers(), AGENT);
                Producer producer =
                        Producer.builder()
                                .nameServers(cluster.nameServers())
                                .group("shop")
                                .sendTimeout(Deadline.LONG)
                                .telemetry(spans)
                                .build();
                PushConsumer consumer =
                        PushConsumer.builder()
                                .nameServers(cluster.nameServers())
                                .group("shop")
                                .subscribe("back")
                                .telemetry(spans)
                                .listener(message -> ConsumeResult.SUCCESS)
                                .build()) {
            cluster.createTopic("there", 1);
            cluster.createTopic("back", 1);
            apache.begin("echo");
            apache.say("there");
            apache.say("back");

            producer.send(Message.builder("there").body("hello").build());

            Deadline.await(() -> SDK.getSpans().size() >= 2, () -> consumer.state() + " " + apache);
        }

        SpanData send = span("send there");
        SpanData process = span("process back");
        assertEquals(send.getTraceId(), process.getTraceId());
        assertTrue(process.getParentSpanContext().isRemote());
        assertNotEquals(
                send.getSpanId(), process.getParentSpanId(), "the agent's spans lie between");
    }

    private static SpanData span(String name) {
        return SDK.getSpans().stream()
                .filter(it -> it.getName().equals(name))
                .findAny()
                .orElseThrow();
    }
}
