package io.apogeemq.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.LookupKeys;
import io.apogeemq.broker.replication.MemberStore;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.Live;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker that gets its name servers from an address server on loopback. */
@Live
class NamesrvLookupTest {
    @TempDir Path folder;
    private final Parts parts = new Parts();
    private final EventLoops loops = parts.add(new EventLoops("io", 1, EventLoops.Transport.AUTO));
    private final AtomicInteger asked = new AtomicInteger();
    private volatile String list = "";
    private HttpServer addressServer;

    @BeforeEach
    void startAddressServer() throws IOException {
        addressServer = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        addressServer.createContext(
                "/rocketmq/east",
                exchange -> {
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().write(list.getBytes(StandardCharsets.UTF_8));
                    exchange.close();
                    asked.incrementAndGet();
                });
        addressServer.start();
    }

    @AfterEach
    void stop() {
        parts.close();
        addressServer.stop(0);
    }

    @Test
    void followsTheListAndKeepsItWhileAnswersAreBad() {
        String first = nameServer();
        String second = nameServer();
        list = first + "\n";
        BrokerServer broker = broker("brokerId=0");
        assertEquals(1, broker.registeredCount());

        list = first + ';' + second;
        awaitThat(() -> broker.registeredCount() == 2);
        list = second;
        awaitThat(() -> LookupKeys.nameServers(broker.settings()).equals(List.of(second)));

        for (String bad : List.of("", "<html>busy</html>", (first + ';').repeat(1_000))) {
            list = bad;
            int before = asked.get();
            awaitThat(() -> asked.get() > before + 2);
            assertEquals(List.of(second), LookupKeys.nameServers(broker.settings()));
        }
    }

    @Test
    void letsASlaveFindItsMasterOnceTheListIsThere() {
        BrokerServer master = broker("brokerId=0");
        BrokerServer slave = broker("brokerId=1", "brokerRole=SLAVE");
        assertFalse(master.health().isReady());

        list = nameServer();

        awaitThat(() -> master.health().isReady() && slave.health().isReady());
    }

    @Test
    void stopsAnEmptySynchronousMasterThatCannotAskForItsSlaves() {
        MqException refusal =
                assertThrows(
                        MqException.class, () -> broker("brokerId=0", "brokerRole=SYNC_MASTER"));

        assertTrue(refusal.getMessage().contains("address server"), refusal.getMessage());
    }

    @Test
    void stopsASynchronousMasterThatCannotFetchTheEndOfItsLog() throws IOException {
        list = nameServer();
        BrokerServer before = broker("brokerId=0", "brokerRole=SYNC_MASTER");
        try (AdminClient admin = AdminClient.connect(list)) {
            admin.topics()
                    .update(
                            before.address(),
                            TopicConfig.of("orders", 1, 1, QueuePermission.READ_WRITE));
        }
        before.close();
        list = "";
        broker("brokerId=0", "brokerRole=SYNC_MASTER").close(); // its log is whole
        Path config = folder.resolve("brokerId=0/data/store/config");
        Files.createFile(MemberStore.incompleteMarker(config)); // as after a power cut

        MqException refusal =
                assertThrows(
                        MqException.class, () -> broker("brokerId=0", "brokerRole=SYNC_MASTER"));

        assertTrue(refusal.getMessage().contains("address server"), refusal.getMessage());
        assertTrue(Files.exists(MemberStore.incompleteMarker(config)));
    }

    @Test
    void letsAnOperatorMakeAMasterASlave() {
        list = nameServer();
        BrokerServer broker = broker("brokerId=0");

        try (AdminClient admin = AdminClient.connect(list)) {
            admin.cluster()
                    .updateBrokerConfig(
                            broker.address(), Map.of("brokerRole", "SLAVE", "brokerId", "1"));
        }

        awaitThat(() -> broker.settings().text(BrokerConfigKeys.BROKER_ROLE).equals("SLAVE"));
    }

    @Test
    void warnsOfIgnoredSettingsThatMatter() {
        var warnings = new StartWarnings();
        List<String> words =
                List.of(
                        "asyncLearner=true",
                        "lockInStrictMode=false",
                        "socksProxyConfig={}",
                        "storePathRootDir=" + folder);

        warnings.checkBroker(BrokerConfigKeys.SCHEMA.resolver().words(words).resolve());

        assertEquals(
                List.of(
                        "the setting asyncLearner is ignored: sends can wait for this slave, and a controller can elect it"),
                warnings.lines());
    }

    private static void awaitThat(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(60)).until(condition);
    }

    private String nameServer() {
        var settings = Map.of("bindAddress", "127.0.0.1", "listenPort", "0");
        var server = parts.add(new NamesrvServer(NamesrvConfig.of(folder, settings), loops));
        server.start();
        return "127.0.0.1:" + server.port();
    }

    private BrokerServer broker(String... settings) {
        List<String> words = new ArrayList<>(List.of(settings));
        words.addAll(List.of("bindAddress=127.0.0.1", "brokerIP1=127.0.0.1", "listenPort=0"));
        words.addAll(List.of("mappedFileSizeCommitLog=8m", "fetchNamesrvAddrInterval=100"));
        words.add("fetchNamesrvAddrByAddressServer=true");
        words.add("rmqAddressServerDomain=127.0.0.1:" + addressServer.getAddress().getPort());
        words.add("rmqAddressServerSubGroup=east");
        ConfigValues values = BrokerConfigKeys.SCHEMA.resolver().words(words).resolve();
        BrokerConfig config =
                BrokerConfig.of(values, Optional.empty(), folder.resolve(settings[0]));
        BrokerServer broker = parts.add(new BrokerServer(config, loops));
        broker.start();
        return broker;
    }
}
