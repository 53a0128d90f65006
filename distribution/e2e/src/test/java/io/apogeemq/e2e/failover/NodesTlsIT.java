package io.apogeemq.e2e.failover;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.node.NodeFiles;
import io.apogeemq.remoting.tls.KeyFiles;
import io.apogeemq.remoting.tls.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Three nodes whose TLS is not as {@code initCluster} has left it. */
@GateOnly
class NodesTlsIT {
    private static final int WARNING = 4; // exit code of doctor

    private final Path folder = Install.folderFor(NodesTlsIT.class);

    /** The other two still enforce TLS, so they show whether the first ever tries plaintext. */
    @Test
    void aPermissiveNodeKeepsTlsTowardsTheOthersAndIncompleteCertificatesAreFound()
            throws IOException {
        try (var network = new Network(folder.resolve("network"))) {
            Host desk = network.newHost();
            Map<String, Host> hosts = new TreeMap<>();
            for (int i = 1; i <= 3; i++) {
                hosts.put("mq" + i, new Host("127.0.0." + i, desk.launcher()));
            }
            try (var nodes = new ThreeNodes(folder, desk, hosts)) {
                for (String node : nodes.names()) {
                    append(node, "node.conf", "bindAddress=" + hosts.get(node).ip() + "\n");
                }
                append("mq1", "node.conf", "tlsServerMode=permissive\n");
                var root = new TestAuthority(folder.resolve("issued"), "root");
                TestAuthority team = root.intermediate("ca");
                String rootPem = Files.readString(root.certificate());
                for (String node : nodes.names()) {
                    KeyFiles own =
                            node.equals("mq1") ? team.issueWithoutNames(node) : team.issue(node);
                    Files.copy(
                            own.certificate(), file(node, NodeFiles.CERTIFICATE), REPLACE_EXISTING);
                    Files.copy(own.key(), file(node, NodeFiles.KEY), REPLACE_EXISTING);
                    Files.copy(team.certificate(), file(node, NodeFiles.CA), REPLACE_EXISTING);
                    append(node, NodeFiles.CA, node.equals("mq2") ? "" : rootPem);
                }
                append("admin", "ca.pem", rootPem);

                nodes.names().forEach(nodes::start);
                nodes.mqadmin("checkNodes --wait 180");

                nodes.process("mq1")
                        .awaitLine(it -> it.contains("https://mq1:8280"), "its console");
                nodes.awaitAnswer(
                        "doctor",
                        WARNING,
                        "mq1/tls/node.pem of mq1 has no alternative name",
                        "mq2/tls/ca.pem of mq2 lacks the root authority");
                for (String node : List.of("mq2", "mq3")) {
                    String log = Files.readString(file(node, "logs/node.log"));
                    assertFalse(log.contains("it is plaintext"), log);
                }
            }
        }
    }

    private void append(String node, String name, String text) throws IOException {
        Files.writeString(file(node, name), text, APPEND);
    }

    private Path file(String node, String name) {
        return folder.resolve("cluster").resolve(node).resolve(name);
    }
}
