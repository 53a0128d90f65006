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
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The subscriptions of consumers that pull before their heartbeat. Apache's client sends one only
 * every 30 seconds, also on a new connection, so the broker asks for them. Until the answer, it uses
 * what it remembers of the {@link AbsentMembers}. Such a consumer is no member yet: a list with only some members would make them take the queues of the others.
 *
 * <p>Threads: safe for any thread; does not block.
 */
public final class AskedSubscriptions {
    /** Also the least time between two questions about a group on one connection. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final int ENTRY_BYTES = 1024;
    private static final int MAX_IDS = 64;

    private record Answer(
            List<SubscriptionData> subscriptions, Deadline nextQuestion, Charge charge) {}

    private final Clock clock;
    private final AbsentMembers absent;
    private final Map<Connection, Map<String, Answer>> answers = new ConcurrentHashMap<>();

    public AskedSubscriptions(FeatureHost host, AbsentMembers absent) {
        this.absent = absent;
        clock = host.clock();
        host.onDisconnect(this::forget);
        host.onStop("asked subscriptions", () -> answers.keySet().forEach(this::forget));
    }

    /** A subscription that wants all that a pull means. If it is null, the client may be asked in time for its next attempt. */
    public SubscriptionData findOrAsk(PullMessageRequestHeader pull, Reply reply) {
        Answer known = answers.getOrDefault(reply.connection(), Map.of()).get(pull.consumerGroup());
        if (known != null) {
            for (SubscriptionData it : known.subscriptions()) {
                if (it.topic().equals(pull.topic()) && it.subVersion() >= pull.subVersion()) {
                    return it;
                }
            }
        }
        Map<String, ConsumerData> former = absent.of(pull.consumerGroup());
        if (known == null || known.nextQuestion().hasPassed()) {
            keep(pull.consumerGroup(), known == null ? List.of() : known.subscriptions(), reply);
            ask(pull.consumerGroup(), idsToTry(former.keySet(), reply.connection()), reply);
        }
        return formerOrNull(pull, former.values());
    }

    /**
     * Only its version shows that a pull means a former filter: the client may have changed that meanwhile. Clients
     * compare tags themselves, so a pull by tag can do without the filter. One by SQL can't.
     */
    private static SubscriptionData formerOrNull(
            PullMessageRequestHeader pull, Collection<ConsumerData> absent) {
        List<SubscriptionData> former =
                absent.stream()
                        .flatMap(it -> it.subscriptionDataSet().stream())
                        .filter(it -> it.topic().equals(pull.topic()))
                        .toList();
        if (former.isEmpty()
                || !former.stream()
                        .allMatch(it -> ConsumerGroup.isSameExpression(it, former.get(0)))) {
            return null;
        }
        if (pull.subVersion() != 0
                && former.stream().anyMatch(it -> it.subVersion() == pull.subVersion())) {
            return former.get(0);
        }
        boolean isByTag =
                pull.expressionType().isEmpty()
                        || pull.expressionType().equals(SubscriptionData.TAG);
        return isByTag && former.get(0).isTagType()
                ? new SubscriptionData(
                        pull.topic(),
                        SubscriptionData.ALL,
                        SubscriptionData.TAG,
                        0,
                        Set.of(),
                        Set.of(),
                        false)
                : null;
    }

    /** Go's client answers only to its own id, which usually begins with its address. Others ignore the id. */
    private static List<String> idsToTry(Set<String> absent, Connection client) {
        String prefix = client.remoteAddress().getAddress().getHostAddress() + '@';
        List<String> ids =
                absent.stream()
                        .sorted(
                                Comparator.comparing((String id) -> !id.startsWith(prefix))
                                        .thenComparing(id -> id))
                        .limit(MAX_IDS)
                        .toList();
        return ids.isEmpty() ? List.of("unknown") : ids;
    }

    /** A client that gives no usable answer waits for its heartbeat. */
    private void ask(String group, List<String> ids, Reply reply) {
        var header = new GetConsumerRunningInfoRequestHeader(group, ids.get(0), false);
        reply.connection()
                .call(
                        RemotingCommand.request(RequestCode.GET_CONSUMER_RUNNING_INFO, header),
                        TIMEOUT)
                .thenApply(Response::take)
                .thenAccept(
                        answer -> {
                            if (answer.isSuccess()) {
                                keep(
                                        group,
                                        answer.bodyAs(ConsumerRunningInfo.class).subscriptionSet(),
                                        reply);
                            } else if (ids.size() > 1 && !answer.isUnsupported()) {
                                ask(group, ids.subList(1, ids.size()), reply);
                            }
                        });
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
