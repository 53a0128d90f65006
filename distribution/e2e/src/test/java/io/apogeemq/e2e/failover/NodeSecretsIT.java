package io.apogeemq.e2e.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.remoting.tls.CertifiedKey;
import io.apogeemq.remoting.tls.KeyFiles;
import io.apogeemq.remoting.tls.Pem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What has changed on three nodes since {@code initCluster} is not undone by the folders of that time. */
@Timeout(value = 20, unit = TimeUnit.MINUTES) // it starts many JVMs, beside other tests
@GateOnly
class NodeSecretsIT {
    private static final String ONE = "127.0.0.1";
    private static final String TWO = "127.0.0.2";
    private static final String THREE = "127.0.0.3";
    private static final String REPLACE = "replaceNode --node " + THREE;
    private static final String ALL_SETS = "[broker-a, broker-b, broker-c]";
    private static final int WARNING = 4; // exit code of doctor

    private final Path folder = Install.folderFor(NodeSecretsIT.class);
    private ThreeNodes nodes;

    @Test
    void aReplacedNodeGetsTheNewKeyAndOneWithTheOldKeyDoesNotLead() throws IOException {
        try (var network = new Network(folder.resolve("network"))) {
            Host desk = network.newHost();
            try (var three = new ThreeNodes(folder, desk, ThreeNodes.onLoopback(desk))) {
                nodes = three;
                String oldKey = read("admin", "password.key");
                String newKey = "the-second-key-of-this-cluster\n";
                nodes.names().forEach(nodes::start);
                nodes.mqadmin("checkNodes --wait 180");
                Shop.describe(folder, "Orders: {queues: 2}");

                nodes.shell(
                        Install.shared().script("mqadmin")
                                + " initCluster --nodes 127.0.0.9 --dir standby");
                String otherCa = Files.readString(folder.resolve("standby/admin/ca.pem"));
                for (String node :
                        List.of(ONE, TWO)) { // the third folder plays the administrator's copy
                    append(
                            node,
                            "node.conf",
                            "fileReservedTime=30d\nflushDiskType=SYNC_FLUSH\nzoneName=east\n");
                    append(node, "tls/ca.pem", otherCa);
                }

                storeASetting();
                restartWith(oldKey + newKey);
                restartWith(newKey);
                nodes.process(THREE).kill();

                nodes.awaitAnswer(REPLACE, 1, "password.key' is not what the nodes have");
                write("admin", "password.key", oldKey + newKey);
                nodes.awaitAnswer(REPLACE, 1, "password.key' is not what the nodes have");
                write("admin", "password.key", newKey);
                String secrets = read("admin", "secrets.conf");
                write(
                        "admin",
                        "secrets.conf",
                        secrets.replace("secretKey\":\"", "secretKey\":\"old"));
                nodes.awaitAnswer(REPLACE, 1, "secrets.conf' is not what the nodes have");
                assertFalse(Files.exists(folder.resolve("cluster/" + THREE + ".replaced-1")));
                write("admin", "secrets.conf", secrets);
                write("admin", "certificates.conf", "sharedNames=mq.example.com");
                nodes.awaitAnswer(REPLACE, 0, "The other nodes have a zoneName");

                assertEquals(newKey, read(THREE, "password.key"));
                assertTrue(read(THREE, "tls/ca.pem").contains(otherCa));
                Path tls = folder.resolve("cluster/" + THREE + "/tls");
                CertifiedKey.read(new KeyFiles(tls.resolve("node.pem"), tls.resolve("node.key")))
                        .requireAccepted("mq.example.com", Pem.certificates(tls.resolve("ca.pem")));
                String settings = read(THREE, "node.conf");
                assertTrue(
                        settings.matches(
                                "(?s).*nodeGeneration=1\n(fileReservedTime=(720|30d)\n|flushDiskType=SYNC_FLUSH\n|ioThreads=4\n){3}consoleHosts=mq.example.com\n"),
                        settings);

                write(THREE, "password.key", oldKey);
                nodes.awaitAnswer(REPLACE, 1, THREE + "/password.key' is not what the nodes have");
                nodes.start(THREE);
                nodes.awaitAnswer("doctor", WARNING, THREE + ":10931 refuses the password that");
                try (Shop shop = Shop.of(nodes, desk, folder)) {
                    nodes.awaitAnswer("electMaster -bn broker-c -b 4", 1, "lacks the key");
                    assertEquals(ALL_SETS, shop.sendToEachSet("stale", 60));
                }
            }
        }
    }

    /** The replacement must not copy it into node.conf, where it would outlast its removal. */
    private void storeASetting() throws IOException {
        Files.writeString(folder.resolve("limits.yaml"), "settings: {maxMessageSize: 8m}");
        String apply = "apply -f shop.yaml limits.yaml --wait 120";
        // The real run does not list a change that was stored by an attempt that failed later.
        nodes.awaitAnswer(apply + " --dryRun", 0, "broker-c: 4194304 -> 8m");
        nodes.awaitAnswer(apply, 0);
        nodes.awaitAnswer(
                "apply -f shop.yaml", 0, "settings that the file lacks stay: maxMessageSize;");
    }

    /** One node at a time as documented, but only at night: that takes minutes. */
    private void restartWith(String keys) throws IOException {
        long sealedBefore = timesSealed();
        for (List<String> some :
                Nightly.IS_ON
                        ? nodes.names().stream().map(List::of).toList()
                        : List.of(nodes.names())) {
            for (String node : some) {
                write(node, "password.key", keys);
                nodes.stop(node);
            }
            some.forEach(nodes::start);
            some.forEach(
                    it ->
                            nodes.process(it)
                                    .awaitLine(
                                            line -> line.contains("boot success"), "that it runs"));
            nodes.mqadmin("checkNodes --wait 180");
        }
        Deadline.await(
                () -> timesSealed() >= sealedBefore + 3,
                () -> "a replica set has kept the former keys");
    }

    private long timesSealed() {
        try {
            long times = 0;
            for (String node : nodes.names()) {
                times +=
                        read(node, "logs/node.log")
                                .lines()
                                .filter(it -> it.contains("with this broker's present keys"))
                                .count();
            }
            return times;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String read(String node, String file) throws IOException {
        return Files.readString(folder.resolve("cluster").resolve(node).resolve(file));
    }

    private void write(String node, String file, String text) throws IOException {
        Files.writeString(folder.resolve("cluster").resolve(node).resolve(file), text);
    }

    private void append(String node, String file, String text) throws IOException {
        write(node, file, read(node, file) + text);
    }
}
