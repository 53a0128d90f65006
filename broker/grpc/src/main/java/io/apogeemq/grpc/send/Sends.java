package io.apogeemq.grpc.send;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.SendResultEntry;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.apogeemq.common.message.BatchEncoder;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.TransactionType;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.grpc.call.Call;
import io.apogeemq.grpc.call.PlannedTopic;
import io.apogeemq.grpc.call.Request;
import io.apogeemq.grpc.cluster.Destination;
import io.apogeemq.grpc.cluster.Target;
import io.apogeemq.grpc.message.Bodies;
import io.apogeemq.grpc.message.SentMessage;
import io.apogeemq.grpc.message.TopicTypes;
import io.apogeemq.grpc.send.UnconfirmedSends.Stored;
import io.apogeemq.grpc.status.Names;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.grpc.status.Statuses;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.DedupFields;
import io.apogeemq.remoting.protocol.send.SendHints;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.protocol.send.SendMessageResponseHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;

/**
 * Handles SendMessage. The request names no broker, so the queue is chosen here. Several messages are
 * stored in one queue, all or none.
 *
 * <p>A send that is stored but not safe fails, and the SDK repeats it. The repeat goes to the same master and
 * names the first copy, so the master only waits for that once more.
 *
 * <p>Hot path: the body is copied once from gRPC's buffers and once into the frame for the master.
 */
public final class Sends {
    private static final int MAX_MESSAGES = 1024;

    /** As the topic to copy when one is missing, this lets no broker create it. */
    private static final String NO_TEMPLATE = "";

    /** The master's answer must be here before the call ends, or nobody knows what it has stored. */
    private static final long MARGIN_MILLIS = 300;

    private final IntSupplier maxMessageBytes;
    private final UnconfirmedSends unconfirmed = new UnconfirmedSends();

    public Sends(IntSupplier maxMessageBytes) {
        this.maxMessageBytes = maxMessageBytes;
    }

    public CompletableFuture<SendMessageResponse> send(Call call, SendMessageRequest request) {
        List<SentMessage> messages = checked(request, call.address());
        String topic = request.getMessages(0).getTopic().getName();
        MessageType type = messages.get(0).type();
        // A topic that refuses the type is asked for again, since it may have just been changed.
        CompletableFuture<SendMessageResponse> usual =
                call.topic(topic)
                        .thenCompose(
                                config ->
                                        TopicTypes.acceptedBy(config).contains(type)
                                                ? CompletableFuture.completedFuture(config)
                                                : call.freshTopic(topic))
                        .thenCompose(
                                config -> {
                                    requireAccepted(config, type);
                                    call.publish(topic);
                                    return unpacked(call, messages, 0, maxMessageBytes.getAsInt());
                                })
                        .thenCompose(plain -> store(call, topic, plain, false));
        return PlannedTopic.or(usual, planned -> create(call, planned.config(), messages));
    }

    /** Only this send names a template. Others could revive the topic on a broker that an old route lists. */
    private CompletableFuture<SendMessageResponse> create(
            Call call, TopicConfig planned, List<SentMessage> messages) {
        requireAccepted(planned, messages.get(0).type());
        String topic = planned.topicName();
        CompletableFuture<SendMessageResponse> stored =
                unpacked(call, messages, 0, maxMessageBytes.getAsInt())
                        .thenCompose(plain -> store(call, topic, plain, true));
        stored.thenCompose(done -> call.topic(topic)).thenRun(() -> call.publish(topic));
        return stored;
    }

    private List<SentMessage> checked(SendMessageRequest request, String sender) {
        int count = request.getMessagesCount();
        if (count == 0 || count > MAX_MESSAGES) {
            throw new Refusal(
                    count == 0 ? Code.MESSAGE_CORRUPTED : Code.PAYLOAD_TOO_LARGE,
                    "the request has "
                            + count
                            + " messages: send 1 to "
                            + MAX_MESSAGES
                            + " at once");
        }
        String topic = Names.topic(request.getMessages(0).getTopic());
        List<SentMessage> messages = new ArrayList<>(count);
        for (Message message : request.getMessagesList()) {
            if (!message.getTopic().getName().equals(topic)) {
                throw new Refusal(
                        Code.MESSAGE_CORRUPTED,
                        "the messages of one request must have the same topic");
            }
            SentMessage sent = SentMessage.of(message, sender, maxMessageBytes.getAsInt());
            messages.add(sent);
            if (count > 1) {
                requireFitsInBatch(sent, messages.get(0));
            }
        }
        return messages;
    }

