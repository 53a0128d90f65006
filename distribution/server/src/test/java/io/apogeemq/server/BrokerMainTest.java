package io.apogeemq.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.dispatch.ArrivalListener;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Options, exit codes and what is printed. */
@Live
class BrokerMainTest {
    @TempDir Path home;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private int run(Map<String, String> environment, String... args) {
        return new ServerMain(
                        home,
                        environment,
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8))
                .exitCode(new BrokerMain(), args);
    }

    private int run(String... args) {
        return run(Map.of(), args);
    }

    private String printed() {
        return out.toString(StandardCharsets.UTF_8);
    }

    private String complained() {
        return err.toString(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @CsvSource({"0, 1, 1", "0, 2, 1", "0, 4, 3", "0, 32, 31", "0, 128, 64", "12, 2, 12"})
    void leavesOneCoreFreeOfIoThreadsUnlessToldOtherwise(String setting, int cores, int threads) {
        ConfigValues values =
                BrokerConfigKeys.SCHEMA.resolver().words(List.of("ioThreads=" + setting)).resolve();

        assertEquals(threads, BrokerMain.ioThreadCount(values, cores));
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.0/8, 1", "127.0.0.2, 0"})
    void warnsOfABalancerAtTheAddressOfLocalTools(String listed, int count) {
        List<String> words = List.of("trustedBalancerAddresses=" + listed);
        List<String> warnings = new ArrayList<>();

        BrokerMain.ioThreads(
                        BrokerConfigKeys.SCHEMA.resolver().words(words).resolve(), warnings::add)
                .close();

        assertEquals(count, warnings.size(), warnings::toString);
    }

    @Test
    void printsHowItIsUsed() {
        assertEquals(0, run("-h"));
        assertTrue(printed().startsWith("usage: mqbroker"));
    }

    @Test
    void printsTheSettingsInForce() {
        int exit =
                run(
                        Map.of("APOGEE_BROKER_NAME", "from-env"),
                        "-n",
                        "ns1:9876;ns2:9876",
                        "-p",
                        "listenPort=12345",
                        "brokerIP1=10.1.2.3");

        assertEquals(0, exit);
        assertTrue(printed().contains("namesrvAddr=ns1:9876;ns2:9876\n"), printed());
        assertTrue(printed().contains("listenPort=12345\n"));
        assertTrue(printed().contains("brokerName=from-env\n"));
        assertTrue(printed().contains("brokerIP1=10.1.2.3\n"));
        assertTrue(printed().contains("brokerIP2=10.1.2.3\n"));
        assertTrue(printed().contains("haListenPort=12346\n"));
        assertTrue(printed().contains("storePathRootDir=" + home.resolve("data/store") + "\n"));
    }

    @Test
    void printsTheImportantOnesAlone() {
        assertEquals(0, run(Map.of("NAMESRV_ADDR", "ns:9876"), "-m"));

        assertTrue(printed().contains("namesrvAddr=ns:9876\n"), printed());
        assertTrue(printed().contains("# flushDiskType is not set"));
        assertTrue(!printed().contains("shortPollingTimeMills"));
    }

    @Test
    void readsTheFileOfTheInstallationUnlessAnotherIsNamed() throws IOException {
        Files.createDirectories(home.resolve("conf"));
        Files.writeString(home.resolve("conf/broker.conf"), "brokerName=from-conf\n");
        Path other = Files.writeString(home.resolve("other.conf"), "listenPort=12345\n");

        assertEquals(0, run("-p"));
        assertTrue(printed().contains("brokerName=from-conf\n"), printed());
        out.reset();
        assertEquals(0, run("-p", "-c", other.toString()));
        assertFalse(printed().contains("from-conf"), printed());
    }

    @Test
    void theFilesOfANewInstallationSetNothing() {
        for (String name : List.of("broker.conf", "namesrv.conf")) {
            assertEquals(
                    List.of(),
                    ConfigFile.read(Path.of("../conf", name)).entries().stream()
                            .map(ConfigFile.Entry::key)
                            .toList());
        }
    }

    @Test
    void startsWithTheSampleFilesOfThePeer() throws IOException {
        Path file = home.resolve("broker.conf");
        Files.writeString(
                file,
                """
                brokerClusterName = DefaultCluster
                brokerName = broker-a
                brokerId = 0
                deleteWhen = 04
                fileReservedTime = 48
                brokerRole = ASYNC_MASTER
                flushDiskType = ASYNC_FLUSH
                sendMessageThreadPoolNums=16
                """);

        assertEquals(0, run("-c", file.toString(), "-p"));
        assertTrue(printed().contains("brokerName=broker-a\n"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "--nonsense; 2; nonsense",
                "--enable-proxy -pc /no/such.json; 2; not found",
                "-pc rmq-proxy.json; 2; needs --enable-proxy",
                "--enable-proxy -pm cluster; 2; run mqproxy",
                "brokerClusterName=; 6; config key 'brokerClusterName'",
                "-c /no/such/file; 2; config file '/no/such/file': not found",
                "-n noport; 2; 'namesrvAddr'",
                "listenPrt=1 strictConfig=true; 6; did you mean 'listenPort'",
                "listenPort=abc; 6; config key 'listenPort'",
                "listenPort=70000; 6; config key 'listenPort'",
                "brokerRole=SLAVE; 6; a slave needs an id above 0",
                "brokerId=1; 6; config key 'brokerId'",
                "aclEnable=true initAuthenticationUser=root; 6; config key 'initAuthenticationUser'",
                "maxMessageSize=4m mappedFileSizeCommitLog=1m; 6; config key 'mappedFileSizeCommitLog'"
            })
    void saysInOneLineWhatIsWrong(String words, int exit, String complaint) {
        assertEquals(exit, run(words.split(" ")));
        assertTrue(complained().contains(complaint), complained());
        assertEquals("", printed());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "\"authenticationEnabled\": true; brokerName=a; 6",
                "\"enableACL\" : \"true\"; brokerName=a; 6",
                "\"authorizationEnabled\":true; authenticationEnabled=true; 6",
                "\"authenticationEnabled\": true; authenticationEnabled=true; 4",
                "\"authenticationEnabled\": false; brokerName=a; 4",
                "// \"authenticationEnabled\": true; brokerName=a; 4"
            })
    void opensNoGatewayThatTheFileOfApachesProxyWantsClosed(String member, String setting, int exit)
            throws IOException {
        Path file = Files.createDirectories(home.resolve("apache/conf")).resolve("rmq-proxy.json");
        Files.writeString(file, "{\n" + member + "\n}");
        // A start that passes the check ends at this port, with exit code 4.
        try (ServerSocket taken =
                new ServerSocket(TestPorts.next(), 1, InetAddress.getByName("127.0.0.1"))) {
            assertEquals(
                    exit,
                    run(
                            Map.of("ROCKETMQ_HOME", home.resolve("apache").toString()),
                            "--enable-proxy",
                            "listenPort=" + taken.getLocalPort(),
                            "bindAddress=127.0.0.1",
                            "initAuthenticationUser={\"username\":\"root\",\"password\":\"hush-root\"}",
                            setting),
                    this::complained);
        }
        assertEquals(exit == 6, complained().contains(file.toString()), complained());
    }

    @Test
    void saysThatThePortForSlavesIsTaken() throws IOException {
        try (ServerSocket taken =
                new ServerSocket(TestPorts.next() + 1, 1, InetAddress.getByName("127.0.0.1"))) {
            int exit = run("listenPort=" + (taken.getLocalPort() - 1), "bindAddress=127.0.0.1");

            assertEquals(4, exit);
            assertTrue(complained().contains("haListenPort"), complained());
        }
    }

    @Test
    void saysThatThePortIsTaken() throws IOException {
        try (ServerSocket taken =
                new ServerSocket(TestPorts.next(), 1, InetAddress.getByName("127.0.0.1"))) {
            int port = taken.getLocalPort();

            int exit = run("listenPort=" + port, "bindAddress=127.0.0.1");

            assertEquals(4, exit);
            assertTrue(complained().contains(Integer.toString(port)), complained());
            assertTrue(complained().contains("listenPort"), complained());
        }
    }

    @Test
    void saysThatTheStoreIsInUse() {
        StoreConfig store = StoreConfig.defaults(home.resolve("data").resolve("store"));
        try (MessageStore other = MessageStore.open(store, ArrivalListener.NONE, Clock.SYSTEM)) {
            assertEquals(5, run("listenPort=0", "bindAddress=127.0.0.1"));
            assertTrue(complained().contains("is in use by process"), complained());
            assertEquals(0, other.offsets().max());
        }
    }

    @Test
    void saysThatTheStoreCannotBeRead() throws IOException {
        Path config = home.resolve("data/store/config");
        Files.createDirectories(config);
        Files.writeString(config.resolve("subscriptionGroup.json"), "not json");

        assertEquals(3, run("listenPort=0", "bindAddress=127.0.0.1"));
        assertTrue(complained().contains("subscriptionGroup.json"), complained());
    }

    @Test
    void saysInOneLineThatTheStoreCannotBeOpened() throws IOException {
        Path noFolder = Files.createFile(home.resolve("file"));

        assertEquals(3, run("listenPort=0", "storePathRootDir=" + noFolder.resolve("store")));
        assertEquals(1, complained().lines().count(), complained());
        assertTrue(complained().contains(noFolder + " is not a directory"), complained());
    }
}
