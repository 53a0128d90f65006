package io.apogeemq.e2e.sdk;

import io.apogeemq.admin.diagnosis.doctor.Doctor;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The doctor with its real patience, on servers that are processes. */
@Nightly
class DoctorOnProcessesIT {
    private static final Path FOLDER = Install.folderFor(DoctorOnProcessesIT.class);
    private static final Duration POLL = Duration.ofSeconds(2);

    @Test
    void findsBrokenFilesAndADeadGateway() throws IOException {
        try (var cluster = new GatewayCluster(FOLDER);
                ServerProcess proxy = cluster.startProxy(FOLDER.resolve("proxy"))) {
            Deadline.await(POLL, () -> said(cluster).isEmpty(), () -> said(cluster));

            Files.writeString(
                    FOLDER.resolve("b/mqbroker.conf"),
                    "\nmaxMessageSize=huge\n",
                    StandardOpenOption.APPEND);
            Files.writeString(
                    FOLDER.resolve("namesrv/mqnamesrv.conf"),
                    "\nexternalListenPort=none\n",
                    StandardOpenOption.APPEND);
            proxy.kill();

            List<String> expected =
                    List.of("mqbroker.conf", "mqnamesrv.conf", proxy.port() + " has not reported");
            Deadline.await(
                    POLL,
                    () -> expected.stream().allMatch(said(cluster)::contains),
                    () -> said(cluster));
        }
    }

    /** The real disk of the machine may be nearly full. */
    private static String said(GatewayCluster cluster) {
        return new Doctor(cluster.admin())
                .examine().findings().stream()
                        .filter(it -> !it.kind().id().startsWith("disk-"))
                        .map(it -> it.evidence(Locale.ENGLISH))
                        .collect(Collectors.joining("\n"));
    }
}
