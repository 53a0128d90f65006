package io.apogeemq.e2e.failover;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.awaitility.Awaitility;

/** Watches what servers log from now on. A hand-over takes a fraction of a second, so it looks often. */
public final class HandOvers<S> {
    private final Map<S, Path> logs;
    private final Map<S, Long> sizes = new HashMap<>();

    public HandOvers(Map<S, Path> logs) {
        this.logs = logs;
        logs.forEach((server, log) -> sizes.put(server, log.toFile().length()));
    }

    /** Returns the first server that begins one. */
    public S awaitOne() {
        return Awaitility.await("a hand-over")
                .atMost(Duration.ofMinutes(5))
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .until(this::firstOrNull, Objects::nonNull);
    }

    private S firstOrNull() throws IOException {
        for (S server : logs.keySet()) {
            if (logs.get(server).toFile().length() > sizes.get(server)) {
                try (InputStream log = Files.newInputStream(logs.get(server))) {
                    log.skipNBytes(sizes.get(server));
                    if (new String(log.readAllBytes(), ISO_8859_1)
                            .contains("handing over the lead")) {
                        return server;
                    }
                }
            }
        }
        return null;
    }
}
