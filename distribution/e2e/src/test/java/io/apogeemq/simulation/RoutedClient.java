package io.apogeemq.simulation;

import io.apogeemq.client.connection.TopicRoute;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.TransactionType;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** The connections and routes of a producer or consumer. Its calls wait for their answers, in simulated time. */
final class RoutedClient {
    /** How long a client keeps a route. */
    static final long ROUTE_AGE = 2 * Timeline.SECOND;

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final TopicRouteData NO_ROUTE = TopicRouteData.of(List.of(), List.of());

    private final Timeline time;
    private final Network network;
    private final SimulatedProcess process;
    private final Duration timeout;
    private Caller client;

    RoutedClient(Timeline time, Network network, SimulatedProcess process) {
        this(time, network, process, TIMEOUT);
    }

    RoutedClient(Timeline time, Network network, SimulatedProcess process, Duration timeout) {
        this.timeout = timeout;
        this.time = time;
        this.network = network;
        this.process = process;
        this.client = connect();
    }

    private Caller connect() {
        ProcessorTable checks =
                ProcessorTable.builder()
                        .on(RequestCode.CHECK_TRANSACTION_STATE, Producers::answerCheck)
                        .build();
        return new SimulatedClient(process, network, checks, ConnectionListener.NONE);
    }

    /** Runs rounds in the background, with a pause between them, until one returns false. */
    void repeat(long maxPauseNanos, BooleanSupplier round) {
        process.run(
                () -> {
                    if (round.getAsBoolean()) {
                        time.after(
                                time.random().nextLong(maxPauseNanos),
                                () -> repeat(maxPauseNanos, round));
                    }
                });
    }

    long millis() {
        return process.millis();
    }

    /** A route without queues if the topic has none. */
    TopicRoute route(String topic) {
        return route(NameServer.ADDRESS, topic);
    }

    TopicRoute route(String nameServer, String topic) {
        return askForRoute(nameServer, topic).orElseGet(() -> TopicRoute.of(topic, NO_ROUTE));
    }

    /** Empty if no answer comes. */
    Optional<TopicRoute> askForRoute(String nameServer, String topic) {
        return call(nameServer, RequestCode.GET_ROUTEINFO_BY_TOPIC, out -> out.put("topic", topic))
                .map(it -> isSuccess(it) ? TopicRouteData.fromJson(it.bodyBytes()) : NO_ROUTE)
                .map(it -> TopicRoute.of(topic, it));
    }

    static List<String> masters(TopicRoute route) {
        return route.brokers().keySet().stream()
                .sorted()
                .flatMap(name -> route.masterAddress(name).stream())
                .toList();
    }

    /** Empty if no answer comes. */
    Optional<RemotingCommand> call(String address, int code, CommandHeader header) {
        return call(address, RemotingCommand.request(code, header));
    }

    Optional<RemotingCommand> call(String address, RemotingCommand request) {
        return process.await(
                client.call(address, request, timeout)
                        .handle((answer, failure) -> Optional.ofNullable(answer)));
    }

    boolean succeeds(String address, int code, CommandHeader header) {
        return call(address, code, header).filter(RoutedClient::isSuccess).isPresent();
    }

    static boolean isSuccess(RemotingCommand answer) {
        return answer.code() == ResponseCode.SUCCESS;
    }

    void oneway(String address, RemotingCommand request) {
        client.oneway(address, request);
    }

    void heartbeat(String address, byte[] body) {
        oneway(address, RemotingCommand.request(RequestCode.HEART_BEAT, CommandHeader.EMPTY, body));
    }

    /** The receipt, if the message is acknowledged. Its name is its id and its body. */
    Optional<HeaderFields> send(
            TopicRoute route,
            MessageQueue queue,
            String name,
            int reconsumeTimes,
            Map<String, String> properties) {
        MessageProperties.Builder all = MessageProperties.builder().put("UNIQ_KEY", name);
        new TreeMap<>(properties).forEach(all::put);
        int sysFlag = properties.containsKey("TRAN_MSG") ? TransactionType.PREPARED.bits() : 0;
        var header =
                new SendMessageRequestHeader(
                        Producers.GROUP,
                        queue.topic(),
                        "TBW102",
                        1,
                        queue.queueId(),
                        sysFlag,
                        millis(),
                        0,
                        reconsumeTimes,
                        false,
                        SendMessageRequestHeader.NO_LIMIT,
                        false,
                        queue.brokerName());
        var request =
                RemotingCommand.request(
                        RequestCode.SEND_MESSAGE_V2,
                        header.asV2(all.build().encode()),
                        name.getBytes(StandardCharsets.US_ASCII));
        return call(route.masterAddress(queue.brokerName()).orElseThrow(), request)
                .filter(RoutedClient::isSuccess)
                .map(RemotingCommand::fields);
    }

    /** Closes its connections, as if the program had ended. */
    void disconnect() {
        client.close();
        client = connect();
    }
}
