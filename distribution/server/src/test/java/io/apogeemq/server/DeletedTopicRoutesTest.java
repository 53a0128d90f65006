package io.apogeemq.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.Live;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.namesrv.DeleteTopicInNamesrvRequestHeader;
import io.apogeemq.remoting.protocol.route.GetRouteInfoRequestHeader;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.protocol.topic.CreateTopicRequestHeader;
import io.apogeemq.remoting.protocol.topic.TopicConfigList;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a NameServer knows of the topics of two clusters while RocketMQ's 4.x tools delete some. */
@Live
class DeletedTopicRoutesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir Path directory;
    private final EventLoops loops = new EventLoops("test-io", 2, EventLoops.Transport.AUTO);
    private final RemotingClient client =
            new RemotingClient(
                    ClientConfig.DEFAULT, loops, ProcessorTable.NONE, ConnectionListener.NONE);
    private NamesrvServer namesrv;
    private BrokerServer east;
    private BrokerServer west;

    @BeforeEach
    void start() {
        // The brokers' own words count: with this setting a registration of some topics ends all
        // others.
        Map<String, String> settings =
                Map.of(
                        "bindAddress",
                        "127.0.0.1",
                        "listenPort",
                        "0",
                        "deleteTopicWithBrokerRegistration",
                        "true");
        namesrv = new NamesrvServer(NamesrvConfig.of(directory, settings), loops);
        namesrv.start();
        east = startBroker("east");
        west = startBroker("west");
    }

    private BrokerServer startBroker(String name) {
        List<String> words =
                List.of(
                        "listenPort=0",
                        "brokerIP1=127.0.0.1",
                        "bindAddress=127.0.0.1",
                        "brokerName=" + name,
                        "brokerClusterName=Cluster-" + name,
                        "namesrvAddr=127.0.0.1:" + namesrv.port(),
                        "mappedFileSizeCommitLog=" + (8 << 20),
                        "diskSpaceReserve=64k");
        BrokerServer broker =
                new BrokerServer(
                        BrokerConfig.of(
                                BrokerConfigKeys.SCHEMA.resolver().words(words).resolve(),
                                Optional.empty(),
                                directory.resolve(name)),
                        loops);
        broker.start();
        return broker;
    }

    @AfterEach
    void stop() {
        client.close();
        west.close();
        east.close();
        namesrv.close();
        loops.close();
    }

    @Test
    void aTopicThatIsDeletedInOneClusterStaysInTheOther() {
        createTopic(east);
        createTopic(west);

        deleteTopic(east);
        deleteAtNameServer();

        assertEquals(List.of("west"), route());
    }

    @Test
    void aTopicThatProducersCreateAgainDuringItsDeletionKeepsItsRoute() {
        createTopic(east);

        deleteTopic(east);
        createTopic(east);
        deleteAtNameServer();

        assertEquals(List.of("east"), route());
    }

    @Test
    void aDeletedTopicLosesItsRouteThoughNobodyTellsTheNameServer() {
        createTopic(east);

        deleteTopic(east);

        await().until(() -> route().isEmpty());
    }

    @Test
    void topicsThatAreCreatedTogetherCostNoOtherItsRoute() {
        createTopic(east);

        TopicConfigList two =
                new TopicConfigList(
                        List.of(TopicConfig.of("A", 1, 1, 6), TopicConfig.of("B", 1, 1, 6)));
        RemotingCommand answer =
                client.call(
                                east.address(),
                                RemotingCommand.request(
                                        RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
                                        CommandHeader.EMPTY,
                                        two.toJson()),
                                TIMEOUT)
                        .join();

        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        answer.release();
        assertEquals(List.of("east"), route());
    }

    private void createTopic(BrokerServer broker) {
        call(
                broker.address(),
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                new CreateTopicRequestHeader(
                        "Orders", "TBW102", 4, 4, 6, "SINGLE_TAG", 0, false, "", false));
    }

    private void deleteTopic(BrokerServer broker) {
        call(broker.address(), RequestCode.DELETE_TOPIC_IN_BROKER, new TopicHeader("Orders"));
    }

    /** As tools of 4.x do it: without the name of a cluster. */
    private void deleteAtNameServer() {
        call(
                "127.0.0.1:" + namesrv.port(),
                RequestCode.DELETE_TOPIC_IN_NAMESRV,
                new DeleteTopicInNamesrvRequestHeader("Orders", ""));
    }

    /** The brokers that clients find the topic on. */
    private List<String> route() {
        RemotingCommand answer =
                answer(
                        "127.0.0.1:" + namesrv.port(),
                        RequestCode.GET_ROUTEINFO_BY_TOPIC,
                        new GetRouteInfoRequestHeader("Orders", true, "", false));
        try {
            return answer.code() == ResponseCode.TOPIC_NOT_EXIST
                    ? List.of()
                    : TopicRouteData.fromJson(answer.bodyBytes()).queueDatas().stream()
                            .map(QueueData::brokerName)
                            .toList();
        } finally {
            answer.release();
        }
    }

    private void call(String address, int code, CommandHeader header) {
        RemotingCommand answer = answer(address, code, header);
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        answer.release();
    }

    private RemotingCommand answer(String address, int code, CommandHeader header) {
        return client.call(address, RemotingCommand.request(code, header), TIMEOUT).join();
    }
}