    private static void requireFitsInBatch(SentMessage message, SentMessage first) {
        if (message.type() == MessageType.DELAY || message.type() == MessageType.TRANSACTION) {
            throw new Refusal(
                    Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                    "send delayed and transactional messages one by one");
        }
        if (message.priority() != first.priority()) {
            throw new Refusal(
                    Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                    "the messages of one request must have the same priority");
        }
        if (message.type() == MessageType.LITE) {
            throw new Refusal(
                    Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                    "send messages for lite topics one by one");
        }
        if (!message.group().equals(first.group())) {
            throw new Refusal(
                    Code.ILLEGAL_MESSAGE_GROUP,
                    "the messages of one request must have the same message group");
        }
    }

    private static void requireAccepted(TopicConfig topic, MessageType type) {
        List<MessageType> accepted = TopicTypes.acceptedBy(topic);
        if (!accepted.contains(type)) {
            throw new Refusal(
                    Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                    "topic '"
                            + topic.topicName()
                            + "' takes "
                            + accepted.stream()
                                    .map(MessageType::name)
                                    .collect(Collectors.joining(", "))
                            + " messages, and this one is "
                            + type
                            + ": use another topic, or change its attribute message.type");
        }
    }

    /** Unpacks the bodies from an index on, one at a time. Together they have the limit of one. */
    private static CompletableFuture<List<SentMessage>> unpacked(
            Call call, List<SentMessage> messages, int from, int roomBytes) {
        for (int i = from; i < messages.size() && !call.isOver(); i++) {
            SentMessage message = messages.get(i);
            if (message.isPacked()) {
                int index = i;
                CompletableFuture<Integer> size =
                        Bodies.unpack(call.client(), message.body(), roomBytes)
                                .thenApply(
                                        plain -> {
                                            call.charge().add(plain.size());
                                            messages.set(index, message.withPlainBody(plain));
                                            return plain.size();
                                        });
                // The next one in a task of its own, so other calls get their turn.
                return messages.size() == 1
                        ? size.thenApply(done -> messages)
                        : size.thenComposeAsync(
                                bytes -> unpacked(call, messages, index + 1, roomBytes - bytes),
                                call.ioThread());
            }
        }
        return CompletableFuture.completedFuture(messages);
    }

    private CompletableFuture<SendMessageResponse> store(
            Call call, String topic, List<SentMessage> messages, boolean creates) {
        SentMessage first = messages.get(0);
        boolean isBatch = messages.size() > 1;
        ByteString body = isBatch ? batch(call, messages) : first.body();
        Optional<Stored> earlier = unconfirmed.find(call.client(), topic, first.id());
        Destination usual =
                first.group().isEmpty()
                        ? unconfirmed.avoiding(Destination.anyQueue(call.client().nextTurn()))
                        : Destination.queueOf(first.group());
        Destination destination =
                earlier.isEmpty() ? usual : Destination.again(earlier.get().target(), usual);
        Function<Target, Request> request =
                target ->
                        Request.once(
                                isBatch
                                        ? RequestCode.SEND_BATCH_MESSAGE
                                        : RequestCode.SEND_MESSAGE_V2,
                                withHints(
                                        call,
                                        hints(call, target, earlier),
                                        header(topic, target, first, isBatch, creates)
                                                .asV2(
                                                        isBatch
                                                                ? first.batchProperties()
                                                                : first.properties())),
                                body);
        BiFunction<Target, RemotingCommand, SendMessageResponse> read =
                (target, answer) -> {
                    if (isUnconfirmed(answer)) {
                        String ids = SendMessageResponseHeader.read(answer.fields()).msgId();
                        unconfirmed.add(call.client(), topic, first.id(), new Stored(target, ids));
                    } else if (earlier.isPresent() && answer.code() == ResponseCode.SUCCESS) {
                        unconfirmed.remove(call.client(), topic, first.id());
                    }
                    return response(target, answer, messages);
                };
        return creates
                ? call.forwardCreating(topic, destination, request, read)
                : call.forward(topic, destination, request, read);
    }

