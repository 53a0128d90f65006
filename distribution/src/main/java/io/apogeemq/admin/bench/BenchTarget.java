package io.apogeemq.admin.bench;

import io.apogeemq.admin.CommandFailed;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.namesrv.ClusterInfo;
import io.apogeemq.remoting.protocol.namesrv.DeleteTopicInNamesrvRequestHeader;
import io.apogeemq.remoting.protocol.namesrv.KvTable;
import io.apogeemq.remoting.protocol.offset.GetMaxOffsetRequestHeader;
import io.apogeemq.remoting.protocol.offset.OffsetResponseHeader;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.GetRouteInfoRequestHeader;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.protocol.topic.CreateTopicRequestHeader;
import io.apogeemq.remoting.protocol.topic.DeleteTopicRequestHeader;
import io.apogeemq.remoting.protocol.topic.TopicConfigList;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.transport.EventLoops;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;

/**
 * The broker under load, found through the NameServer.
 *
 * <p>Errors: {@link CommandFailed} names the request and the server.
 */
final class BenchTarget implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int READ_AND_WRITE = 6;

    private final BenchOptions options;
    private final EventLoops loops = new EventLoops("bench-admin", 1, EventLoops.Transport.AUTO);
    private final Caller client;
    private final Master master;

    /** @param nameServer one that knows it */
    private record Master(String brokerName, String address, String nameServer) {}

    BenchTarget(BenchOptions options) {
        this.options = options;
        this.client =
                new RemotingClient(
                                ClientConfig.DEFAULT.withTls(options.tls()),
                                loops,
                                ProcessorTable.NONE,
                                ConnectionListener.NONE)
                        .signingWith(options.credentials());
        try {
            this.master = findMaster();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    InetSocketAddress broker() {
        String address = master.address();
        return new InetSocketAddress(address.substring(0, address.lastIndexOf(':')), port());
    }

    int port() {
        String address = master.address();
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    /** The max offset of each queue. */
    long[] maxOffsets() {
        long[] offsets = new long[options.queues()];
        for (int queue = 0; queue < offsets.length; queue++) {
            RemotingCommand response =
                    call(
                            master.address(),
                            RequestCode.GET_MAX_OFFSET,
                            new GetMaxOffsetRequestHeader(options.topic(), queue, true));
            offsets[queue] = OffsetResponseHeader.read(response.fields()).offset();
            response.release();
        }
        return offsets;
    }

    /** The number of log fsyncs, if the broker reports it. */
    OptionalLong forces() {
        RemotingCommand response =
                call(master.address(), RequestCode.GET_BROKER_RUNTIME_INFO, CommandHeader.EMPTY);
        String forces = KvTable.fromJson(response.bodyBytes()).table().get("apogee.forces");
        response.release();
        return forces == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(forces));
    }

    private Master findMaster() {
        for (String nameServer : options.nameServers().split(";")) {
            RemotingCommand response =
                    call(
                            nameServer.trim(),
                            RequestCode.GET_BROKER_CLUSTER_INFO,
                            CommandHeader.EMPTY);
            ClusterInfo cluster = ClusterInfo.fromJson(response.bodyBytes());
            response.release();
            for (BrokerData broker : cluster.brokerAddrTable().values()) {
                Optional<String> address = broker.masterAddress();
                if (address.isPresent()) {
                    return new Master(broker.brokerName(), address.get(), nameServer.trim());
                }
            }
        }
        throw new CommandFailed(
                "no broker is registered at '"
                        + options.nameServers()
                        + "'; start one with bin/mqbroker -n "
                        + options.nameServers());
    }

    /** Creates a topic, or adds the queues that it lacks. Taking some away would hide their messages. */
    void provideTopic(String topic) {
        int wanted = options.queues();
        QueueData had =
                queuesOf(topic).orElse(new QueueData(master.brokerName(), 0, 0, READ_AND_WRITE, 0));
        if (had.readQueueNums() < wanted || had.writeQueueNums() < wanted) {
            updateTopic(
                    topic,
                    Math.max(wanted, had.readQueueNums()),
                    Math.max(wanted, had.writeQueueNums()));
        }
    }

    private Optional<QueueData> queuesOf(String topic) {
        RemotingCommand response =
                exchange(
                        master.nameServer(),
                        RemotingCommand.request(
                                RequestCode.GET_ROUTEINFO_BY_TOPIC,
                                new GetRouteInfoRequestHeader(topic, true, "", false)));
        try {
            if (response.code() == ResponseCode.TOPIC_NOT_EXIST) {
                return Optional.empty();
            }
            requireSuccess(master.nameServer(), RequestCode.GET_ROUTEINFO_BY_TOPIC, response);
            return TopicRouteData.fromJson(response.bodyBytes()).queueDatas().stream()
                    .filter(queues -> queues.brokerName().equals(master.brokerName()))
                    .findFirst();
        } finally {
            response.release();
        }
    }

    /** Creates a topic as {@code updateTopic} does. */
    void createTopic(String topic) {
        updateTopic(topic, options.queues(), options.queues());
    }

    private void updateTopic(String topic, int readQueues, int writeQueues) {
        call(
                        master.address(),
                        RequestCode.UPDATE_AND_CREATE_TOPIC,
                        new CreateTopicRequestHeader(
                                topic,
                                "TBW102",
                                readQueues,
                                writeQueues,
                                READ_AND_WRITE,
                                "SINGLE_TAG",
                                0,
                                false,
                                "",
                                false))
                .release();
    }

    /** Creates topics with one request; false if the broker refuses that, as older ones do. */
    boolean createTopics(List<String> topics) {
        int queues = options.queues();
        var list =
                new TopicConfigList(
                        topics.stream()
                                .map(it -> TopicConfig.of(it, queues, queues, READ_AND_WRITE))
                                .toList());
        RemotingCommand response =
                exchange(
                        master.address(),
                        RemotingCommand.request(
                                RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
                                CommandHeader.EMPTY,
                                list.toJson()));
        boolean isDone = response.code() == ResponseCode.SUCCESS;
        response.release();
        return isDone;
    }

    /** Deletes a topic as {@code deleteTopic} does. */
    void deleteTopic(String topic) {
        call(
                        master.address(),
                        RequestCode.DELETE_TOPIC_IN_BROKER,
                        new DeleteTopicRequestHeader(topic))
                .release();
        for (String nameServer : options.nameServers().split(";")) {
            call(
                            nameServer.trim(),
                            RequestCode.DELETE_TOPIC_IN_NAMESRV,
                            new DeleteTopicInNamesrvRequestHeader(topic, ""))
                    .release();
        }
    }

    private RemotingCommand exchange(String server, RemotingCommand request) {
        int code = request.code();
        try {
            return client.call(server, request, TIMEOUT).join();
        } catch (CompletionException e) {
            throw new CommandFailed(
                    "request " + code + " to '" + server + "': " + e.getCause().getMessage());
        }
    }

    private RemotingCommand call(String server, int code, CommandHeader header) {
        RemotingCommand response = exchange(server, RemotingCommand.request(code, header));
        try {
            requireSuccess(server, code, response);
        } catch (CommandFailed e) {
            response.release();
            throw e;
        }
        return response;
    }

    private static void requireSuccess(String server, int code, RemotingCommand response) {
        if (response.code() != ResponseCode.SUCCESS) {
            throw new CommandFailed(
                    "request "
                            + code
                            + " to '"
                            + server
                            + "' was refused ("
                            + ResponseCode.nameOf(response.code())
                            + "): "
                            + response.remark());
        }
    }

    @Override
    public void close() {
        client.close();
        loops.close();
    }
}
