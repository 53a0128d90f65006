package io.apogeemq.e2e.journey;

import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.failover.Application;
import io.apogeemq.e2e.failover.Application.Site;
import io.apogeemq.e2e.sdk.SdkProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Measures how fast the SDK's FIFO push consumer drains a backlog on three nodes, beside an earlier release. */
@Nightly
@EnabledIfSystemProperty(named = "nodes.benchmark", matches = "true")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class FifoRateBenchmarkIT {
    private static final int MESSAGES = Integer.getInteger("fifo.messages", 60_000);
    private static final int GROUPS = 4;

    private final Path folder = Install.folderFor(FifoRateBenchmarkIT.class);

    @Test
    void everyGroupGetsTheWholeBacklog() throws IOException {
        Install old = Install.in(folder.resolve("old"), Path.of(Install.property("upgrade.from")));
        System.out.printf(
                "Messages a second, of one group after the other: the earlier release %s, this build %s%n",
                rates("earlier", old), rates("present", Install.shared()));
    }

    /** The first group warms the JVMs. */
    private List<String> rates(String name, Install release) throws IOException {
        Path home = folder.resolve(name);
        try (var cluster = new BusyCluster(home, Application.DEFAULT_INTERVAL, List.of())) {
            cluster.found(3, 3, release, host -> host);
            cluster.start(release);
            Files.writeString(
                    home.resolve("fifo.yaml"),
                    "topics:\n  keyed: {queues: 4, replicaSets: all, message.type: FIFO}\ngroups:\n"
                            + IntStream.range(0, GROUPS)
                                    .mapToObj("  g%d: {consumeMessageOrderly: true}\n"::formatted)
                                    .collect(Collectors.joining()));
            cluster.nodes().mqadmin("apply --wait 120 -f fifo.yaml");
            Site site = cluster.site().gateways(1);
            String settings =
                    "endpoints=%s topic=keyed messages=%d tls=true accessKey=%s secretKey=%s"
                            .formatted(
                                    site.endpoints(),
                                    MESSAGES,
                                    site.user().accessKey(),
                                    site.user().secretKey());
            try (var sdk =
                    new SdkProcess(site.host(), SdkProcess.NEWEST, home, site.javaOptions())) {
                sdk.begin("fill", settings).end();
                return IntStream.range(0, GROUPS)
                        .mapToObj(it -> sdk.begin("drain", settings, "group=g" + it).end())
                        .toList();
            }
        }
    }
}
