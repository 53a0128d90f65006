package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * One scripted server plays the NameServer and a broker, and knows only requests of RocketMQ 4.9. The
 * take-over tests run the command on Apache's 5.x servers.
 */
@Live
class MigrateCheckTest {
    private static final String OF_4_9 =
            "sendMessageThreadPoolNums=4 brokerClusterName=C storePathRootDir=/store fileReservedTime=72 ";

    private final EventLoops loops = new EventLoops("scripted", 1, EventLoops.Transport.NIO);
    private final int port = TestPorts.next();
    private final String address = "127.0.0.1:" + port;
    private RemotingServer server;
    private volatile String settings = OF_4_9;
    private volatile String attributes = "";
    private volatile String zone = "";
    private volatile List<String> order = List.of("a", "b");
    private volatile String slaves = "";
    private volatile String producer = "127.0.0.1";
    private volatile String second = address;
    private volatile boolean isGuarded;

    @BeforeEach
    void start() {
        Supplier<String> brokers =
                () ->
                        """
                        {"brokerAddrTable":{"a":{"brokerAddrs":{0:"%s"%s},"brokerName":"a","zoneName":"%s","cluster":"C"},
                        "b":{"brokerAddrs":{0:"%s"},"brokerName":"b","cluster":"C"}},"clusterAddrTable":{"C":["a","b"]}}"""
                                .formatted(address, slaves, zone, second);
        Supplier<String> topics =
                () ->
                        """
                        {"topicConfigTable":{"T":{"topicName":"T","attributes":{%s}}}}"""
                                .formatted(attributes);
        ProcessorTable table =
                ProcessorTable.builder()
                        .on(RequestCode.GET_BROKER_CLUSTER_INFO, answering(brokers))
                        .on(
                                RequestCode.GET_BROKER_CONFIG,
                                (request, reply) -> {
                                    if (isGuarded) {
                                        reply.fail(
                                                ResponseCode.NO_PERMISSION,
                                                "No accessKey is configured");
                                    } else {
                                        reply.succeed(
                                                null,
                                                settings.replace(' ', '\n')
                                                        .getBytes(StandardCharsets.UTF_8));
                                    }
                                })
                        .on(
                                RequestCode.GET_ALL_PRODUCER_INFO,
                                answering(
                                        () ->
                                                "{\"data\":{\"P\":[{\"remoteIP\":\"/"
                                                        + producer
                                                        + ":50000\"}]}}"))
                        .on(RequestCode.GET_ALL_TOPIC_CONFIG, answering(topics))
                        .on(
                                RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER,
                                answering(() -> "{\"topicList\":[\"T\",\"%RETRY%G\",\"TBW102\"]}"))
                        .on(RequestCode.GET_ROUTEINFO_BY_TOPIC, answering(this::route))
                        .build();
        server =
                new RemotingServer(
                        ServerConfig.onPort(port), loops, table, ConnectionListener.NONE);
        server.start();
    }

    private String route() {
        return order.stream()
                .map(
                        "{\"brokerName\":\"%s\",\"perm\":6,\"readQueueNums\":4,\"writeQueueNums\":4}"
                                ::formatted)
                .collect(Collectors.joining(",", "{\"brokerDatas\":[],\"queueDatas\":[", "]}"));
    }

    private static RequestProcessor answering(Supplier<String> body) {
        return (request, reply) -> reply.succeed(null, body.get().getBytes(StandardCharsets.UTF_8));
    }

    @AfterEach
    void stop() {
        server.close();
        loops.close();
    }

    @ParameterizedTest
    @CsvSource({
        "brokerRole=SYNC_MASTER, , 0, live",
        "aclEnable=true, , 4, acl-file live",
        "enableDLegerCommitLog=true, , 0, dledger",
        "enableDLegerCommitLog=true storeType=defaultRocksDB, , 0, beside",
        "brokerRole=SYNC_MASTER inSyncReplicas=1 authenticationEnabled=true, , 4, live sync-master users",
        "enableControllerMode=true storePathEpochFile=/store/epochFileCheckpoint, , 4, all-ack controller",
        "enableControllerMode=true allAckInSyncStateSet=true storePathBrokerIdentity=/id, , 4, controller controller-files",
        "configManagerVersion=v2, , 4, offline rocksdb",
        "transRocksDBEnable=true popConsumerKVServiceEnable=true, , 4, offline pop rocksdb transactions",
        "enableSlaveActingMaster=true enableLmq=true, , 5, acting-master offline",
        "messageStorePlugIn=TieredMessageStore, , 5, beside tiered",
        "flushDiskType=SYNC_FLUSH asyncLearner=true defaultTopicQueueNums=-1, , 4, default ignored live refused",
        "brokerId=0, cleanup.policy=COMPACTION, 5, beside compaction",
        "'storePathCommitLog=/a,/b', , 4, live refused",
        "listenPort=x maxHashSlotNum=900000000, , 4, live refused refused",
        "enableDLegerCommitLog=true dLegerGroup=a brokerId=-1, , 0, dledger",
        "fetchNamesrvAddrByAddressServer=true, , 4, live restart",
        "brokerId=0, message.type=LITE, 0, live",
        "brokerId=0, message.type=PRIORITY, 0, live"
    })
    void namesTheWayAndWhatDiffers(String more, String attribute, int exitCode, String cases) {
        settings = OF_4_9 + more;
        attributes = attribute == null ? "" : '"' + attribute.replace("=", "\":\"") + '"';

        CommandLineRun run = check("--output", "json");

        assertEquals(cases, cases(run, false), run::toString);
        assertEquals(exitCode, run.exitCode(), run::toString);
    }

