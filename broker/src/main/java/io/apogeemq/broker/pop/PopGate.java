package io.apogeemq.broker.pop;

import static io.apogeemq.remoting.code.RequestRefused.invalid;

import io.apogeemq.broker.broadcast.BroadcastFeature;
import io.apogeemq.broker.config.PopKeys;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.flow.GroupPace;
import io.apogeemq.broker.flow.ReadQuotas;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.pull.PullChecks;
import io.apogeemq.broker.pull.PullConfig;
import io.apogeemq.broker.subscription.Sieves;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.group.ClientGroup;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.KeyOrder;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.inspect.Refused;
import io.apogeemq.remoting.protocol.pop.NotificationRequestHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.remoting.vitals.RefusalCounts;
import io.apogeemq.store.MessageReads;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a group may pop a topic, and how much of it now. A pop that is held back waits as if the topic
 * were empty, so that its consumer neither spins nor backs off.
 *
 * <p>Threads: safe for any thread; does not block.
 */
final class PopGate {
    static final long MAX_INVISIBLE_MILLIS = Duration.ofDays(7).toMillis();

    private static final Logger log = LoggerFactory.getLogger(PopGate.class);
    private static final int MAX_ATTEMPT_ID_CHARS = 256;
    private static final int SHORT_LOOK_AHEAD = 32;
    private static final long RECHECK_NANOS = Duration.ofMillis(100).toNanos();

    static final Hold OVERLOADED =
            new Hold(
                    "this consumer lets its messages expire; lower popBatchNums or raise popInvisibleTime",
                    RECHECK_NANOS);

    static final Hold PAUSED =
            new Hold("the group is paused until 'mqadmin resumeGroup'", Long.MAX_VALUE);

    /** @param nanos when to look again at the latest */
    record Hold(String why, long nanos) {}

    private record Limits(int perGroup, int total, int lookAhead) {
        static Limits of(ConfigValues values) {
            return new Limits(
                    values.intOf(PopKeys.MAX_POP_LEASES_PER_GROUP),
                    values.intOf(PopKeys.MAX_POP_LEASES),
                    values.intOf(PopKeys.MAX_POP_LOOK_AHEAD));
        }
    }

    private final MessageReads store;
    private final PullChecks checks;
    private final GroupFeature groups;
    private final ReadQuotas quotas;
    private final PopTopics popped;
    private final BroadcastFeature broadcasts;
    private final RefusalCounts refusals;
    private final int port;
    private final LogThrottle warnings;
    private final LongAdder atLimit = new LongAdder();
    private final Map<Connection, Map<String, Prefetcher>> prefetchers =
            new ConcurrentHashMap<>(); // by group
    private final Map<Connection, GatewayLink> links = new ConcurrentHashMap<>();
    private final Clock clock;
    private volatile Limits limits; // written by: admin
    private volatile QueueChoice choice; // written by: admin

    PopGate(
            FeatureHost host,
            PullChecks checks,
            GroupFeature groups,
            ReadQuotas quotas,
            PopTopics popped,
            BroadcastFeature broadcasts) {
        this.broadcasts = broadcasts;
        this.store = host.store();
        this.checks = checks;
        this.groups = groups;
        this.quotas = quotas;
        this.popped = popped;
        this.refusals = host.machine().watch().refusals();
        this.port = HostAndPort.portOf(host.identity().address());
        this.warnings = new LogThrottle(Duration.ofMinutes(1), host.clock());
        this.limits = Limits.of(host.live().values());
        this.choice = Ranking.of(host.live().values(), groups.configs());
        host.live().onChange(() -> choice = Ranking.of(host.live().values(), groups.configs()));
        this.clock = host.clock();
        host.onDisconnect(prefetchers::remove);
        host.onDisconnect(links::remove);
        host.live().onChange(() -> limits = Limits.of(host.live().values()));
    }

    /** @throws RequestRefused if the filter or the id is invalid */
    Ask ask(PopMessageRequestHeader pop) {
        String attemptId = attemptId(pop.attemptId(), pop.order());
        return new Ask(
                pop.consumerGroup(),
                pop.topic(),
                pop.queueId(),
                groups.filters().filter(pop.expType(), pop.exp()),
                pop.order() ? Order.QUEUE : Order.NONE,
                attemptId,
                pop.initMode() == PopMessageRequestHeader.FROM_FIRST,
                0);
    }

