package io.apogeemq.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.remoting.tls.TlsSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeSettingsTest {
    @TempDir Path folder;

    private NodeSettings read(String lines) throws IOException {
        Files.writeString(
                folder.resolve(NodeFiles.SETTINGS),
                "nodeName=b\nnodes=a,b,c\n" + lines.replace(' ', '\n'));
        Files.writeString(
                folder.resolve(NodeFiles.SECRETS),
                "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"a long secret\"}");
        return NodeSettings.read(folder, Map.of(), List.of());
    }

    private void use(NodeSettings node) throws IOException {
        new DataOwner(node).note();
        for (BrokerConfig broker : node.brokers()) {
            Files.createDirectories(broker.store().rootDir());
        }
    }

    private static List<String> ofBrokers(NodeSettings node, String name) {
        ConfigKey key = BrokerConfigKeys.SCHEMA.key(name).orElseThrow();
        return node.brokers().stream().map(it -> it.values().text(key)).toList();
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aNewStateDirAndItsDataAreClosedToOtherAccounts(@TempDir Path disk) throws IOException {
        Path stateDir = disk.resolve("state");

        new DataOwner(read("stateDir=" + stateDir)).note();

        for (Path made : List.of(stateDir, stateDir.resolve("data"))) {
            assertEquals(
                    "rwx------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(made)));
        }
    }

    @Test
    void followsTheNewerCopyOfItsPlanAndNeverItsListAgain() throws IOException {
        NodeSettings written = read("");
        use(written);
        Plan first = Planner.add(written.recorded(), List.of("d"), Zones.NONE);
        Plan second = first.at(first.goal());
        Path inFolder = Files.writeString(folder.resolve(NodeFiles.PLAN), first.text());
        Path besideData = Files.writeString(folder.resolve("data/plan"), second.text());

        assertEquals(second, read("").recorded());
        assertEquals(
                List.of("a:9876;b:9876;c:9876;d:9876"),
                ofBrokers(read(""), "namesrvAddr").subList(0, 1));
        new DataOwner(read("")).check();

        Files.writeString(besideData, "{");
        assertEquals(first, read("").recorded());

        Files.delete(inFolder);
        String refusal = assertThrows(ConfigException.class, () -> read("")).getMessage();
        assertTrue(refusal.contains("copy that file from the folder of another node"), refusal);
    }

    @Test
    void createsTheTopicOfTracesUnlessToldNotTo() throws IOException {
        assertEquals(List.of("true", "true", "true"), ofBrokers(read(""), "traceTopicEnable"));
        assertEquals(
                List.of("false", "false", "false"),
                ofBrokers(read("traceTopicEnable=false"), "traceTopicEnable"));
    }

    @Test
    void wantsTwelveCharactersOfNewPasswordsUnlessToldOtherwise() throws IOException {
        assertEquals(List.of("12", "12", "12"), ofBrokers(read(""), "minPasswordLength"));
        assertEquals(
                List.of("0", "0", "0"),
                ofBrokers(read("minPasswordLength=0"), "minPasswordLength"));
    }

    @Test
    void givesEachServerItsOwnSettings() throws IOException {
        NodeSettings node =
                read("externalAddress=out:20911 externalListenPort=19876 tlsServerCertPath=my.pem");

        assertEquals(List.of("false", "true", "false"), ofBrokers(node, "preferredMaster"));
        assertEquals(
                List.of("out:20911", "out:20921", "out:20931"), ofBrokers(node, "externalAddress"));
        assertEquals(
                folder.resolve("my.pem").toString(), ofBrokers(node, "tlsServerCertPath").get(0));
        assertEquals("19876", node.nameServer().effective().get("externalListenPort"));
        assertEquals(
                "n1", node.controller().orElseThrow().effective().get("controllerDLegerSelfId"));
    }

    @ParameterizedTest
    @CsvSource({
        "tlsServerMode=enforcing, true",
        "tlsServerMode=permissive, true",
        "tlsServerMode=permissive tlsEnable=false, false",
        "tlsServerMode=Disabled, false"
    })
    void connectsWithTlsUnlessThatIsSwitchedOff(String lines, boolean usesTls) throws IOException {
        assertEquals(usesTls, TlsSettings.of(read(lines).shared()).client().isEnabled());
    }

    @Test
    void keepsTheChangeOfOneBrokerOverARestart() throws IOException {
        NodeSettings node = read("fileReservedTime=48");
        use(node);
        BrokerConfig second = node.brokers().get(1);

        new LiveConfig(second.values(), second.file(), Clock.SYSTEM)
                .update(Map.of("fileReservedTime", "96"));

        NodeSettings restarted = read("fileReservedTime=48");
        assertEquals(List.of("48", "96", "48"), ofBrokers(restarted, "fileReservedTime"));
        assertEquals(1, restarted.overridden().size());
    }

    @Test
    void refusesTheDataOfAnotherClusterWithTheSameNodes() throws IOException {
        Path key = Files.writeString(folder.resolve(NodeFiles.PASSWORD_KEY), "first");
        use(read(""));
        Files.writeString(key, "first\r\n");
        new DataOwner(read("")).check();

        Files.writeString(key, "second");

        var refused = assertThrows(ConfigException.class, () -> new DataOwner(read("")).check());
        assertTrue(refused.getMessage().contains("another password.key"), refused.getMessage());
    }

    @Test
    void keepsItsDataWhileThePasswordKeyIsReplaced() throws IOException {
        for (String keys : List.of("first\n", "first\r\nsecond\r\n", "second\n")) {
            Files.writeString(folder.resolve(NodeFiles.PASSWORD_KEY), keys);
            new DataOwner(read("")).check();
            use(read(""));
        }

        Files.writeString(folder.resolve(NodeFiles.PASSWORD_KEY), "first");

        assertThrows(ConfigException.class, () -> new DataOwner(read("")).check());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "nodeName=c | has the data of node 'b'",
                "nodeName=x | one of the nodes",
                "nodes=c,b,a | ids follow from the order",
                "nodes=a,b,c,d | would be on other nodes",
                "replicaSets=1 | nobody would serve",
                "replicaSets=4 | at most one for each node",
                "replicaSet=3 | did you mean",
                "stateDir=other | move that folder",
                "storePathRootDir=x | set stateDir",
                "listenPort=1234 | derives it"
            })
    void refusesAnEditThatWouldMisuseOrStrandData(String edit, String advice) throws IOException {
        use(read(""));

        var refused = assertThrows(ConfigException.class, () -> new DataOwner(read(edit)).check());

        assertTrue(refused.getMessage().contains(advice), refused.getMessage());
    }

    @Test
    void aPrefixNamesAllSetsAndIsOnlyForANewCluster() throws IOException {
        NodeSettings node = read("replicaSetPrefix=mq-2");
        use(node);
        var marker = new JoinMarker(DurableFiles.onDisk(), () -> node);
        marker.seatOf("mq-2-b").noteMaster();

        assertEquals(List.of("mq-2-a", "mq-2-b", "mq-2-c"), ofBrokers(node, "brokerName"));
        assertTrue(
                Planner.add(node.recorded(), List.of("d"), Zones.NONE)
                        .goal()
                        .brokerNames()
                        .contains("mq-2-d"));
        assertTrue(
                new JoinMarker(DurableFiles.onDisk(), () -> node).seatOf("mq-2-b").hasHadMaster());
        new DataOwner(read("replicaSetPrefix=mq-2")).check();
        var refused = assertThrows(ConfigException.class, () -> new DataOwner(read("")).check());
        assertTrue(refused.getMessage().contains("go back to 'mq-2'"), refused.getMessage());
        assertThrows(ConfigException.class, () -> read("replicaSetPrefix=../mq"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "replicaSets=3",
                "nodes=a,b,x",
                "nodes=a,x,c nodeName=x",
                "nodes=a,b,c,d,e,f"
            })
    void acceptsNewNamesAndGrowth(String edit) throws IOException {
        use(read("replicaSets=1"));

        NodeSettings edited = read(edit);
        new DataOwner(edited).check();

        assertEquals(3, edited.brokers().size());
    }
}