    private static CommandHeader withHints(Call call, SendHints hints, CommandHeader header) {
        return hints.around(
                out -> {
                    header.write(out);
                    out.put(SendHints.SENDER_ID, call.client().id());
                });
    }

    private static SendHints hints(Call call, Target target, Optional<Stored> earlier) {
        long left = call.millisLeft();
        boolean isThere =
                earlier.isPresent()
                        && earlier.get().target().brokerName().equals(target.brokerName());
        return new SendHints(
                (int) Math.max(1, left - Math.min(MARGIN_MILLIS, left / 4)),
                isThere ? earlier.get().offsetIds() : "");
    }

    private static boolean isUnconfirmed(RemotingCommand answer) {
        return switch (answer.code()) {
            case ResponseCode.FLUSH_DISK_TIMEOUT,
                    ResponseCode.FLUSH_SLAVE_TIMEOUT,
                    ResponseCode.SLAVE_NOT_AVAILABLE ->
                    answer.fields().has("msgId");
            default -> false;
        };
    }

    private ByteString batch(Call call, List<SentMessage> messages) {
        BatchEncoder batch = new BatchEncoder(1024);
        for (SentMessage message : messages) {
            batch.begin(0, message.body().toByteArray());
            MessageProperties.parse(message.properties()).forEach(batch::property);
            batch.end();
            if (batch.length() > maxMessageBytes.getAsInt()) {
                throw new Refusal(
                        Code.MESSAGE_BODY_TOO_LARGE,
                        "the messages of the request have more than "
                                + maxMessageBytes.getAsInt()
                                + " bytes together: send fewer at once, or raise maxMessageSize");
            }
        }
        call.charge().add(batch.buffer().length);
        return UnsafeByteOperations.unsafeWrap(batch.buffer(), 0, batch.length());
    }

    private static SendMessageRequestHeader header(
            String topic, Target target, SentMessage first, boolean isBatch, boolean creates) {
        return new SendMessageRequestHeader(
                topic, // as the producer group
                topic,
                creates ? TopicName.AUTO_CREATE_TEMPLATE : NO_TEMPLATE,
                creates ? PlannedTopic.QUEUES : 0,
                target.queueId(),
                first.type() == MessageType.TRANSACTION ? TransactionType.PREPARED.bits() : 0,
                first.bornMillis(),
                0,
                0,
                false,
                SendMessageRequestHeader.NO_LIMIT,
                isBatch,
                "");
    }

    private static SendMessageResponse response(
            Target target, RemotingCommand answer, List<SentMessage> messages) {
        MessageType type = messages.get(0).type();
        Statuses.requireSuccess(
                answer, type == MessageType.DELAY ? Code.ILLEGAL_DELIVERY_TIME : Code.BAD_REQUEST);
        SendMessageResponseHeader stored = SendMessageResponseHeader.read(answer.fields());
        List<DedupFields.Place> places = DedupFields.read(answer.fields()).places();
        SendMessageResponse.Builder response =
                SendMessageResponse.newBuilder().setStatus(Statuses.OK);
        for (int i = 0; i < messages.size(); i++) {
            SendResultEntry.Builder entry =
                    SendResultEntry.newBuilder()
                            .setStatus(Statuses.OK)
                            .setMessageId(messages.get(i).id())
                            .setOffset(
                                    places.isEmpty()
                                            ? stored.queueOffset() + i
                                            : places.get(i).queueOffset())
                            .setRecallHandle(stored.recallHandle());
            if (type == MessageType.TRANSACTION) {
                long physicalOffset = MessageId.parse(stored.msgId()).physicalOffset();
                entry.setTransactionId(
                        new TransactionId(target.brokerName(), physicalOffset, stored.queueOffset())
                                .text());
            }
            response.addEntries(entry.build());
        }
        return response.build();
    }
}
