package io.apogeemq.namesrv;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.Deadlines;
import io.apogeemq.common.MissedDeadline;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.namesrv.route.PeerWatch;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.ForwardingMachine;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.register.RegisterBrokerBody;
import io.apogeemq.remoting.protocol.register.RegisterBrokerRequestHeader;
import io.apogeemq.remoting.protocol.route.GetRouteInfoRequestHeader;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.Health;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** A name server on a free port with a manual clock, and a client connected to it. */
final class RunningNamesrv implements AutoCloseable {
    static final Duration TIMEOUT = Deadlines.PATIENCE;

    private final EventLoops loops = new EventLoops("test-io", 2, EventLoops.Transport.AUTO);
    private final ManualClock clock = new ManualClock();
    private final NamesrvServer server;
    private final RemotingClient client = newClient();

    RunningNamesrv(Path home, Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        all.putIfAbsent("listenPort", "0");
        all.putIfAbsent("scanNotActiveBrokerInterval", "20");
        server = new NamesrvServer(NamesrvConfig.of(home, all), loops, clock);
        try {
            server.start();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    ManualClock clock() {
        return clock;
    }

    /** Makes it the name server of a node, whose turns come quickly and leave {@link #clock} alone. */
    void watch(String peer, String... sets) {
        var turns = new ManualClock();
        Machine quick =
                new ForwardingMachine(Machine.of(loops, turns)) {
                    @Override
                    public Loop loop(String name, Loop.Turn turn, Consumer<Throwable> onFailure) {
                        return super.loop(
                                name,
                                () -> {
                                    turns.advance(Duration.ofSeconds(1));
                                    return turn.take() / 20;
                                },
                                onFailure);
                    }
                };
        server.watchPeers(
                quick,
                () ->
                        new PeerWatch.Surroundings(
                                "self", List.of(peer), List.of(peer), Set.of(sets), List.of()));
    }

    Health health() {
        return server.health();
    }

    Samples metrics() {
        Samples samples = new Samples();
        server.collectMetrics(samples);
        return samples;
    }

    int port() {
        return server.port();
    }

    String address() {
        return "127.0.0.1:" + server.port();
    }

    /** Another client with its own connection. */
    RemotingClient newClient() {
        return newClient(ProcessorTable.NONE);
    }

    /** One that answers what the name server asks. */
    RemotingClient newClient(ProcessorTable processors) {
        return new RemotingClient(ClientConfig.DEFAULT, loops, processors, ConnectionListener.NONE);
    }

    Answer call(int code, CommandHeader header, byte[] body) {
        return call(client, code, header, body);
    }

    Answer call(int code, CommandHeader header) {
        return call(client, code, header, new byte[0]);
    }

    Answer call(RemotingClient from, int code, CommandHeader header, byte[] body) {
        return call(from, address(), code, header, body);
    }

    /** At another port of this name server. */
    Answer callAt(int port, int code, CommandHeader header, byte[] body) {
        return call(client, "127.0.0.1:" + port, code, header, body);
    }

    Set<Integer> requestCodes() {
        return server.permissions().keySet();
    }

    private static Answer call(
            RemotingClient from, String address, int code, CommandHeader header, byte[] body) {
        try {
            RemotingCommand response =
                    from.call(address, RemotingCommand.request(code, header, body), TIMEOUT)
                            .get(TIMEOUT.toSeconds(), SECONDS);
            try {
                return Answer.of(response);
            } finally {
                response.release();
            }
        } catch (TimeoutException e) {
            throw new MissedDeadline("request " + code + " got no answer", e);
        } catch (ExecutionException | InterruptedException e) {
            throw new IllegalStateException("request " + code + " got no answer", e);
        }
    }

    Answer route(String topic) {
        return call(
                RequestCode.GET_ROUTEINFO_BY_TOPIC,
                new GetRouteInfoRequestHeader(topic, false, "", false));
    }

    TopicRouteData requireRoute(String topic) {
        Answer answer = route(topic);
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        return TopicRouteData.fromJson(answer.body());
    }

    void requireRegistered(
            RemotingClient from,
            RegisterBrokerRequestHeader broker,
            int version,
            String... topics) {
        Answer answer = register(from, broker, body(version, topics));
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
    }

    void requireRegistered(RegisterBrokerRequestHeader broker, int version, String... topics) {
        requireRegistered(client, broker, version, topics);
    }

    Answer register(RemotingClient from, RegisterBrokerRequestHeader broker, byte[] body) {
        return call(from, RequestCode.REGISTER_BROKER, broker, body);
    }

    Answer register(RegisterBrokerRequestHeader broker, byte[] body) {
        return register(client, broker, body);
    }

    static RegisterBrokerRequestHeader broker(String name, long id, String address) {
        return broker(name, id, address, "");
    }

    static RegisterBrokerRequestHeader broker(
            String name, long id, String address, String externalAddress) {
        return new RegisterBrokerRequestHeader(
                name,
                address,
                "C",
                address + "1",
                id,
                10_000,
                false,
                false,
                0,
                "",
                false,
                RegisterBrokerRequestHeader.UNKNOWN_START,
                externalAddress);
    }

    static byte[] body(int version, String... topics) {
        List<TopicConfig> configs =
                Arrays.stream(topics).map(t -> TopicConfig.of(t, 4, 4, 6)).toList();
        DataVersion dataVersion = new DataVersion(0, 1_000, version);
        return RegisterBrokerBody.of(TopicConfigTable.of(dataVersion, configs)).toJson();
    }

    @Override
    public void close() {
        client.close();
        server.close();
        loops.close();
    }

    /** A response as values. */
    record Answer(int code, String remark, Map<String, String> fields, byte[] body) {
        static Answer of(RemotingCommand response) {
            Map<String, String> fields = new HashMap<>();
            response.fields().forEach(fields::put);
            return new Answer(response.code(), response.remark(), fields, response.bodyBytes());
        }
    }
}
