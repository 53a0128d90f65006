package io.apogeemq.e2e.registrations;

import io.apogeemq.broker.registration.SimulatedBroker;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.route.GetRouteInfoRequestHeader;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.transport.EventLoops;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** Simulated brokers at one NameServer, and the routes that it has of them. Confined to one thread. */
final class SimulatedCluster implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final String nameServer;
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    private final List<SimulatedBroker> brokers = new ArrayList<>();
    private final RemotingClient observer;

    /** Starts all brokers at once. */
    SimulatedCluster(TopicLayout layout, String nameServer, EventLoops loops) {
        this.nameServer = nameServer;
        this.observer = client(loops);
        for (int number = 0; number < layout.brokers(); number++) {
            brokers.add(
                    new SimulatedBroker(
                            number, layout.topicsOf(number), nameServer, loops, scheduler));
        }
        brokers.forEach(SimulatedBroker::start);
    }

    List<SimulatedBroker> brokers() {
        return brokers;
    }

    /** Waits until routes have all brokers, and none of them was told that topics are left out. */
    void awaitRegistered() {
        Deadline.awaitServers(
                POLL,
                () ->
                        brokers.stream().allMatch(SimulatedBroker::isRegistered)
                                && queues(TopicLayout.wide(0)).size() == brokers.size(),
                () ->
                        brokers.stream()
                                .map(SimulatedBroker::trouble)
                                .filter(trouble -> !trouble.isEmpty())
                                .findFirst()
                                .orElse("brokers are missing in the route"));
    }

    /** Waits until this many brokers have the topic with this many queues. */
    void awaitRoute(String topic, int brokerCount, int queueCount) {
        Deadline.await(
                POLL,
                () ->
                        queues(topic).stream()
                                        .filter(it -> it.readQueueNums() == queueCount)
                                        .count()
                                == brokerCount,
                () -> "'" + topic + "' is not on " + brokerCount + " brokers");
    }

    private List<QueueData> queues(String topic) {
        byte[] route = route(topic);
        return route.length == 0 ? List.of() : TopicRouteData.fromJson(route).queueDatas();
    }

    /** Empty if the topic has none, or the NameServer does not answer. */
    byte[] route(String topic) {
        try {
            RemotingCommand answer = ask(observer, nameServer, topic).join();
            byte[] body = answer.code() == ResponseCode.SUCCESS ? answer.bodyBytes() : new byte[0];
            answer.release();
            return body;
        } catch (CompletionException e) {
            return new byte[0];
        }
    }

    private static RemotingClient client(EventLoops loops) {
        return new RemotingClient(
                ClientConfig.DEFAULT, loops, ProcessorTable.NONE, ConnectionListener.NONE);
    }

    private static CompletableFuture<RemotingCommand> ask(
            RemotingClient client, String nameServer, String topic) {
        var header = new GetRouteInfoRequestHeader(topic, true, "", false);
        return client.call(
                nameServer,
                RemotingCommand.request(RequestCode.GET_ROUTEINFO_BY_TOPIC, header),
                TIMEOUT);
    }

    @Override
    public void close() {
        brokers.forEach(SimulatedBroker::close);
        observer.close();
        scheduler.shutdownNow();
    }
}
