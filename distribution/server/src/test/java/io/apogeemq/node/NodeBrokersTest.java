package io.apogeemq.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.MetricsKeys;
import io.apogeemq.common.Live;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.monitoring.MonitoringPort;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.server.Health;
import io.apogeemq.remoting.tls.TlsSettings;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class NodeBrokersTest {
    @TempDir Path folder;

    private BrokerConfig broker(String name) {
        List<String> settings =
                List.of(
                        "brokerName=" + name,
                        "brokerIP1=127.0.0.1",
                        "bindAddress=127.0.0.1",
                        "listenPort=0",
                        "mappedFileSizeCommitLog=8m",
                        "diskSpaceReserve=0");
        return BrokerConfig.of(
                BrokerConfigKeys.SCHEMA.resolver().words(settings).resolve(),
                Optional.empty(),
                folder.resolve(name));
    }

    @Test
    void reportsABrokerThatIsDownAndEachSeriesOfTheOthersOnce() throws IOException {
        Files.writeString(folder.resolve("broker-b"), "no folder");
        var node =
                NodeSettings.of(
                        folder,
                        ConfigFile.parse("", "nodeName=x\nnodes=x,y,z\nauthorizationEnabled=false"),
                        ConfigFile.parse("", ""));
        try (var loops = new EventLoops("io", 4, EventLoops.Transport.AUTO, TlsSettings.DEFAULT);
                var port = new MonitoringPort(loops, "starting");
                var brokers =
                        new NodeBrokers(
                                (any, set, count) -> broker(set.brokerName()),
                                new JoinMarker(StoreFiles.onDisk(), () -> node),
                                Machine.of(loops),
                                StoreFiles.onDisk(),
                                Throwable::getMessage)) {
            port.open(broker("a").values(), MetricsKeys.PORT, 0);
            port.join(brokers::collectMetrics);

            brokers.follow(node);

            assertEquals(1, brokers.awaitStart().size());
            Health health = brokers.health().orElseThrow();
            assertTrue(
                    health.isAlive()
                            && !health.isReady()
                            && health.reason().startsWith("broker-b is down"),
                    health.toString());
            assertEquals(Set.of("broker-b"), loops.watch().lastingProblems().keySet());
            List<String> series = series(port);
            assertEquals(series.stream().distinct().toList(), series);
            assertEquals(
                    2,
                    series.stream().filter(it -> it.startsWith("apogee_broker_master{")).count());
        }
    }

    private static List<String> series(MonitoringPort port) throws IOException {
        try (InputStream in =
                URI.create(port.url().orElseThrow() + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.substring(0, line.lastIndexOf(' ')))
                    .toList();
        }
    }
}
