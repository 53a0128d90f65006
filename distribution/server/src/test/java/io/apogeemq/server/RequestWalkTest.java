package io.apogeemq.server;

import static io.apogeemq.remoting.code.ResponseCode.NO_PERMISSION;
import static io.apogeemq.remoting.code.ResponseCode.REQUEST_CODE_NOT_SUPPORTED;
import static io.apogeemq.remoting.code.ResponseCode.SUCCESS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.CapturedLog;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.namesrv.controller.ControllerServer;
import io.apogeemq.remoting.access.AuditLog;
import io.apogeemq.remoting.access.Guard;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.namesrv.DeleteTopicInNamesrvRequestHeader;
import io.apogeemq.remoting.protocol.topic.CreateTopicRequestHeader;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.remoting.protocol.user.AclInfo;
import io.apogeemq.remoting.protocol.user.AclRequestHeader;
import io.apogeemq.remoting.protocol.user.UserInfo;
import io.apogeemq.remoting.protocol.user.UserRequestHeader;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends every request code to a broker, a name server and a controller with access control. Whatever
 * is not refused is listed here. {@code -Ddocs.write=true} writes the manual's table of permissions.
 */
@Live
class RequestWalkTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Path MANUAL = Path.of("../..", "docs", "reference", "permissions.md");
    private static final String TABLES = "### Broker\n";

    private static final Credentials ROOT = new Credentials("root", "hush-root");
    private static final Credentials POWERLESS = new Credentials("powerless", "hush-powerless");
    private static final Map<String, String> ACCESS =
            Map.of(
                    "authorizationEnabled", "true",
                    "initAuthenticationUser", "{\"username\":\"root\",\"password\":\"hush-root\"}",
                    "innerClientAuthenticationCredentials",
                            "{\"accessKey\":\"in\",\"secretKey\":\"hush-in\"}");

    private static final String LOOKUPS =
            """
            GET_ALL_TOPIC_LIST_FROM_NAMESERVER GET_BROKER_CLUSTER_INFO GET_BROKER_MEMBER_GROUP GET_GONE_BROKERS GET_NODE_STATE
            GET_HAS_UNIT_SUB_TOPIC_LIST GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST GET_KVLIST_BY_NAMESPACE GET_KV_CONFIG
            GET_ROUTEINFO_BY_TOPIC GET_SYSTEM_TOPIC_LIST_FROM_NS GET_TOPICS_BY_CLUSTER GET_UNIT_TOPIC_LIST
            """;
    private static final String MASTERS =
            "CONTROLLER_GET_METADATA_INFO CONTROLLER_GET_REPLICA_INFO CONTROLLER_GET_SYNC_STATE_DATA GET_PLAN";

    /** TeamsTest, in the console, checks what they show. */
    private static final String WITHIN_SIGHT =
            "GET_GROWTH_PLANS GET_SETTINGS INSPECT_BROKER LIST_GROUP_SUMMARIES LIST_TOPIC_SUMMARIES LIST_TRANSACTIONS";

    /** Has the members of all bodies that name a topic or a group. */
    private static final String BODY =
            """
            {"clientID":"c","clientId":"c","consumerGroup":"g","group":"g","groupName":"g","topic":"orders",
             "targetGroup":"h","targetTopic":"other","strategyName":"AVG","messageModel":"CLUSTERING","mode":"POP",
             "messagesPerSecond":1,"brokerName":"b","mqSet":[],"subscriptionData":{"topic":"orders","subString":"*"},
             "consumerDataSet":[{"groupName":"g"}],"groupConfigList":[{"groupName":"g"}],
             "topicConfigList":[{"topicName":"orders"}],
             "acks":[{"c":"g","t":"orders","r":"0","so":0,"q":0,"rq":0,"pt":1,"it":1,"b":"AQ=="}]}
            """;

    private record Server(String title, String address, Map<Integer, Permission> permissions) {}

    private record Answer(int code, String remark, String body) {}

    @TempDir static Path directory;
    private static Parts parts;
    private static Caller client;
    private static Server broker;
    private static Server nameServer;
    private static Server controller;

    @BeforeAll
    static void start() {
        parts = new Parts();
        EventLoops loops = parts.add(new EventLoops("test-io", 2, EventLoops.Transport.AUTO));
        client = parts.add(Machine.of(loops).client());

        Map<String, String> settings = new HashMap<>(ACCESS);
        int port = TestPorts.next();
        settings.put("bindAddress", "127.0.0.1");
        settings.put("listenPort", "0");
        settings.put("controllerDLegerPeers", "n0-127.0.0.1:" + port);
        settings.put("controllerDLegerSelfId", "n0");
        NamesrvConfig config = NamesrvConfig.of(directory, settings);
        NamesrvServer routes = parts.add(new NamesrvServer(config, loops));
        routes.start();
        nameServer = new Server("NameServer", "127.0.0.1:" + routes.port(), routes.permissions());
        ControllerServer elections = parts.add(NamesrvServer.controllerAlone(config, loops));
        elections.start();
        controller = new Server("Controller", "127.0.0.1:" + port, elections.permissions());

        List<String> words =
                new ArrayList<>(
                        List.of(
                                "listenPort=0",
                                "brokerIP1=127.0.0.1",
                                "brokerIP2=127.0.0.1",
                                "bindAddress=127.0.0.1",
                                "brokerName=b",
                                "namesrvAddr=" + nameServer.address(),
                                "mappedFileSizeCommitLog=8m",
                                "diskSpaceReserve=64k"));
        ACCESS.forEach((key, value) -> words.add(key + "=" + value));
        BrokerServer messages =
                parts.add(
                        new BrokerServer(
                                BrokerConfig.of(
                                        BrokerConfigKeys.SCHEMA.resolver().words(words).resolve(),
                                        Optional.empty(),
                                        directory),
                                loops));
        messages.start();
        broker = new Server("Broker", messages.address(), messages.permissions());

        createUser(POWERLESS);
        createTopic("orders");
    }

    @AfterAll
    static void stop() {
        parts.close();
    }

    @Test
    void withoutASignatureOnlyLookupsAreAnswered() {
        assertEquals(names("WHO_AM_I"), passing(broker, Credentials.NONE, Guard.NOT_AUTHENTICATED));
        assertEquals(
                names(LOOKUPS + " WHO_AM_I"),
                passing(nameServer, Credentials.NONE, Guard.NOT_AUTHENTICATED));
        assertEquals(
                names(MASTERS + " WHO_AM_I"),
                passing(controller, Credentials.NONE, Guard.NOT_AUTHENTICATED));
    }

    @Test
    void aWrongSecretOpensNothingMore() {
        Credentials guess = new Credentials("root", "guess");

        assertEquals(Set.of(), passing(broker, guess, Guard.NOT_AUTHENTICATED));
        assertEquals(names(LOOKUPS), passing(nameServer, guess, Guard.NOT_AUTHENTICATED));
        assertEquals(names(MASTERS), passing(controller, guess, Guard.NOT_AUTHENTICATED));
    }

    @Test
    void aUserWithoutRightsGetsOnlyWhatIsCutToItsSight() {
        assertEquals(
                names("WHO_AM_I " + WITHIN_SIGHT),
                passing(broker, POWERLESS, Guard.NOT_AUTHORIZED));
        assertEquals(names(LOOKUPS), passing(nameServer, POWERLESS, Guard.NOT_AUTHENTICATED));
        assertEquals(names(MASTERS), passing(controller, POWERLESS, Guard.NOT_AUTHENTICATED));
    }

    @Test
    void whoeverMayDeleteATopicNeedsNoRightAtTheNameServer() {
        Credentials owner = new Credentials("owner", "hush-owner");
        createUser(owner);
        byte[] acl =
                AclInfo.of(
                                "owner",
                                List.of(Rule.allow(Resource.parse("Topic:drafts"), Action.DELETE)))
                        .toJson();
        succeeds(
                broker,
                ROOT,
                RemotingCommand.request(
                        RequestCode.AUTH_CREATE_ACL,
                        new AclRequestHeader("User:owner", "", ""),
                        acl));
        createTopic("drafts");
        var ofRoute = new DeleteTopicInNamesrvRequestHeader("drafts", "DefaultCluster");

        assertEquals(
                NO_PERMISSION,
                call(
                                nameServer,
                                owner,
                                RemotingCommand.request(
                                        RequestCode.DELETE_TOPIC_IN_NAMESRV, ofRoute))
                        .code());
        succeeds(
                broker,
                owner,
                RemotingCommand.request(
                        RequestCode.DELETE_TOPIC_IN_BROKER, new TopicHeader("drafts")));
        await().atMost(PATIENCE).until(() -> !hasRoute("drafts"));
        succeeds(
                nameServer,
                owner,
                RemotingCommand.request(RequestCode.DELETE_TOPIC_IN_NAMESRV, ofRoute));
    }

    @Test
    void noServerShowsASecretOrLetsAToolSwitchAccessControlOff() {
        byte[] off = "authorizationEnabled=false".getBytes(UTF_8);
        Map<Server, List<Integer>> codes =
                Map.of(
                        broker,
                                List.of(
                                        RequestCode.GET_BROKER_CONFIG,
                                        RequestCode.UPDATE_BROKER_CONFIG),
                        nameServer,
                                List.of(
                                        RequestCode.GET_NAMESRV_CONFIG,
                                        RequestCode.UPDATE_NAMESRV_CONFIG),
                        controller,
                                List.of(
                                        RequestCode.GET_CONTROLLER_CONFIG,
                                        RequestCode.UPDATE_CONTROLLER_CONFIG));

        codes.forEach(
                (server, showAndChange) -> {
                    String shown =
                            succeeds(
                                            server,
                                            ROOT,
                                            RemotingCommand.request(
                                                    showAndChange.get(0), CommandHeader.EMPTY))
                                    .body();
                    assertTrue(shown.contains("initAuthenticationUser=******"), shown);
                    assertFalse(shown.contains("hush"), shown);
                    assertEquals(
                            NO_PERMISSION,
                            call(
                                            server,
                                            ROOT,
                                            RemotingCommand.request(
                                                    showAndChange.get(1), CommandHeader.EMPTY, off))
                                    .code());
                });
    }

    @Test
    void everyChangeIsAuditedWithItsSubjectAndItsOutcome() {
        try (var log = new CapturedLog(AuditLog.LOGGER)) {
            for (Server server : List.of(broker, nameServer, controller)) {
                new TreeMap<>(server.permissions())
                        .forEach(
                                (code, permission) -> {
                                    if (permission.isChange()) {
                                        createTopic("orders");
                                        assertAudited(server, code, permission, log);
                                    }
                                });
            }
        } finally {
            createTopic("orders");
        }
    }

    private static void assertAudited(
            Server server, int code, Permission permission, CapturedLog log) {
        int seen = log.lines().size();
        Answer answer =
                call(
                        server,
                        ROOT,
                        RemotingCommand.request(code, namingAll(), BODY.getBytes(UTF_8)));

        String outcome =
                "\"request\":\"%s\",\"result\":\"%s\""
                        .formatted(RequestCode.nameOf(code), ResponseCode.nameOf(answer.code()));
        String line =
                await().alias(outcome)
                        .pollDelay(Duration.ZERO)
                        .atMost(PATIENCE)
                        .until(
                                () ->
                                        log.lines().stream()
                                                .skip(seen)
                                                .filter(it -> it.contains(outcome))
                                                .findAny(),
                                Optional::isPresent)
                        .orElseThrow();
        // The body has no setting, so PUT_SETTINGS concerns nothing.
        if (answer.code() == ResponseCode.SUCCESS && code != RequestCode.PUT_SETTINGS) {
            assertTrue(
                    !permission.toString().contains("group") || line.contains("\"group\":\"g"),
                    line);
            assertTrue(!permission.toString().contains("topic") || line.contains("orders"), line);
        }
    }

    @Test
    void aNameServerThatKnowsNobodyStaysOpenAndSaysSo() {
        NamesrvConfig config = NamesrvConfig.of(directory, Map.of("authenticationEnabled", "true"));

        assertFalse(config.access().isEnabled());
        assertTrue(
                config.accessSummary()
                        .endsWith("until innerClientAuthenticationCredentials is set"));
    }

    @Test
    void theManualListsWhatEachRequestNeeds() throws IOException {
        String manual = Files.readString(MANUAL);
        String expected =
                manual.substring(0, manual.indexOf(TABLES))
                        + String.join("\n", table(broker), table(nameServer), table(controller));

        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(MANUAL, expected);
        }

        assertEquals(expected, Files.readString(MANUAL));
    }

    private static String table(Server server) {
        SortedMap<String, SortedSet<String>> rows = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        server.permissions()
                .forEach(
                        (code, permission) ->
                                rows.computeIfAbsent(
                                                permission
                                                        + " | "
                                                        + (permission.isAdministrative()
                                                                ? "yes"
                                                                : ""),
                                                any -> new TreeSet<>())
                                        .add(RequestCode.nameOf(code) + " (" + code + ")"));
        StringBuilder text =
                new StringBuilder(
                        "### "
                                + server.title()
                                + "\n\n| needs | admin | requests |\n|---|---|---|\n");
        rows.forEach(
                (needs, names) ->
                        text.append("| " + needs + " | " + String.join(", ", names) + " |\n"));
        return text.toString();
    }

    /** The requests that are supported, and not refused with such a remark. */
    private static SortedSet<String> passing(Server server, Credentials as, String refusal) {
        SortedSet<String> passing = new TreeSet<>();
        RequestCode.names()
                .forEach(
                        (code, name) -> {
                            Answer answer =
                                    call(
                                            server,
                                            as,
                                            RemotingCommand.request(
                                                    code, namingAll(), BODY.getBytes(UTF_8)));
                            if (!server.permissions().containsKey(code)) {
                                assertEquals(REQUEST_CODE_NOT_SUPPORTED, answer.code(), name);
                            } else if (answer.code() != NO_PERMISSION
                                    || !answer.remark().startsWith(refusal)) {
                                passing.add(name);
                            }
                        });
        return passing;
    }

    /** Has the fields of all headers that name a topic, a group or the first record of the log. */
    private static CommandHeader namingAll() {
        return out -> {
            List.of("topic", "b").forEach(field -> out.put(field, "orders"));
            List.of("consumerGroup", "group", "groupName", "producerGroup", "srcGroup", "destGroup")
                    .forEach(field -> out.put(field, "g"));
            List.of("offset", "commitLogOffset", "tranStateTableOffset")
                    .forEach(field -> out.put(field, 0));
            out.put("commitOrRollback", 8);
            out.put("clientID", "c");
            out.put("msgId", "");
            out.put("action", "status");
            out.put("statsName", "TOPIC_PUT_NUMS");
            out.put("statsKey", "orders");
        };
    }

    private static void createUser(Credentials user) {
        byte[] body = UserInfo.of(user.accessKey(), user.secretKey(), "", "").toJson();
        succeeds(
                broker,
                ROOT,
                RemotingCommand.request(
                        RequestCode.AUTH_CREATE_USER,
                        new UserRequestHeader(user.accessKey()),
                        body));
    }

    private static void createTopic(String topic) {
        var header =
                new CreateTopicRequestHeader(
                        topic, "TBW102", 1, 1, 6, "SINGLE_TAG", 0, false, "", false);
        succeeds(
                broker, ROOT, RemotingCommand.request(RequestCode.UPDATE_AND_CREATE_TOPIC, header));
        await().atMost(PATIENCE).until(() -> hasRoute(topic));
    }

    private static boolean hasRoute(String topic) {
        var lookup =
                RemotingCommand.request(
                        RequestCode.GET_ROUTEINFO_BY_TOPIC, out -> out.put("topic", topic));
        return call(nameServer, Credentials.NONE, lookup).code() == SUCCESS;
    }

    private static Answer succeeds(Server server, Credentials as, RemotingCommand request) {
        Answer answer = call(server, as, request);
        assertEquals(SUCCESS, answer.code(), answer.remark());
        return answer;
    }

    private static Answer call(Server server, Credentials as, RemotingCommand request) {
        RemotingCommand response =
                client.signingWith(as).call(server.address(), request, PATIENCE).join();
        try {
            return new Answer(
                    response.code(), response.remark(), new String(response.bodyBytes(), UTF_8));
        } finally {
            response.release();
        }
    }

    private static SortedSet<String> names(String text) {
        return new TreeSet<>(List.of(text.strip().split("\\s+", -1)));
    }
}