    /** @throws RequestRefused if the filter or the id is invalid */
    Ask ask(NotificationRequestHeader notification) {
        String attemptId = attemptId(notification.attemptId(), notification.order());
        return new Ask(
                notification.consumerGroup(),
                notification.topic(),
                notification.queueId(),
                groups.filters().filter(notification.expType(), notification.exp()),
                notification.order() ? Order.QUEUE : Order.NONE,
                attemptId,
                true,
                0);
    }

    /** Hot. */
    Ask inOrderOfGroup(Ask sent, PopTopic topic) {
        SubscriptionGroupConfig group = groups.configs().findOrNull(sent.parent());
        return group != null && KeyOrder.isSet(group) ? sent.byKey(lookAhead(topic)) : sent;
    }

    /**
     * How many messages of a queue may wait for their keys now. Their leases never expire, so they leave half of each
     * limit to other queues and groups.
     */
    int lookAhead(PopTopic topic) {
        Limits now = limits;
        boolean isRoomy =
                topic.leasesOfGroup() < now.perGroup / 2
                        && popped.leases() < now.total / 2
                        && topic.payer().couldDouble(Holding.LEASES);
        return isRoomy ? now.lookAhead : Math.min(now.lookAhead, SHORT_LOOK_AHEAD);
    }

    /** Only orderly pops have attempts. */
    private static String attemptId(String sent, boolean isOrderly) {
        if (sent.length() > MAX_ATTEMPT_ID_CHARS) {
            throw invalid(
                    "attemptId has "
                            + sent.length()
                            + " characters; the limit is "
                            + MAX_ATTEMPT_ID_CHARS);
        }
        return isOrderly ? sent : "";
    }

    /**
     * The settings of the topic.
     *
     * @throws RequestRefused if the group may not pop it
     */
    TopicConfig admit(Ask ask, Reply reply) {
        if (TopicName.isRetry(ask.topic())
                && !ask.topic().equals(GroupName.retryTopic(ask.group()))) {
            throw new RequestRefused(
                    ResponseCode.NO_PERMISSION,
                    "retry topic '"
                            + ask.topic()
                            + "' can't be popped: retries come with the pops of their own topic");
        }
        return checks.admitPop(ask.parent(), ask.topic(), ask.queueId(), reply);
    }

    /** See {@link BroadcastFeature#readerOf}. Hot. */
    String readerOf(RemotingCommand request, Reply reply) {
        return broadcasts.readerOf(request.fields(), reply);
    }

    /**
     * The store time from which a broadcasting client reads. Hot.
     *
     * @throws RequestRefused like a pop that finds nothing, if its group has ended during the wait
     */
    long startOf(Ask ask) {
        if (!ClientGroup.is(ask.group())) {
            return BroadcastFeature.NO_START;
        }
        long since = broadcasts.startOf(ask.group(), ask.topic());
        if (since == BroadcastFeature.NO_START) {
            throw new RequestRefused(
                    ResponseCode.POLLING_TIMEOUT, "the broadcast to this client has ended");
        }
        return since;
    }

    /** For pops from the queues of a topic. */
    QueueChoice choice() {
        return choice;
    }

    /** Why the group gets nothing now; null if nothing holds it back. Hot. */
    Hold holdOrNull(Ask ask) {
        if (store.hasUnconfirmedTail()) {
            return new Hold(
                    "the other replicas have not confirmed this broker's log yet", RECHECK_NANOS);
        }
        if (isPaused(ask)) {
            return PAUSED;
        }
        if (popped.isSetToPull(ask.group(), ask.topic())) {
            return new Hold(
                    "the group is set to pull this topic, see 'mqadmin setConsumeMode'",
                    10 * RECHECK_NANOS);
        }
        GroupPace pace = paceOrNull(ask);
        long delay = pace == null ? 0 : pace.delayNanos();
        return delay > 0 ? new Hold("the group's quota is used up", delay) : null;
    }

