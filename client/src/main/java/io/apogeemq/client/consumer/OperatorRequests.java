package io.apogeemq.client.consumer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.ConsumerMember;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.protocol.admin.ConsumeStatus;
import io.apogeemq.remoting.protocol.admin.ConsumerRunningInfo;
import io.apogeemq.remoting.protocol.admin.ConsumerStatus;
import io.apogeemq.remoting.protocol.admin.GetConsumerRunningInfoRequestHeader;
import io.apogeemq.remoting.protocol.admin.GetConsumerStatusRequestHeader;
import io.apogeemq.remoting.protocol.admin.ProcessQueueInfo;
import io.apogeemq.remoting.protocol.admin.ResetOffsetBody;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.server.Reply;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles requests from brokers and operators to a consumer, and provides its heartbeat data.
 *
 * <p>Source: wire spec, requests-core, section 6, and requests-admin, "GET_CONSUMER_RUNNING_INFO".
 *
 * <p>Threads: io threads; slow work runs elsewhere.
 */
final class OperatorRequests implements ConsumerMember {
    private static final Logger log = LoggerFactory.getLogger(OperatorRequests.class);
    private static final int BYTES_PER_MIB = 1 << 20;

    private final GroupMember member;
    private final GroupMember.Settings settings;
    private final ClientConnections connections;
    private final Subscriptions subscriptions;
    private final Map<String, String> properties;
    private final Optional<DirectConsumption> listener;
    private final Optional<LiteSubscriptions> lite;

    /**
     * @param properties additional properties of the running info
     * @param listener empty for pull consumers
     */
    OperatorRequests(
            GroupMember member,
            Map<String, String> properties,
            Optional<DirectConsumption> listener,
            Optional<LiteSubscriptions> lite) {
        this.lite = lite;
        this.member = requireNonNull(member, "member");
        this.settings = member.settings();
        this.connections = member.connections();
        this.subscriptions = member.subscriptions();
        this.properties = new TreeMap<>(properties);
        this.listener = requireNonNull(listener, "listener");
        this.properties.put("PROP_NAMESERVER_ADDR", connections.nameServers().addresses());
        this.properties.put("PROP_CONSUME_TYPE", consumeType().name());
        this.properties.put(
                "PROP_CONSUMER_START_TIMESTAMP", Long.toString(connections.clock().millis()));
        this.properties.put(
                "PROP_CLIENT_VERSION",
                "V5_4_0"); // matches the version in our frames; tools parse it
    }

    @Override
    public String group() {
        return settings.group();
    }

    @Override
    public ConsumerData heartbeatData() {
        return new ConsumerData(
                settings.group(),
                consumeType(),
                settings.model(),
                settings.consumeFrom(),
                subscriptions.all(),
                false);
    }

    @Override
    public void onConsumerIdsChanged() {
        member.rebalance();
    }

    @Override
    public void onEvicted(String liteTopic) {
        lite.ifPresent(it -> it.evicted(liteTopic));
    }

    /**
     * Restarts held queues at the new offsets; other members handle the rest. Pull consumers keep
     * their position, which the application controls.
     */
    @Override
    public void onResetOffset(RemotingCommand request) {
        if (listener.isEmpty()) {
            return;
        }
        Map<MessageQueue, Long> offsets =
                ResetOffsetBody.fromJson(request.bodyBytes()).offsetTable();
        log.info(
                "offsets reset by an operator group={} queues={}",
                settings.group(),
                offsets.size());
        connections.timer().execute(() -> offsets.forEach(member.queues()::startOver));
    }

    @Override
    public void onConsumerStatus(RemotingCommand request, Reply reply) {
        String topic = request.fields().as(GetConsumerStatusRequestHeader.class).topic();
        SortedMap<MessageQueue, Long> progress = new TreeMap<>(member.queues().progress());
        progress.keySet().removeIf(queue -> !queue.topic().equals(topic));
        answer(reply, new ConsumerStatus(progress, Map.of()));
    }

    @Override
    public void onRunningInfo(RemotingCommand request, Reply reply) {
        boolean withStacks =
                request.fields().as(GetConsumerRunningInfoRequestHeader.class).jstackEnable();
        connections
                .timer()
                .execute(() -> answer(reply, runningInfo(withStacks ? threadStacks() : "")));
    }

    @Override
    public void onConsumeDirectly(RemotingCommand request, Reply reply) {
        if (listener.isEmpty()) {
            reply.fail(
                    ResponseCode.SYSTEM_ERROR,
                    "consumer group '"
                            + settings.group()
                            + "' polls for messages and has no listener to give one to");
            return;
        }
        MessageExt message = RecordDecoder.decodeAll(request.bodyBytes()).get(0);
        listener.get().consume(message, result -> answer(reply, result));
    }

    private ConsumeType consumeType() {
        if (member.pops()) {
            return ConsumeType.CONSUME_POP;
        }
        return listener.isPresent() ? ConsumeType.CONSUME_PASSIVELY : ConsumeType.CONSUME_ACTIVELY;
    }

    private ConsumerRunningInfo runningInfo(String stacks) {
        SortedMap<MessageQueue, ProcessQueueInfo> table = new TreeMap<>();
        for (HeldQueue held : member.queues().all()) {
            table.put(held.queue(), info(held));
        }
        Map<String, ConsumeStatus> rates = new TreeMap<>();
        if (listener.isPresent()) { // nobody can tell what becomes of polled messages
            subscriptions.topics().forEach(it -> rates.put(it, member.queues().rates(it).status()));
        }
        return new ConsumerRunningInfo(
                properties, subscriptions.all(), table, new TreeMap<>(), rates, Map.of(), stacks);
    }

    private ProcessQueueInfo info(HeldQueue held) {
        ProcessQueue messages = held.messages();
        int count = messages.unfinished();
        boolean isLocked = settings.isLocking() && held.isLocked(connections.clock().nanoTime());
        return new ProcessQueueInfo(
                messages.progress(),
                count == 0 ? 0 : messages.progress(),
                count == 0 ? 0 : messages.pulledTo() - 1,
                count,
                (int) (messages.unfinishedBytes() / BYTES_PER_MIB),
                0,
                0,
                0,
                isLocked,
                0,
                held.lastLockMillis(),
                held.isRetired(),
                held.lastPullMillis(),
                held.lastConsumeMillis());
    }

    private static String threadStacks() {
        StringBuilder text = new StringBuilder();
        Thread.getAllStackTraces()
                .forEach(
                        (thread, stack) -> {
                            text.append(thread.getName()).append(' ').append(thread.getState());
                            text.append('\n');
                            for (StackTraceElement frame : stack) {
                                text.append("    ").append(frame).append('\n');
                            }
                        });
        return text.toString();
    }

    private static void answer(Reply reply, JsonBody body) {
        reply.succeed(CommandHeader.EMPTY, body.toJson());
    }
}
