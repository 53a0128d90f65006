package io.apogeemq.namesrv;

import static io.apogeemq.namesrv.RunningNamesrv.body;
import static io.apogeemq.namesrv.RunningNamesrv.broker;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.CapturedLog;
import io.apogeemq.common.Live;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.namesrv.RunningNamesrv.Answer;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.ExternalLookup;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.server.PortUnavailable;
import io.apogeemq.remoting.server.TestPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The port for clients in another network tells external addresses, and changes nothing. */
@Live
class ExternalPortTest {
    private static final byte[] NO_BODY = {};
    private static final CommandHeader LOOKUP =
            out -> {
                out.put("topic", "Orders");
                out.put("clusterName", "C");
                out.put("brokerName", "a");
            };

    private final int port = TestPorts.next();
    @TempDir Path home;
    private RunningNamesrv namesrv;

    @BeforeEach
    void start() {
        namesrv =
                new RunningNamesrv(
                        home, Map.of("bindAddress", "127.0.0.1", "externalListenPort", "" + port));
        namesrv.requireRegistered(broker("a", 0, "inner0:1", "outer0:2"), 1, "Orders", "x");
        namesrv.requireRegistered(broker("a", 1, "inner1:1", "outer1:2"), 1, "Orders", "x");
    }

    @AfterEach
    void stop() {
        namesrv.close();
    }

    @ParameterizedTest
    @ValueSource(
            ints = {
                RequestCode.GET_ROUTEINFO_BY_TOPIC,
                RequestCode.GET_BROKER_CLUSTER_INFO,
                RequestCode.GET_BROKER_MEMBER_GROUP,
                RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_NS
            })
    void anAnswerDiffersFromTheUsualOneInItsAddressesOnly(int code) {
        String usual = text(namesrv.call(code, LOOKUP));
        String external = text(namesrv.callAt(port, code, LOOKUP, NO_BODY));
        String askedFor =
                text(
                        namesrv.call(
                                code,
                                out -> {
                                    LOOKUP.write(out);
                                    out.put(ExternalLookup.FIELD, true);
                                }));

        assertTrue(usual.contains("inner0:1") && !usual.contains("outer"), usual);
        assertEquals(
                usual.replace("inner0:1", "outer0:2").replace("inner1:1", "outer1:2"), external);
        assertEquals(external, askedFor);
    }

    @Test
    void aRouteForAZoneHasExternalAddressesToo() {
        namesrv.call(RequestCode.UNREGISTER_BROKER, broker("a", 0, "inner0:1"));

        String route =
                text(
                        namesrv.callAt(
                                port,
                                RequestCode.GET_ROUTEINFO_BY_TOPIC,
                                out -> {
                                    LOOKUP.write(out);
                                    out.put("__ZONE_MODE", true);
                                    out.put("__ZONE_NAME", "east");
                                },
                                NO_BODY));

        assertTrue(route.contains("outer1:2"), route);
        assertFalse(route.contains("inner") || route.contains("outer0"), route);
    }

    @Test
    void theAddressFollowsItsBrokerThroughAFailoverAndAChange() {
        namesrv.call(RequestCode.UNREGISTER_BROKER, broker("a", 0, "inner0:1"));
        namesrv.requireRegistered(broker("a", 0, "inner1:1", "outer1:2"), 2, "Orders", "x");
        assertEquals(Map.of("a", Map.of(0L, "outer1:2")), externalRoute());

        namesrv.requireRegistered(broker("a", 0, "inner1:1", "moved:3"), 2, "Orders", "x");
        assertEquals(Map.of("a", Map.of(0L, "moved:3")), externalRoute());

        namesrv.requireRegistered(broker("a", 0, "inner1:1"), 2, "Orders", "x");
        assertEquals(Map.of("a", Map.of(0L, "inner1:1")), externalRoute());
    }

    @Test
    void aBrokerWithoutAnExternalAddressStaysInTheRoute() {
        namesrv.requireRegistered(broker("b", 0, "plain:1"), 1, "Orders", "x");

        assertEquals(Map.of(0L, "plain:1"), externalRoute().get("b"));
    }

