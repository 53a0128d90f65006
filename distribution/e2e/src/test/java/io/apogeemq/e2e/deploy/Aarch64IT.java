package io.apogeemq.e2e.deploy;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.Programs;
import io.apogeemq.e2e.Received;
import io.apogeemq.e2e.failover.Network;
import io.apogeemq.e2e.failover.ThreeNodes;
import io.apogeemq.remoting.tls.ClientTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A secured node on a JRE for AArch64, under QEMU. An emulator shows neither ARM's memory order nor pages of 64 KiB. */
@Nightly
class Aarch64IT {
    private static final int MESSAGES = 5_000;

    private final Path folder = Install.folderFor(Aarch64IT.class);
    @AutoClose private final Network network = new Network(folder.resolve("network"));

    @Test
    void aNodeUsesItsNativeLibrariesAndKeepsItsMessagesThroughAKill() throws IOException {
        network.obstacle().ifPresent(why -> abort(NOT_SHOWN + "no network namespaces: " + why));
        Host host = emulated(network.newHost());
        String node = host.ip();
        try (var nodes =
                new ThreeNodes(folder, network.local(), Map.of(node, host), Install.shared())) {
            nodes.start(node);
            nodes.mqadmin("checkNodes --wait 170");
            nodes.mqadmin("updateTopic -t orders");
            Credentials user = nodes.administrator();
            ClientTls tls = ClientTls.trusting(nodes.authority());
            Set<String> sent;
            try (var clients = new OurClients(node + ":9876")) {
                sent =
                        OurClients.send(
                                        clients.producer(it -> it.credentials(user).tls(tls)),
                                        "orders",
                                        0,
                                        MESSAGES)
                                .keySet();
            }
            String mapped =
                    Files.readString(Path.of("/proc/" + nodes.process(node).pid() + "/maps"));
            assertTrue(mapped.contains("netty_transport_native_epoll_aarch_64"), "no epoll");
            assertTrue(mapped.contains("netty_tcnative_linux_aarch_64"), "no BoringSSL");

            nodes.process(node).kill();
            nodes.start(node);
            nodes.mqadmin("checkNodes --wait 170");

            try (var clients = new OurClients(node + ":9876")) {
                var received = new Received();
                clients.pushConsumer(
                        "billing",
                        it ->
                                it.credentials(user)
                                        .tls(tls)
                                        .subscribe("orders")
                                        .listener(received::take));
                received.awaitAll(sent);
            }
        }
    }

    private Host emulated(Host host) throws IOException {
        Path java =
                Programs.require(
                        "java-aarch64", "qemu-user-static, with the JRE of check-tools --nightly");
        Path home = folder.resolve("jre");
        Files.createSymbolicLink(
                Files.createDirectories(home.resolve("bin")).resolve("java"), java);
        return new Host(
                host.ip(), host.command("env", "JAVA_HOME=" + home, "APOGEE_CLASS_ARCHIVE=off"));
    }
}