    /**
     * Null unless a pop comes from Apache's push consumer. Our consumers and the gateway announce CONSUME_POP, and
     * Apache's proxy joins no group. Hot.
     */
    Prefetcher prefetcherOrNull(Ask ask, Connection connection) {
        if (ask.isOrderly()
                || !groups.consumers()
                        .find(ask.group())
                        .hasMember(connection, ConsumeType.CONSUME_PASSIVELY)) {
            return null;
        }
        Prefetcher found =
                prefetchers
                        .computeIfAbsent(connection, any -> new ConcurrentHashMap<>())
                        .computeIfAbsent(ask.group(), any -> new Prefetcher());
        if (!connection.isOpen()) {
            prefetchers.remove(connection);
        }
        return found;
    }

    /** Notes the arrival of a pop. Null unless it is held, or another server makes it. Hot. */
    GatewayLink linkOrNull(
            PopMessageRequestHeader pop, RemotingCommand request, Connection connection) {
        if (!pop.hold() && !request.fields().has(Forwarded.ADDRESS)) {
            return null;
        }
        GatewayLink link = links.get(connection);
        if (link == null) {
            link = new GatewayLink(connection, clock);
            links.put(connection, link);
            if (!connection.isOpen()) {
                links.remove(connection);
            }
        }
        link.heard();
        return link;
    }

    /** Forgets a consumer that has left its group. */
    void left(String group, Connection connection) {
        Map<String, Prefetcher> byGroup = prefetchers.get(connection);
        if (byGroup != null) {
            byGroup.remove(group);
        }
    }

    boolean isPaused(Ask ask) {
        return checks.isPaused(ask.parent(), ask.topic());
    }

    GroupPace paceOrNull(Ask ask) {
        return quotas.paceOrNull(ask.parent());
    }

    /** How many more messages the group may lease. */
    int room(PopTopic topic) {
        long bytes = Leases.PLACE_BYTES + headroom(topic);
        // A group that has acknowledged everything goes on, whatever its user's other groups hold.
        boolean goesOn =
                topic.leasesOfGroup() == 0 && topic.payer().fitsWithReserve(Holding.LEASES, bytes);
        if (!goesOn && !topic.payer().hasRoom(Holding.LEASES, bytes)) {
            return 0;
        }
        Limits now = limits;
        return Math.max(
                0, Math.min(now.perGroup - topic.leasesOfGroup(), now.total - popped.leases()));
    }

    /** Waiting leases can stay for days. A topic that has many stops early, and leaves memory for the user's other work. */
    private static long headroom(PopTopic topic) {
        return Math.min(
                topic.leasesAside() * Leases.PLACE_BYTES,
                topic.payer().user().bytes(Holding.LEASES) / 8);
    }

    /** A few leases that are put off stay in the heap. They cost no reads there, and every release can take them over. */
    boolean isTimeToShelve(PopTopic topic, long putOffOfAll) {
        return putOffOfAll > limits.perGroup / 10 || !topic.payer().couldDouble(Holding.LEASES);
    }

    /** Call when a pop finds no {@link #room}. */
    Hold atLimit(PopTopic topic) {
        atLimit.increment();
        // The pop is answered like one of an empty topic, so no other count sees it.
        refusals.count(
                Refused.Subject.of(Refused.Stake.PROGRESS, "POP_MESSAGE", "TOO_MANY_LEASES")
                        .at(port)
                        .naming(topic.topic(), ClientGroup.parentOf(topic.group()), ""),
                topic.payer().owner(),
                "too many messages are not acknowledged; acknowledge them, or raise maxPopLeasesPerGroup, maxPopLeases or -Xmx");
        long suppressed = warnings.pass();
        if (suppressed != LogThrottle.SUPPRESSED) {
            log.warn(
                    "pops wait because too many messages are not acknowledged; see maxPopLeasesPerGroup and maxPopLeases group={} ofGroup={} ofAll={} suppressed={}",
                    topic.group(),
                    topic.leasesOfGroup(),
                    popped.leases(),
                    suppressed);
        }
        return new Hold(
                "too many popped messages are not acknowledged, see maxPopLeasesPerGroup, maxPopLeases and the memory limits",
                RECHECK_NANOS);
    }

    /** How often a pop has found no room. */
    long timesAtLimit() {
        return atLimit.sum();
    }

    Sieves sieves() {
        return checks.sieves();
    }

    PullConfig config() {
        return checks.config();
    }

    static void requireInvisibleTime(long millis, long least) {
        if (millis < least || millis > MAX_INVISIBLE_MILLIS) {
            throw invalid(
                    "invisibleTime '" + millis + "' is not between " + least + " ms and 7 days");
        }
    }
}
