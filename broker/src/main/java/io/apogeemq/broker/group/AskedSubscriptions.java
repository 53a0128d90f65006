package io.apogeemq.broker.group;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.common.budget.Charge;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.ConsumerRunningInfo;
import io.apogeemq.remoting.protocol.admin.GetConsumerRunningInfoRequestHeader;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The subscriptions of consumers that pull before their heartbeat. Apache's client sends one only
 * every 30 seconds, also on a new connection, so the broker asks for them. Such a consumer is no
 * member yet: a list with only some members would make them take the queues of the others.
 *
 * <p>Threads: safe for any thread; does not block.
 */
public final class AskedSubscriptions {
    /** Also the least time between two questions about a group on one connection. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final int ENTRY_BYTES = 1024;

    private record Answer(
            List<SubscriptionData> subscriptions, Deadline nextQuestion, Charge charge) {}

    private final Clock clock;
    private final Map<Connection, Map<String, Answer>> answers = new ConcurrentHashMap<>();

    public AskedSubscriptions(FeatureHost host) {
        clock = host.clock();
        host.onDisconnect(this::forget);
        host.onStop("asked subscriptions", () -> answers.keySet().forEach(this::forget));
    }

    /** The subscription that a pull means. If it is null, the client is asked in time for its next attempt. */
    public SubscriptionData findOrAsk(PullMessageRequestHeader pull, Reply reply) {
        Answer known = answers.getOrDefault(reply.connection(), Map.of()).get(pull.consumerGroup());
        if (known != null) {
            for (SubscriptionData it : known.subscriptions()) {
                if (it.topic().equals(pull.topic()) && it.subVersion() >= pull.subVersion()) {
                    return it;
                }
            }
        }
        if (known == null || known.nextQuestion().hasPassed()) {
            keep(pull.consumerGroup(), known == null ? List.of() : known.subscriptions(), reply);
            ask(pull.consumerGroup(), reply);
        }
        return null;
    }

    /** A client that gives no usable answer waits for its heartbeat. */
    private void ask(String group, Reply reply) {
        var header = new GetConsumerRunningInfoRequestHeader(group, "unknown", false);
        reply.connection()
                .call(
                        RemotingCommand.request(RequestCode.GET_CONSUMER_RUNNING_INFO, header),
                        TIMEOUT)
                .thenApply(Response::take)
                .thenApply(answer -> ConsumerRunningInfo.fromJson(answer.body()))
                .thenAccept(info -> keep(group, info.subscriptionSet(), reply));
    }

    private void keep(String group, List<SubscriptionData> subscriptions, Reply reply) {
        Charge charge =
                reply.account()
                        .charge(Holding.CLIENTS, ENTRY_BYTES + ConsumerMember.bytes(subscriptions));
        Answer replaced =
                answers.computeIfAbsent(reply.connection(), any -> new ConcurrentHashMap<>())
                        .put(
                                group,
                                new Answer(subscriptions, Deadline.after(TIMEOUT, clock), charge));
        if (replaced != null) {
            replaced.charge().release();
        }
        if (!reply.connection().isOpen()) { // it may have closed before it was added
            forget(reply.connection());
        }
    }

    private void forget(Connection connection) {
        Map<String, Answer> gone = answers.remove(connection);
        if (gone != null) {
            gone.values().forEach(it -> it.charge().release());
        }
    }
}
