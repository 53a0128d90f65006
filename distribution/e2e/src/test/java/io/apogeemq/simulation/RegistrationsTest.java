package io.apogeemq.simulation;

import static io.apogeemq.simulation.Timeline.SECOND;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.transport.EventLoops;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a replica set sends to a NameServer, and whether the routes are then those of its master. */
class RegistrationsTest {
    private static final int MANY = 300;
    private static final long PERIOD = 35 * SECOND;

    private Timeline time;
    private Network network;
    private SimulatedProcess nameServer;
    private List<BrokerHost> members;
    private AdminClient admin;
    private long bytes;
    private int wholeTables;
    private boolean losesRequests;
    private boolean refusesChanges;

    @Test
    void aChangeCostsTheSameWithManyTopics() {
        long few = bytesOfChanges(10);
        long many = bytesOfChanges(MANY);

        assertTrue(many < few * 1.1, few + " bytes became " + many);
        assertEquals(0, wholeTables);
    }

    private long bytesOfChanges(int topics) {
        play(
                1,
                topics,
                () -> {
                    admin.topics().update(master(), TopicConfig.of("New", 4, 4, 6));
                    admin.topics().update(master(), TopicConfig.of("T1", 8, 8, 4));
                    admin.topics().delete(master(), "T2");
                    requireRoutesOfMaster();
                    admin.topics().deleteRoute(BrokerHost.CLUSTER, "T2");
                    time.sleep(PERIOD);
                });
        return bytes;
    }

    @Test
    void noTableIsSentWhenTheLeadMovesOrAMemberReturns() {
        play(
                1,
                MANY,
                () -> {
                    String first = master();
                    leader().stop(15 * SECOND);
                    time.sleep(12 * SECOND);
                    assertNotEquals(first, master());
                    time.sleep(PERIOD);
                    leader().kill(10 * SECOND);
                    time.sleep(PERIOD);

                    requireRoutesOfMaster();
                    assertEquals(0, wholeTables);
                });
    }

    @Test
    void aNameServerThatReturnsAsApachesGetsWholeTables() {
        play(
                1,
                10,
                () -> {
                    refusesChanges = true;
                    restartNameServer();
                    time.sleep(5 * SECOND);
                    admin.topics().delete(master(), "T2");

                    requireRoutesOfMaster();
                });
    }

    @GateOnly
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void routesFollowTheMasterThroughRandomChangesAndFaults(long seed) {
        play(
                Long.getLong("crash.seed", seed),
                seed % 2 == 0 ? MANY : 10,
                () -> {
                    for (int round = 0; round < 3; round++) {
                        losesRequests = true;
                        for (int step = 0; step < 40; step++) {
                            takeRandomStep();
                            time.sleep(time.upTo(SECOND));
                        }
                        losesRequests = false;
                        time.sleep(2 * PERIOD);
                        requireRoutesOfMaster();
                    }
                });
    }

    private void takeRandomStep() {
        String topic = "T" + time.random().nextInt(20);
        try {
            switch (time.random().nextInt(30)) {
                case 0 -> leader().kill(time.upTo(10 * SECOND));
                case 1 -> time.anyOf(members).stop(time.upTo(10 * SECOND));
                case 2 -> restartNameServer();
                case 3 -> network.resetSome(NameServer.HOST);
                case 4 -> network.cut(NameServer.HOST, leader().ip(), time.upTo(PERIOD));
                case 5 -> admin.topics().deleteRoute(BrokerHost.CLUSTER, topic);
                case 6, 7, 8, 9, 10, 11 -> admin.topics().delete(master(), topic);
                default -> {
                    int queues = 1 + time.random().nextInt(3);
                    int perm = time.anyOf(List.of(2, 4, 6));
                    admin.topics().update(master(), TopicConfig.of(topic, 4, queues, perm));
                }
            }
        } catch (ClientException e) {
            // The master or the NameServer is away.
        }
    }

    private void requireRoutesOfMaster() {
        Map<String, List<QueueData>> wanted = new TreeMap<>();
        admin.cluster()
                .contents(master())
                .topics()
                .forEach(
                        (name, it) -> wanted.put(name, List.of(QueueData.of(BrokerHost.NAME, it))));
        Map<String, List<QueueData>> routes = new TreeMap<>();
        admin.topics().names().forEach(it -> routes.put(it, admin.topics().route(it).queueDatas()));
        assertEquals(wanted, routes);
        assertEquals(members.size(), admin.cluster().brokers().size());
    }

    private String master() {
        return admin.cluster().master(BrokerHost.NAME).address();
    }

    private BrokerHost leader() {
        String address = master();
        return members.stream().filter(it -> it.address().equals(address)).findAny().orElseThrow();
    }

    private void play(long seed, int topics, Runnable script) {
        time = new Timeline(seed);
        network = new Network(time);
        var output = new SimulationLog(time, Long.getLong("crash.seed") != null);
        try (var unused = new EventLoops("unused", 1, EventLoops.Transport.AUTO);
                var terminal =
                        new Terminal(time, network, "127.1.0.1", NameServer.ADDRESS, unused)) {
            admin = terminal.admin();
            time.run(
                    () -> {
                        startCluster();
                        createTopics(topics);
                        time.sleep(PERIOD);
                        bytes = 0;
                        wholeTables = 0;
                        script.run();
                    });
        } finally {
            output.close();
        }
    }

    private void startCluster() {
        startNameServer();
        new ControllerGroup(time, network, false, group -> {}).restart(0);
        var layout = new Layout(Layout.Kind.ELECTED, 3, 1, MASTER_FLUSH, false, false);
        members = new ArrayList<>();
        for (int number = 1; number <= layout.brokers(); number++) {
            members.add(new BrokerHost(time, network, layout, number));
        }
        BrokerHost.preferLast(members);
        members.forEach(BrokerHost::start);
        time.sleep(PERIOD);
    }

    private void createTopics(int count) {
        for (int first = 0; first < count; first += 10) {
            admin.cluster()
                    .contents(master())
                    .updateTopics(
                            IntStream.range(first, first + 10)
                                    .mapToObj(it -> TopicConfig.of("T" + it, 4, 4, 6))
                                    .toList());
        }
    }

    private void restartNameServer() {
        nameServer.kill();
        startNameServer();
    }

    private void startNameServer() {
        nameServer = new SimulatedProcess(time, network, NameServer.HOST);
        Fleet.serveRoutes(nameServer, Fleet.NO_NODE, Set.of(), this::watched);
    }

    private RequestProcessor watched(RequestProcessor registrations) {
        return (request, reply) -> {
            boolean isWhole = request.code() == RequestCode.REGISTER_BROKER;
            bytes += request.body().readableBytes();
            wholeTables += isWhole ? 1 : 0;
            if (refusesChanges && !isWhole) {
                reply.fail(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "not supported");
            } else if (!losesRequests || !time.oneIn(6)) {
                registrations.process(request, reply);
            } else if (!time.oneIn(4)) {
                reply.fail(ResponseCode.SYSTEM_BUSY, "expected by a test");
            }
        };
    }
}
