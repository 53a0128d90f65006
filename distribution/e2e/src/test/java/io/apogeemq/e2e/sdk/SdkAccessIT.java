package io.apogeemq.e2e.sdk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.consumer.LeasedMessage;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.UserType;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.e2e.sdk.SdkProcess.Play;
import io.apogeemq.remoting.server.TestPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Java SDK with credentials, at the gateway of one of two masters with access control. */
@GateOnly
class SdkAccessIT {
    private static final Path FOLDER = Install.folderFor(SdkAccessIT.class);
    private static final String JAVA_OPTIONS = "-XX:TieredStopAtLevel=1";
    private static final String SHOP = "accessKey=shop secretKey=shop-secret";
    private static final List<String> TOPICS =
            List.of("shop-sdk", "shop-sdk-old", "shop-crossing", "payroll");
    private static final Map<String, String> GUARDED =
            Map.of(
                    "authorizationEnabled", "true",
                    "initAuthenticationUser",
                            "{\"username\":\"root\",\"password\":\"root-secret\"}",
                    "innerClientAuthenticationCredentials",
                            "{\"accessKey\":\"servers\",\"secretKey\":\"inner-secret\"}",
                    "brokerIP2", "127.0.0.1");

    private static final List<ServerProcess> SERVERS = new ArrayList<>();
    private static final int GATEWAY_PORT = TestPorts.next();
    private static List<SdkProcess> sdks;
    private static String nameServers;

    @BeforeAll
    static void start() {
        sdks = SdkProcess.OF_THIS_BUILD.stream().map(it -> new SdkProcess(it, FOLDER)).toList();
        SERVERS.add(
                ServerProcess.namesrv(Install.shared(), FOLDER.resolve("namesrv"), JAVA_OPTIONS));
        nameServers = SERVERS.get(0).address();
        try (AdminClient admin =
                AdminClient.connect(
                        nameServers,
                        it ->
                                it.credentials(new Credentials("root", "root-secret"))
                                        .requestTimeout(Deadline.LONG))) {
            startMaster(admin, "a", Map.of("grpcServerPort", "" + GATEWAY_PORT));
            startMaster(admin, "b", Map.of());
            for (String topic : TOPICS) {
                Deadline.await(
                        () ->
                                admin.topics()
                                        .findRoute(topic)
                                        .filter(it -> it.queueDatas().size() == 2)
                                        .isPresent(),
                        () -> "no whole route of " + topic);
            }
        }
    }

    private static void startMaster(AdminClient admin, String name, Map<String, String> own) {
        Map<String, String> settings = new HashMap<>(GUARDED);
        settings.putAll(own);
        ServerProcess master =
                ServerProcess.broker(
                        Install.shared(),
                        FOLDER.resolve(name),
                        nameServers,
                        settings,
                        JAVA_OPTIONS);
        SERVERS.add(master);
        admin.users().create(master.address(), "shop", Secret.of("shop-secret"), UserType.NORMAL);
        admin.users()
                .putRules(
                        master.address(),
                        "shop",
                        List.of(
                                Rule.allow(Resource.parse("Topic:shop-*"), Action.PUB, Action.SUB),
                                Rule.allow(Resource.parse("Group:shop-*"), Action.SUB)));
        for (String topic : TOPICS) {
            admin.topics()
                    .update(
                            master.address(),
                            TopicConfig.of(topic, 2, 2, QueuePermission.READ_WRITE));
        }
    }

    @AfterAll
    static void stop() {
        sdks.forEach(SdkProcess::close);
        SERVERS.forEach(ServerProcess::close);
    }

    private static Play begin(SdkProcess sdk, String scenario, String name, String credentials) {
        return sdk.begin(
                scenario,
                Stream.of(
                                "endpoints=127.0.0.1:" + GATEWAY_PORT,
                                "tls=true",
                                "topic=" + name,
                                "group=" + name,
                                credentials)
                        .filter(setting -> !setting.isEmpty())
                        .toArray(String[]::new));
    }

    @Test
    void aUserSendsAndReceivesWhatItsRulesAllow() {
        sdks.stream()
                .map(sdk -> begin(sdk, "normal", "shop-" + sdk.release(), SHOP))
                .toList()
                .forEach(Play::end);
    }

    @Test
    void ourSimpleConsumerNeedsNoMoreRights() throws InterruptedException {
        String ids = begin(sdks.get(0), "send", "shop-crossing", SHOP).end();

        try (SimpleConsumer consumer =
                SimpleConsumer.builder()
                        .nameServers(nameServers)
                        .credentials(new Credentials("shop", "shop-secret"))
                        .group("shop-remoting")
                        .subscribe("shop-crossing")
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .build()) {
            List<LeasedMessage> received = consumer.receive(1, Deadline.LONG);

            assertEquals(1, received.size());
            assertTrue(ids.contains(received.get(0).message().msgId()), ids);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "shop-sdk, '', 40100",
        "shop-sdk, accessKey=shop secretKey=wrong, 40100",
        "shop-sdk, accessKey=nobody secretKey=shop-secret, 40100",
        "payroll, " + SHOP + ", 40300"
    })
    void othersAreRefusedWithTheProperCode(String topic, String credentials, String code) {
        for (SdkProcess sdk : sdks) {
            String refusal = begin(sdk, "refused", topic, credentials).end();

            assertTrue(refusal.contains("response-code=" + code), refusal);
        }
    }
}