    @Test
    void warnsOnceAboutEachBrokerThatTakesTheAddressOfAnother() {
        try (CapturedLog log = new CapturedLog()) {
            namesrv.requireRegistered(broker("b", 0, "inner2:1", "outer2:2"), 1, "Orders", "x");
            assertEquals(List.of(), log.warnings());

            for (int version = 1; version <= 2; version++) {
                namesrv.requireRegistered(
                        broker("b", 0, "inner2:1", "outer0:2"), version, "T", "x");
                namesrv.requireRegistered(
                        broker("b", 1, "inner3:1", "outer1:2"), version, "T", "x");
            }

            List<String> warnings = log.warnings();
            assertEquals(2, warnings.size(), warnings::toString);
            assertTrue(warnings.get(0).endsWith("=outer0:2 brokers=[inner0:1, inner2:1]"));
            assertTrue(warnings.get(1).endsWith("=outer1:2 brokers=[inner1:1, inner3:1]"));
        }
    }

    @Test
    void refusesAllButLookupsAndNamesTheRightPort() {
        String before = text(namesrv.call(RequestCode.GET_BROKER_CLUSTER_INFO, LOOKUP));
        CommandHeader change =
                out -> {
                    broker("a", 0, "inner0:1", "other:9").write(out);
                    out.put("topic", "Orders");
                };

        Set<String> served =
                namesrv.requestCodes().stream()
                        .filter(
                                code -> {
                                    Answer answer =
                                            namesrv.callAt(port, code, change, body(2, "y", "z"));
                                    return answer.code() != ResponseCode.NO_PERMISSION
                                            || !answer.remark().endsWith("to its listenPort");
                                })
                        .map(RequestCode::nameOf)
                        .collect(toSet());

        assertEquals(
                Set.of(
                        "GET_ROUTEINFO_BY_TOPIC",
                        "GET_BROKER_CLUSTER_INFO",
                        "GET_BROKER_MEMBER_GROUP",
                        "GET_GONE_BROKERS",
                        "GET_ALL_TOPIC_LIST_FROM_NAMESERVER",
                        "GET_TOPICS_BY_CLUSTER",
                        "GET_SYSTEM_TOPIC_LIST_FROM_NS",
                        "GET_UNIT_TOPIC_LIST",
                        "GET_HAS_UNIT_SUB_TOPIC_LIST",
                        "GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST",
                        "GET_KV_CONFIG",
                        "GET_KVLIST_BY_NAMESPACE"),
                served);
        assertEquals(before, text(namesrv.call(RequestCode.GET_BROKER_CLUSTER_INFO, LOOKUP)));
        assertEquals(Map.of("a", Map.of(0L, "outer0:2", 1L, "outer1:2")), externalRoute());
    }

    @Test
    void confirmsTheDeletionOfATopicThatHasNoRouteLeft() {
        Answer answer =
                namesrv.callAt(
                        port,
                        RequestCode.DELETE_TOPIC_IN_NAMESRV,
                        out -> out.put("topic", "Gone"),
                        NO_BODY);

        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
    }

    @Test
    void leavesConnectionsForBrokers() {
        NamesrvConfig config = NamesrvConfig.of(home, Map.of("externalListenPort", "9877"));

        assertTrue(
                config.externalServer().orElseThrow().maxConnections()
                        < config.server().maxConnections());
    }

    @Test
    void namesTheSettingOfAPortThatIsTaken() {
        var same =
                assertThrows(
                        ConfigException.class,
                        () -> NamesrvConfig.of(home, Map.of("externalListenPort", "9876")));
        var taken =
                assertThrows(
                        PortUnavailable.class,
                        () ->
                                new RunningNamesrv(
                                        home,
                                        Map.of(
                                                "bindAddress",
                                                "127.0.0.1",
                                                "externalListenPort",
                                                "" + port)));

        assertTrue(same.getMessage().contains("must differ from listenPort"), same.getMessage());
        assertTrue(taken.getMessage().contains("set externalListenPort"), taken.getMessage());
    }

    private Map<String, Map<Long, String>> externalRoute() {
        Answer answer = namesrv.callAt(port, RequestCode.GET_ROUTEINFO_BY_TOPIC, LOOKUP, NO_BODY);
        return TopicRouteData.fromJson(answer.body()).brokerDatas().stream()
                .collect(Collectors.toMap(BrokerData::brokerName, BrokerData::brokerAddrs));
    }

    private static String text(Answer answer) {
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        return new String(answer.body(), UTF_8);
    }
}
