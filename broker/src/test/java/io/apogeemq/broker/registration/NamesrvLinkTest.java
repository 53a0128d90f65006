package io.apogeemq.broker.registration;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.state.JournalFixture;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Live
class NamesrvLinkTest {
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    private final List<Integer> received = new CopyOnWriteArrayList<>();
    private final List<String> zones = new CopyOnWriteArrayList<>();
    private JournalFixture journals;

    @BeforeEach
    void openStore(@TempDir Path directory) {
        journals = new JournalFixture(directory);
    }

    @AfterEach
    void closeStore() {
        journals.close();
    }

    private static final Duration SOON = Duration.ofMillis(5);

    /** All topics, for which there is too little memory the first time. */
    private static final class LargeBody extends RegistrationBody {
        private boolean hasFailed;

        LargeBody(BrokerConfig config, StateJournal journal) {
            super(
                    config.identity().brokerName(),
                    TopicConfigs.open(journal, Clock.SYSTEM),
                    new LiveConfig(config.values(), Optional.empty(), Clock.SYSTEM),
                    1);
        }

        @Override
        byte[] full() {
            if (!hasFailed) {
                hasFailed = true;
                throw new OutOfMemoryError("expected by a test");
            }
            return super.full();
        }
    }

    @Test
    void triesAgainWhenMemoryWasTooShortForAllTopics(@TempDir Path directory) {
        withRegisteredLink(BrokerFixture.config(directory), link -> {});

        assertEquals(List.of(RequestCode.REGISTER_BROKER), received);
    }

    @Test
    void aSlaveLeavesChangedTopicsToItsMaster(@TempDir Path directory) {
        withRegisteredLink(
                BrokerFixture.config(
                        directory, "brokerRole=SLAVE", "brokerId=1", "namesrvAddr=127.0.0.1:1"),
                link -> {
                    var done = new CompletableFuture<Void>();
                    scheduler.execute(
                            () -> {
                                link.topicsChanged(List.of(TopicConfig.of("Orders", 2, 2, 4)));
                                link.whenRegistered(done);
                            });
                    BrokerFixture.get(done);
                    assertEquals("", link.trouble());
                });

        assertEquals(List.of(RequestCode.REGISTER_BROKER), received);
    }

    @ParameterizedTest
    @CsvSource({
        "ASYNC_MASTER, 0, west, west",
        "ASYNC_MASTER, 0, '', ''",
        "SLAVE, 1, west, west",
        "SLAVE, 1, '', east"
    })
    void announcesItsZoneAndASlaveWithoutOneKeepsThatOfTheRoute(
            String role, int id, String own, String announced, @TempDir Path directory) {
        withRegisteredLink(
                BrokerFixture.config(
                        directory,
                        "brokerName=a",
                        "brokerRole=" + role,
                        "brokerId=" + id,
                        "zoneName=" + own,
                        "namesrvAddr=127.0.0.1:1"),
                link -> {});

        assertEquals(List.of(announced), zones);
    }

    private void withRegisteredLink(BrokerConfig config, Consumer<NamesrvLink> use) {
        try (EventLoops loops = new EventLoops("namesrv", 1, EventLoops.Transport.AUTO);
                RemotingServer namesrv = namesrv(loops);
                Caller client = Machine.of(loops).client()) {
            String address = "127.0.0.1:" + namesrv.port();
            NamesrvLink link =
                    new NamesrvLink(
                            address,
                            config.identity(),
                            new RegistrationConfig(
                                            List.of(address),
                                            Duration.ofHours(1),
                                            Duration.ofSeconds(10),
                                            SOON,
                                            SOON)
                                    .withZone(config.registration().zone()),
                            new LargeBody(config, journals.restart()),
                            client,
                            scheduler,
                            false,
                            () -> false);

            scheduler.execute(link::start);

            await().until(link::isRegistered);
            use.accept(link);
        } finally {
            scheduler.shutdownNow();
        }
    }

    private RemotingServer namesrv(EventLoops loops) {
        RemotingServer server =
                new RemotingServer(
                        ServerConfig.onPort(TestPorts.next()),
                        loops,
                        ProcessorTable.builder()
                                .on(RequestCode.GET_ROUTEINFO_BY_TOPIC, NamesrvLinkTest::route)
                                .on(RequestCode.REGISTER_BROKER, this::accept)
                                .on(RequestCode.REGISTER_TOPIC_IN_NAMESRV, this::accept)
                                .build(),
                        ConnectionListener.NONE);
        server.start();
        return server;
    }

    private static void route(RemotingCommand request, Reply reply) {
        var set = new BrokerData("C", "a", new TreeMap<>(Map.of(0L, "127.0.0.1:1")), false, "east");
        reply.succeed(null, TopicRouteData.of(List.of(), List.of(set)).toJson());
    }

    private void accept(RemotingCommand request, Reply reply) {
        received.add(request.code());
        zones.add(request.fields().stringOr("__ZONE_NAME", ""));
        reply.send(RemotingCommand.response(ResponseCode.SUCCESS, null));
    }
}
