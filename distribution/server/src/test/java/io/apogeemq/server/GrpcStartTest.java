package io.apogeemq.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.GrpcKeys;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.server.PortUnavailable;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a port that is taken does to the start. */
@Live
class GrpcStartTest {
    @TempDir Path directory;
    private final List<String> warnings = new ArrayList<>();

    @Test
    void theUsualPortIsOnlyMissedByWhoAskedForIt() throws IOException {
        try (ServerSocket taken = new ServerSocket()) {
            try {
                taken.bind(new InetSocketAddress("127.0.0.1", GrpcKeys.USUAL_PORT));
            } catch (IOException e) {
                abort("another process has the port, and may free it at any time");
            }

            assertEquals(Optional.empty(), start(false));
            assertTrue(warnings.get(0).contains("grpcServerPort"), warnings::toString);
            assertThrows(PortUnavailable.class, () -> start(true));
        }
    }

    @Test
    void aChosenPortMustBeFree() throws IOException {
        try (var taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            assertThrows(
                    PortUnavailable.class,
                    () -> start(false, "grpcServerPort=" + taken.getLocalPort()));
        }
    }

    private Optional<String> start(boolean isDemanded, String... settings) {
        var words = new ArrayList<>(List.of(settings));
        words.addAll(List.of("bindAddress=127.0.0.1", "brokerIP1=127.0.0.1", "listenPort=0"));
        words.add("mappedFileSizeCommitLog=16777216");
        var values = BrokerConfigKeys.SCHEMA.resolver().words(words).resolve();
        var config = BrokerConfig.of(values, Optional.empty(), directory);
        try (var loops = new EventLoops("test-io", 1, EventLoops.Transport.AUTO);
                var broker = new BrokerServer(config, loops);
                var parts = new Parts()) {
            broker.start();
            return GrpcStart.start(
                    parts, broker, loops, isDemanded, () -> {}, metrics -> {}, warnings::add);
        }
    }
}
