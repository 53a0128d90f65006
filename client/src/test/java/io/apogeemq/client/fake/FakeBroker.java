package io.apogeemq.client.fake;

import io.apogeemq.common.message.BatchDecoder;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.RecordEncoder;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.group.GetConsumerListByGroupResponseBody;
import io.apogeemq.remoting.protocol.heartbeat.HeartbeatData;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.send.SendMessageResponseHeader;
import io.apogeemq.remoting.protocol.transaction.CheckTransactionStateRequestHeader;
import io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * A broker that answers sends and queries as a test scripted it, else sends with success and queries with
 * nothing, and remembers the sends.
 *
 * <p>Threads: safe for any thread.
 */
public final class FakeBroker implements AutoCloseable {
    /** What the broker does with one send. */
    @FunctionalInterface
    public interface Act {
        void on(RemotingCommand request, Reply reply);
    }

    /** A send that came in. */
    public record Received(int code, HeaderFields fields, byte[] body, boolean oneway) {
        public int queueId() {
            return fields.requireInt("e");
        }

        public String topic() {
            return fields.requireString("b");
        }

        public String properties() {
            return fields.stringOr("i", "");
        }

        /** Bodies of the messages in this request, in order. */
        public List<byte[]> bodies() {
            return code == RequestCode.SEND_BATCH_MESSAGE ? inBatch(body) : List.of(body);
        }

        private static List<byte[]> inBatch(byte[] batch) {
            List<byte[]> bodies = new ArrayList<>();
            BatchDecoder decoder = new BatchDecoder(ByteBuffer.wrap(batch));
            while (decoder.next()) {
                bodies.add(decoder.body());
            }
            return bodies;
        }
    }

    private final String name;
    private final RemotingServer server;
    private final String address;
    private final AtomicLong nextOffset = new AtomicLong();
    private final Queue<Act> script = new ConcurrentLinkedQueue<>();
    private final List<Received> sends = new CopyOnWriteArrayList<>();
    private final Queue<Act> endScript = new ConcurrentLinkedQueue<>();
    private final List<EndTransactionRequestHeader> ends = new CopyOnWriteArrayList<>();
    private final List<HeartbeatData> heartbeats = new CopyOnWriteArrayList<>();
    private final List<String> unregistered = new CopyOnWriteArrayList<>();
    private final List<Connection> connections = new CopyOnWriteArrayList<>();
    private volatile List<String> members = List.of();
    private volatile Act always = store(0);
    private volatile Act recall = refuse(ResponseCode.NO_PERMISSION, "recall is disabled");
    private volatile Act query = refuse(ResponseCode.QUERY_NOT_FOUND, "nothing here");

    public FakeBroker(String name, EventLoops loops) {
        this.name = name;
        ProcessorTable table =
                ProcessorTable.builder()
                        .on(RequestCode.SEND_MESSAGE_V2, this::send)
                        .on(RequestCode.SEND_BATCH_MESSAGE, this::send)
                        .on(RequestCode.SEND_REPLY_MESSAGE_V2, this::send)
                        .on(RequestCode.END_TRANSACTION, this::endTransaction)
                        .on(
                                RequestCode.RECALL_MESSAGE,
                                (request, reply) -> recall.on(request, reply))
                        .on(RequestCode.HEART_BEAT, this::heartbeat)
                        .on(RequestCode.UNREGISTER_CLIENT, this::unregister)
                        .on(RequestCode.GET_CONSUMER_LIST_BY_GROUP, this::members)
                        .on(RequestCode.QUERY_MESSAGE, (request, reply) -> query.on(request, reply))
                        .build();
        server =
                new RemotingServer(
                        ServerConfig.onPort(TestPorts.next()), loops, table, new Connections());
        server.start();
        address = "127.0.0.1:" + server.port();
    }

    public String name() {
        return name;
    }

    public String address() {
        return address;
    }

    /** The group with this broker as its master. */
    public BrokerData data() {
        TreeMap<Long, String> addresses = new TreeMap<>();
        addresses.put(BrokerData.MASTER_ID, address());
        return BrokerData.of("C", name, addresses);
    }

    /** What happens to the next sends, one act each; after them it is success again. */
    public void next(Act... acts) {
        script.addAll(List.of(acts));
    }

    /** What happens to every send that no script entry is for. */
    public void always(Act act) {
        always = act;
    }

    /** What happens to the next ends of transactions, one act each; after them it is success again. */
    public void nextEnd(Act... acts) {
        endScript.addAll(List.of(acts));
    }

    /** What happens to every recall. */
    public void onRecall(Act act) {
        recall = act;
    }

