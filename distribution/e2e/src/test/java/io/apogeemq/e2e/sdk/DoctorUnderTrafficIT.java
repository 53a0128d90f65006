package io.apogeemq.e2e.sdk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.admin.doctor.Doctor;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.remoting.protocol.inspect.Refused;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The doctor with its real patience, on processes that Apache's clients and the SDK use. */
@Nightly
class DoctorUnderTrafficIT {
    private static final Path FOLDER = Install.folderFor(DoctorUnderTrafficIT.class);
    private static final Duration POLL = Duration.ofSeconds(2);

    @Test
    void staysSilentUntilFilesBreakAndTheGatewayDies() throws IOException {
        try (var cluster = new GatewayCluster(FOLDER);
                ServerProcess proxy = cluster.startProxy(FOLDER.resolve("proxy"))) {
            staysSilentUnderTraffic(cluster, proxy);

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

    private static void staysSilentUnderTraffic(GatewayCluster cluster, ServerProcess proxy) {
        cluster.topic("orders", "NORMAL");
        cluster.topic("idle", "NORMAL");
        try (var sdk = new SdkProcess(SdkProcess.NEWEST, FOLDER);
                PeerProcess four = consuming(Peer.ROCKETMQ_4, cluster);
                PeerProcess five = consuming(Peer.ROCKETMQ_5, cluster)) {
            SdkProcess.Play load =
                    sdk.begin(
                            "failover",
                            "endpoints=127.0.0.1:" + proxy.port(),
                            "topic=orders",
                            "group=billing");
            Deadline.await(() -> load.lastNoted("received=") > 0, load::toString);
            four.awaitNote("members", Peer.ROCKETMQ_4.name());
            five.awaitNote("members", Peer.ROCKETMQ_5.name());
            Awaitility.await()
                    .pollInterval(POLL)
                    .during(Refused.PATIENCE.multipliedBy(2))
                    .atMost(Refused.PATIENCE.multipliedBy(3))
                    .untilAsserted(() -> assertEquals("", said(cluster)));
        }
    }

    private static PeerProcess consuming(Peer peer, GatewayCluster cluster) {
        PeerProcess witness =
                PeerProcess.start(peer, FOLDER.resolve(peer.name()), cluster.nameServers());
        witness.play("push-concurrent");
        witness.begin("members");
        witness.say("idle" + peer + " idle * orderly one");
        witness.say(peer + " orders * concurrent two");
        return witness;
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
