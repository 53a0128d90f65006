package io.apogeemq.e2e.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.e2e.failover.Application.Site;
import io.apogeemq.e2e.journey.Journey;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** No application notices a planned move of the master among three {@code mqbroker} with a controller. */
@Journey
@Nightly
class BrokersUnderTrafficIT {
    private static final int MOVES = 3;
    private static final Duration INTERVAL =
            Duration.ofSeconds(Integer.getInteger("nodes.routeSeconds", 2));

    private final Path folder = Install.folderFor(BrokersUnderTrafficIT.class);
    private final Network network = new Network(folder.resolve("network"));
    private ElectedGroup group;
    private Traffic traffic;

    @BeforeAll
    void startBrokers() throws IOException {
        traffic = new Traffic(folder, Application.chosenOr(Application.usual()));
        List<Integer> gateways =
                Stream.generate(TestPorts::next).limit(ElectedGroup.MEMBERS).toList();
        group =
                new ElectedGroup(
                        folder,
                        network,
                        Map.of(),
                        index -> {
                            Map<String, String> settings = new HashMap<>(Application.QUICK_CHECKS);
                            settings.put("clientRouteInterval", "" + INTERVAL.toMillis());
                            settings.put("grpcServerPort", "" + gateways.get(index));
                            return settings;
                        });
        group.awaitWhole();
        group.brokers().forEach(group::awaitReady);
        group.mqadmin("apply --wait 60 -f topics.yaml -n " + group.nameServers());
        List<String> endpoints = new ArrayList<>();
        for (int i = 0; i < gateways.size(); i++) {
            endpoints.add(group.brokers().get(i).host().ip() + ":" + gateways.get(i));
        }
        traffic.start(
                new Site(
                        Host.LOCAL,
                        group.nameServers(),
                        String.join(";", endpoints),
                        Credentials.NONE,
                        List.of()),
                INTERVAL);
    }

    @AfterAll
    void stopAll() throws Exception {
        for (AutoCloseable part : new AutoCloseable[] {traffic, group, network}) {
            if (part != null) {
                part.close();
            }
        }
    }

    /** As the chart's rollout, which waits only for {@code /readyz}. Each time it is the master's turn. */
    @Test
    @Order(1)
    void brokersRestartUnnoticed() {
        for (int move = 1; move <= MOVES; move++) {
            ServerProcess master = group.awaitWhole();
            traffic.step("restart-" + move);
            master.stop();
            master.start();
            group.awaitReady(master);
        }
        traffic.check();
    }

    @Test
    @Order(2)
    void electMasterGoesUnnoticed() {
        for (int move = 1; move <= MOVES; move++) {
            SyncStateData.Replica slave = group.awaitSlave();
            traffic.step("elect-" + move);
            group.mqadmin(
                    "electMaster -c DefaultCluster -bn %s -b %d -a %s"
                            .formatted(
                                    ElectedGroup.NAME,
                                    slave.brokerId(),
                                    group.controller().address()));
            assertEquals(slave.brokerAddress(), group.awaitWhole().address());
            traffic.playFor(INTERVAL.multipliedBy(2));
        }
        Traffic.assertUnnoticed(traffic.finish(all -> true));
    }
}