    /** Asks the client that connected last what became of a transaction. */
    public void askAbout(MessageExt half) {
        CheckTransactionStateRequestHeader question =
                new CheckTransactionStateRequestHeader(
                        half.topic(),
                        half.queueOffset(),
                        half.physicalOffset(),
                        half.msgId(),
                        half.msgId(),
                        half.offsetMsgId(),
                        name);
        connections
                .get(connections.size() - 1)
                .oneway(
                        RemotingCommand.request(
                                        RequestCode.CHECK_TRANSACTION_STATE,
                                        question,
                                        RecordEncoder.encode(half))
                                .oneway());
    }

    /** The clients that this broker takes for members of every consumer group. */
    public void setMembers(String... clientIds) {
        members = List.of(clientIds);
    }

    /** What happens to every query for a key. */
    public void onQuery(Act act) {
        query = act;
    }

    /** Answers with success and nothing else. */
    public static Act succeed() {
        return (request, reply) -> reply.send(RemotingCommand.response(0, null, out -> {}));
    }

    public static Act refuse(int code, String remark) {
        return (request, reply) -> reply.fail(code, remark);
    }

    /** Reads the request and never answers it. */
    public static Act silence() {
        return (request, reply) -> {};
    }

    /** Closes the connection instead of answering. */
    public static Act hangUp() {
        return (request, reply) -> reply.connection().close();
    }

    /** Stores, and answers with this code. */
    public Act store(int code) {
        return (request, reply) -> reply.send(stored(request, code));
    }

    /** Stores, and answers after this time. */
    public Act storeLater(EventLoops timer, Duration delay) {
        return (request, reply) -> {
            RemotingCommand answer = stored(request, 0);
            timer.group()
                    .schedule(() -> reply.send(answer), delay.toMillis(), TimeUnit.MILLISECONDS);
        };
    }

    public List<Received> sends() {
        return sends;
    }

    /** Bodies of all messages that were sent, in order. */
    public List<byte[]> sentBodies() {
        return sends.stream().flatMap(sent -> sent.bodies().stream()).toList();
    }

    /** The ends of transactions that came in. */
    public List<EndTransactionRequestHeader> ends() {
        return ends;
    }

    public List<HeartbeatData> heartbeats() {
        return heartbeats;
    }

    /** Groups that were signed off: {@code p:group} or {@code c:group}. */
    public List<String> unregistered() {
        return unregistered;
    }

    /** Connections of clients, open ones and closed ones. */
    public List<Connection> connections() {
        return connections;
    }

    public void hangUpOnAll() {
        connections.forEach(Connection::close);
    }

    @Override
    public void close() {
        server.close();
    }

    private void send(RemotingCommand request, Reply reply) {
        sends.add(
                new Received(
                        request.code(),
                        request.fields().copy(),
                        request.bodyBytes(),
                        request.isOneway()));
        Act scripted = script.poll();
        (scripted != null ? scripted : always).on(request, reply);
    }

    private void endTransaction(RemotingCommand request, Reply reply) {
        ends.add(EndTransactionRequestHeader.read(request.fields()));
        Act scripted = endScript.poll();
        (scripted != null ? scripted : succeed()).on(request, reply);
    }

    private RemotingCommand stored(RemotingCommand request, int code) {
        int count =
                request.code() == RequestCode.SEND_BATCH_MESSAGE
                        ? Received.inBatch(request.bodyBytes()).size()
                        : 1;
        long offset = nextOffset.getAndAdd(count);
        SendMessageResponseHeader header =
                new SendMessageResponseHeader(
                        LongStream.range(offset, offset + count)
                                .mapToObj(each -> String.format("7F00000100002AB3%016X", each))
                                .collect(Collectors.joining(",")),
                        request.fields().requireInt("e"),
                        offset,
                        "",
                        "",
                        "",
                        "DefaultRegion",
                        true);
        return RemotingCommand.response(code, null, header);
    }

    private void heartbeat(RemotingCommand request, Reply reply) {
        heartbeats.add(WireJson.read(request.bodyBytes(), HeartbeatData.class));
        reply.send(RemotingCommand.response(0, null, out -> {}));
    }

    private void members(RemotingCommand request, Reply reply) {
        byte[] body = new GetConsumerListByGroupResponseBody(members).toJson();
        reply.send(RemotingCommand.response(0, null, out -> {}, body));
    }

    private void unregister(RemotingCommand request, Reply reply) {
        String producer = request.fields().stringOr("producerGroup", "");
        String consumer = request.fields().stringOr("consumerGroup", "");
        unregistered.add(producer.isEmpty() ? "c:" + consumer : "p:" + producer);
        reply.send(RemotingCommand.response(0, null, out -> {}));
    }

    private final class Connections implements ConnectionListener {
        @Override
        public void onOpen(Connection connection) {
            connections.add(connection);
        }

        @Override
        public void onClose(Connection connection) {}
    }
}