    private static String cases(CommandLineRun run, boolean areSaferDefaults) {
        return CommandLineRun.json(run).arrayOrEmpty("findings").toObjects(it -> it).stream()
                .filter(it -> it.requireString("kind").equals("safer-default") == areSaferDefaults)
                .map(it -> it.requireObject("facts").requireString("case"))
                .filter(it -> !it.equals("nodes"))
                .sorted()
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "cleanFileForciblyEnable=true, 1, 10.0.0.7, addresses full-disk",
        "cleanFileForciblyEnable=false, 1, 203.0.113.7, public",
        "brokerId=0, 1, '[2001:db8::7]', public",
        "aclEnable=true, 1, 203.0.113.7, ''",
        "aclEnable=true enableControllerMode=true minInSyncReplicas=1, 3, 10.0.0.7, two-copies",
        "aclEnable=true enableControllerMode=true minInSyncReplicas=1, 2, 10.0.0.7, ''"
    })
    void namesTheSaferDefaultsThatTheClusterWillMeet(
            String more, int members, String client, String cases) {
        settings = OF_4_9 + more;
        producer = client;
        slaves =
                IntStream.range(1, members)
                        .mapToObj(id -> "," + id + ":\"" + address + '"')
                        .collect(Collectors.joining());

        CommandLineRun run = check("--output", "json");

        String expected =
                Stream.of(
                                (cases + " commands filters folders new-group store-path timers")
                                        .strip()
                                        .split(" "))
                        .sorted()
                        .collect(Collectors.joining(" "));
        assertEquals(expected, cases(run, true), run::toString);
    }

    @Test
    void nothingAdvisesCarryingApachesUnsafeDefaultsOver() {
        String unsafe = OF_4_9 + "cleanFileForciblyEnable=true timerMaxDelaySec=259200";
        settings = unsafe;

        assertEquals("live", cases(check("--output", "json"), false));

        String shared = "brokerName=a mappedFileSizeCommitLog=1073741824 messageDelayLevel=1s ";
        settings = unsafe + " brokerRole=ASYNC_MASTER brokerId=0 " + shared;
        try (var ours = new ScriptedNameServer(RequestCode.GET_BROKER_CONFIG)) {
            String slave =
                    shared
                            + "brokerClusterName=C brokerRole=SLAVE brokerId=1 cleanFileForciblyEnable= timerMaxDelaySec=3456000";
            ours.answer(RequestCode.GET_BROKER_CONFIG, slave.replace(' ', '\n'));

            CommandLineRun run =
                    CommandLineRun.of(
                            "migrate",
                            "-n",
                            address,
                            "-f",
                            address,
                            "-t",
                            ours.address(),
                            "--dryRun",
                            "--timeout",
                            "0");

            assertTrue(run.out().contains("ok: settings"), run::toString);
        }
    }

    @Test
    void recommendsNodesFirst() {
        String out = check().out();

        assertTrue(out.matches("(?s).*we recommend nodes.*--switchFrom.*configured roles.*"), out);
    }

    @Test
    void failsIfAccessControlLetsItCheckNothing() {
        isGuarded = true;

        CommandLineRun run = check();

        assertEquals("", run.out());
        assertTrue(run.err().contains("--credentials FILE"), run::toString);
        assertEquals(1, run.exitCode());
    }

    @Test
    void namesTheZoneWhichIsInNoSetting() {
        zone = "east";

        CommandLineRun run = check();

        assertEquals(4, run.exitCode(), run::toString);
        assertTrue(run.out().contains("zoneName=east"), run::toString);
    }

    @Test
    void replicaSetsShareAFindingAndASilentOneIsNotCalledFine() {
        assertTrue(
                check().out().contains("a, b: the brokers have configured roles"),
                check()::toString);

        second = "127.0.0.1:" + TestPorts.next();
        CommandLineRun run = check();

        assertEquals(3, run.exitCode(), run::toString);
        assertTrue(run.out().contains("for lack of an answer from " + second), run::toString);
    }

    @Test
    void namesTheTopicsWhoseKeysGoWouldSendElsewhere() {
        order = List.of("b", "a");

        CommandLineRun run = check();

        assertEquals(4, run.exitCode(), run::toString);
        assertTrue(
                run.out().replaceAll("\\s+", " ").contains("the brokers of T in another order"),
                run::toString);
    }

    @Test
    void theLiveMigrationRefusesTransactionsInRocksDb() {
        settings = OF_4_9 + "brokerRole=ASYNC_MASTER brokerId=0 transRocksDBEnable=true";

        CommandLineRun run =
                CommandLineRun.of(
                        "migrate",
                        "-n",
                        address,
                        "-f",
                        address,
                        "-t",
                        "localhost:" + port,
                        "--dryRun");

        assertTrue(
                run.err().contains("transRocksDBEnable=true can't be migrated live"),
                run::toString);
    }

    private CommandLineRun check(String... options) {
        return CommandLineRun.in(
                Map.of("NAMESRV_ADDR", address),
                Stream.concat(Stream.of("migrateCheck"), Stream.of(options))
                        .toArray(String[]::new));
    }
}
