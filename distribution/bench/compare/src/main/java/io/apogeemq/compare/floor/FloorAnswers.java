package io.apogeemq.compare.floor;

import static io.apogeemq.grpc.status.Statuses.OK;

import apache.rocketmq.v2.Broker;
import apache.rocketmq.v2.DigestType;
import apache.rocketmq.v2.Endpoints;
import apache.rocketmq.v2.HeartbeatResponse;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.Permission;
import apache.rocketmq.v2.QueryAssignmentRequest;
import apache.rocketmq.v2.QueryAssignmentResponse;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.QueryRouteResponse;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.SendResultEntry;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.TelemetryCommand;
import io.apogeemq.grpc.message.Times;
import io.grpc.Drainable;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

/**
 * Checks, stores and replicates nothing. Answers are fixed bytes, except that receives get the messages that
 * were sent. Without them, the client would make other calls.
 *
 * <p>Threads: confined to the only io thread.
 */
final class FloorAnswers {
    private static final int BATCH = 32;
    private static final long WAIT_MILLIS = 20_000;
    private static final String RECEIPT =
            "1000000 1700000000000 60000 0 0 broker-a 0 1000000 1000000000";

    /** Every response has its status in field 1. */
    private static final byte[] ONLY_OK =
            HeartbeatResponse.newBuilder().setStatus(OK).build().toByteArray();

    private static final byte[] SENT =
            SendMessageResponse.newBuilder()
                    .setStatus(OK)
                    .addEntries(
                            SendResultEntry.newBuilder()
                                    .setStatus(OK)
                                    .setMessageId("01" + "0".repeat(32)))
                    .build()
                    .toByteArray();

    static final class Reply {
        private final ServerCall<InputStream, InputStream> call;
        private boolean hasBegun;

        Reply(ServerCall<InputStream, InputStream> call) {
            this.call = call;
        }

        private Reply send(byte[] response) {
            if (!hasBegun) {
                hasBegun = true;
                call.sendHeaders(new Metadata());
            }
            call.sendMessage(new Bytes(response));
            return this;
        }

        private void end() {
            call.close(io.grpc.Status.OK, new Metadata());
        }
    }

    /** gRPC would copy another stream through a buffer of 8 KiB. */
    private static final class Bytes extends ByteArrayInputStream implements Drainable {
        Bytes(byte[] bytes) {
            super(bytes);
        }

        @Override
        public int drainTo(OutputStream out) throws IOException {
            return (int) transferTo(out);
        }
    }

    private record Waiting(Reply reply, Future<?> timer) {}

    /** Of one group in one topic. */
    private record Inbox(Queue<byte[]> messages, Queue<Waiting> receives) {}

    private final int sets;
    private final ScheduledExecutorService ioThread;
    private final Map<String, Map<String, Inbox>> inboxes = new HashMap<>(); // by topic and group

    FloorAnswers(int sets, ScheduledExecutorService ioThread) {
        this.sets = sets;
        this.ioThread = ioThread;
    }

    void answer(String method, byte[] request, Reply reply) throws IOException {
        switch (method) {
            case "SendMessage" -> {
                reply.send(SENT).end();
                offer(SendMessageRequest.parseFrom(request).getMessages(0).toBuilder());
            }
            case "ReceiveMessage" -> receive(ReceiveMessageRequest.parseFrom(request), reply);
            case "QueryRoute" -> reply.send(route(QueryRouteRequest.parseFrom(request))).end();
            case "QueryAssignment" ->
                    reply.send(assignment(QueryAssignmentRequest.parseFrom(request))).end();
            case "Telemetry" ->
                    reply.send(
                            settings(
                                    TelemetryCommand.parseFrom(request).getSettings().toBuilder()));
            default -> reply.send(ONLY_OK).end();
        }
    }

