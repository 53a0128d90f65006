package io.apogeemq.namesrv;

import static io.apogeemq.namesrv.RunningNamesrv.broker;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.Live;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.register.BrokerAddressHeader;
import io.apogeemq.remoting.protocol.register.RegisterBrokerBody;
import io.apogeemq.remoting.protocol.route.GetRouteInfoRequestHeader;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which slave a route shows in place of a master that has left, to whom, and for how long. */
@Live
class StandInRoutesTest {
    private static final CommandHeader APACHE = new TopicHeader("T");
    private static final List<TopicConfig> TOPICS =
            List.of(
                    TopicConfig.of("T", 4, 4, 6),
                    TopicConfig.of("ReadOnly", 4, 4, 4),
                    TopicConfig.of("%RETRY%g", 1, 1, 6));

    private RunningNamesrv namesrv;

    @BeforeEach
    void loseTheMaster(@TempDir Path home) {
        namesrv = new RunningNamesrv(home, Map.of("scanNotActiveBrokerInterval", "3600000"));
        register(0, "h0:1", false);
        register(1, "h1:1", false);
        register(2, "h2:1", true);
        register(3, "h3:1", true);
        assertEquals("h0:1", master(APACHE));
        leave(0);
    }

    @AfterEach
    void stop() {
        namesrv.close();
    }

    @Test
    void allTopicsShowTheFirstSlaveThatRelaysAndKeepTheirPermission() {
        for (TopicConfig topic : TOPICS) {
            TopicRouteData route = route(new TopicHeader(topic.topicName()));

            assertEquals(
                    Map.of(0L, "h2:1", 1L, "h1:1", 3L, "h3:1"),
                    route.brokerDatas().get(0).brokerAddrs());
            assertEquals(topic.perm(), route.queueDatas().get(0).perm());
        }
        assertEquals("outer-h2:1", master(with(APACHE, "external", true)));
    }

    @Test
    void onlyOurProgramsSeeThatTheMasterIsMissing() {
        CommandHeader standard = with(APACHE, "acceptStandardJsonOnly", true);

        assertEquals("", master(new GetRouteInfoRequestHeader("T", true, "", false)));
        assertEquals("h2:1", master(standard));
        assertEquals("h2:1", master(with(standard, "__ZONE_MODE", false)));
        assertEquals("h2:1", master(with(standard, "realMasters", false)));
    }

    @Test
    void heartbeatsMakeAndWithdrawTheOffer() {
        beat(2, "h2:1", false);
        assertEquals("h3:1", master(APACHE));

        beat(1, "h1:1", true);
        assertEquals("h1:1", master(APACHE));

        beat(0, "h1:1", false);
        assertEquals("h1:1", master(APACHE), "it is elected, but not yet registered as that");
    }

    @Test
    void aSilentSlaveIsPassedOverAndEachElectionHasFifteenSeconds() {
        namesrv.clock().advance(Duration.ofSeconds(14));
        beat(3, "h3:1", true);
        assertEquals("h3:1", master(APACHE));

        namesrv.clock().advance(Duration.ofSeconds(2));
        register(3, "h3:1", true);
        leave(1);
        assertEquals("", master(APACHE));

        register(0, "h0:1", false);
        register(4, "h0:1", false);
        assertEquals("h3:1", master(APACHE));
    }

    @Test
    void aNameServerThatNeverHeardTheMasterShowsAStandInToo() {
        List.of(1, 2, 3).forEach(this::leave);
        namesrv.clock().advance(Duration.ofMinutes(1));

        register(2, "h2:1", true);

        assertEquals("h2:1", master(APACHE));
    }

    private void register(long id, String address, boolean relays) {
        namesrv.call(
                RequestCode.REGISTER_BROKER,
                with(broker("a", id, address, "outer-" + address), "relays", relays),
                RegisterBrokerBody.of(TopicConfigTable.of(new DataVersion(0, 0, 1), TOPICS))
                        .toJson());
    }

    private void beat(long id, String address, boolean relays) {
        namesrv.call(
                RequestCode.BROKER_HEARTBEAT,
                with(new BrokerAddressHeader("a", address, "C", id), "relays", relays));
    }

    private void leave(int id) {
        namesrv.call(
                RequestCode.UNREGISTER_BROKER,
                new BrokerAddressHeader("a", "h" + id + ":1", "C", id));
    }

    private String master(CommandHeader lookup) {
        return route(lookup).brokerDatas().get(0).masterAddress().orElse("");
    }

    private TopicRouteData route(CommandHeader lookup) {
        return TopicRouteData.fromJson(
                namesrv.call(RequestCode.GET_ROUTEINFO_BY_TOPIC, lookup).body());
    }

    private static CommandHeader with(CommandHeader header, String field, boolean value) {
        return out -> {
            header.write(out);
            out.put(field, value);
        };
    }
}