    private void offer(Message.Builder message) {
        var crc = new CRC32();
        crc.update(message.getBody().asReadOnlyByteBuffer());
        message.getSystemPropertiesBuilder()
                .setReceiptHandle(RECEIPT)
                .getBodyDigestBuilder()
                .setType(DigestType.CRC32)
                .setChecksum(Long.toHexString(crc.getValue()).toUpperCase(Locale.ROOT));
        byte[] response =
                ReceiveMessageResponse.newBuilder().setMessage(message).build().toByteArray();
        for (Inbox inbox : inboxes.getOrDefault(message.getTopic().getName(), Map.of()).values()) {
            inbox.messages().add(response);
            Waiting waiting = inbox.receives().poll();
            if (waiting != null) {
                waiting.timer().cancel(false);
                ioThread.execute(
                        () -> deliver(inbox, waiting.reply())); // with the other sends of this read
            }
        }
    }

    private void receive(ReceiveMessageRequest request, Reply reply) {
        Inbox inbox = inbox(request.getMessageQueue().getTopic(), request.getGroup());
        if (inbox.messages().isEmpty()) {
            Runnable expire = () -> deliver(inbox, inbox.receives().remove().reply());
            inbox.receives()
                    .add(
                            new Waiting(
                                    reply,
                                    ioThread.schedule(expire, WAIT_MILLIS, TimeUnit.MILLISECONDS)));
        } else {
            deliver(inbox, reply);
        }
    }

    private static void deliver(Inbox inbox, Reply reply) {
        reply.send(ONLY_OK);
        for (int i = 0; i < BATCH && !inbox.messages().isEmpty(); i++) {
            reply.send(inbox.messages().remove());
        }
        reply.end();
    }

    private Inbox inbox(Resource topic, Resource group) {
        return inboxes.computeIfAbsent(topic.getName(), any -> new HashMap<>())
                .computeIfAbsent(
                        group.getName(), any -> new Inbox(new ArrayDeque<>(), new ArrayDeque<>()));
    }

    private byte[] settings(Settings.Builder settings) {
        if (settings.hasPublishing()) {
            settings.getPublishingBuilder()
                    .setMaxBodySize(Integer.MAX_VALUE)
                    .setValidateMessageType(false);
        } else {
            var subscription =
                    settings.getSubscriptionBuilder()
                            .setReceiveBatchSize(BATCH)
                            .setLongPollingTimeout(Times.duration(WAIT_MILLIS));
            subscription
                    .getSubscriptionsList()
                    .forEach(it -> inbox(it.getTopic(), subscription.getGroup()));
            settings.getBackoffPolicyBuilder()
                    .setMaxAttempts(1)
                    .getCustomizedBackoffBuilder()
                    .addNext(Times.duration(WAIT_MILLIS));
        }
        return TelemetryCommand.newBuilder()
                .setStatus(OK)
                .setSettings(settings)
                .build()
                .toByteArray();
    }

    private byte[] route(QueryRouteRequest request) {
        return QueryRouteResponse.newBuilder()
                .setStatus(OK)
                .addAllMessageQueues(queues(request.getTopic(), request.getEndpoints()))
                .build()
                .toByteArray();
    }

    private byte[] assignment(QueryAssignmentRequest request) {
        var response = QueryAssignmentResponse.newBuilder().setStatus(OK);
        queues(request.getTopic(), request.getEndpoints())
                .forEach(queue -> response.addAssignmentsBuilder().setMessageQueue(queue));
        return response.build().toByteArray();
    }

    private List<MessageQueue> queues(Resource topic, Endpoints endpoints) {
        return IntStream.range(0, sets)
                .mapToObj(
                        set ->
                                MessageQueue.newBuilder()
                                        .setTopic(topic)
                                        .setPermission(Permission.READ_WRITE)
                                        .setBroker(
                                                Broker.newBuilder()
                                                        .setName("broker-" + set)
                                                        .setEndpoints(endpoints))
                                        .build())
                .toList();
    }
}
