package io.apogeemq.broker.lag.inspect;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.common.access.Action.SUB;
import static io.apogeemq.remoting.code.RequestCode.GET_RECENT_LOG;
import static io.apogeemq.remoting.code.RequestCode.INSPECT_BROKER;
import static io.apogeemq.remoting.code.RequestCode.INSPECT_GROUP;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.flow.FlowFeature;
import io.apogeemq.broker.lag.Backlog;
import io.apogeemq.broker.lag.LagFeature;
import io.apogeemq.broker.pop.PopFeature;
import io.apogeemq.broker.pull.PullFeature;
import io.apogeemq.broker.retry.deadletter.LetterTable;
import io.apogeemq.broker.storage.unread.UnreadFeature;
import io.apogeemq.broker.subscription.SubscriptionFeature;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.protocol.group.ConsumerGroupHeader;
import io.apogeemq.remoting.protocol.inspect.BrokerInspection;
import io.apogeemq.remoting.protocol.lag.Symptom;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.remoting.server.RecentLog;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Tells tools why a group stands still, and which groups are in trouble. */
public final class InspectFeature {
    /** Consumers join a new master with their next heartbeat, which they send every 30 seconds. */
    private static final Duration TIME_TO_JOIN = Duration.ofSeconds(40);

    private final Clock clock;
    private final long joinedByMillis;
    private final LagFeature lag;
    private final GroupSymptoms symptoms;

    public InspectFeature(
            Core core,
            FlowFeature flow,
            PullFeature pulls,
            PopFeature pops,
            LagFeature lag,
            LetterTable letters,
            SubscriptionFeature subscriptions,
            UnreadFeature unread) {
        this.lag = lag;
        FeatureHost host = core.host();
        this.clock = host.clock();
        this.joinedByMillis = clock.millis() + TIME_TO_JOIN.toMillis();
        var stalls = new StallWatch(core);
        var growth = new LogGrowth(host.store().offsets().max());
        host.every(StallWatch.INTERVAL, "stalls", stalls::sampleAll, host.admin());
        host.every(
                LogGrowth.INTERVAL,
                "log-growth",
                () -> growth.sample(host.store().offsets().max()));

        var group = new GroupInspector(core, flow.reads(), stalls, letters, pops, subscriptions);
        var broker =
                new BrokerInspector(
                        core, lag, growth, letters, pulls.unordered(), pops, subscriptions, unread);
        host.serve(GET_RECENT_LOG, RecentLog::serve, RecentLog.PERMISSION, ADMIN, ANY_ROLE);
        symptoms = new GroupSymptoms(core, flow.reads(), stalls);
        lag.serveSummaries(core, letters, symptoms::of);
        host.serve(
                INSPECT_GROUP,
                (request, reply) -> {
                    var header = request.fields().as(ConsumerGroupHeader.class);
                    reply.succeedWith(group.inspect(header.consumerGroup(), reply.rights()));
                },
                Permission.group("consumerGroup", SUB, GET),
                ADMIN,
                ANY_ROLE);
        host.serve(
                INSPECT_BROKER,
                (request, reply) ->
                        reply.succeedWith(
                                broker.inspect(
                                        request.fields().as(BrokerInspection.Query.class),
                                        reply.rights().sight())),
                Permission.WITHIN_SIGHT,
                ADMIN,
                ANY_ROLE);
    }

    /**
     * The worst symptom of each group of applications whose messages don't flow; may wait for the disk.
     *
     * @param isWanted asked before each group
     */
    public Map<String, Symptom> troubledGroups(List<Backlog> backlogs, BooleanSupplier isWanted) {
        Function<String, List<TopicLag>> reading = lag.readingOfGroups();
        Map<String, Symptom> worst = new TreeMap<>();
        Set<String> suspects = new HashSet<>();
        boolean haveJoined = clock.millis() >= joinedByMillis;
        for (Backlog it : backlogs) {
            if (GroupName.isSystem(it.group()) || !symptoms.isSuspect(it)) {
                continue;
            }
            if (symptoms.hasMembers(it.group())) {
                suspects.add(it.group());
            } else if (haveJoined && symptoms.isDeserted(it)) {
                worst.put(it.group(), Symptom.NO_MEMBER);
            }
        }
        for (String group : suspects) {
            if (isWanted.getAsBoolean()) {
                symptoms.of(group, reading.apply(group)).stream()
                        .filter(it -> it != Symptom.NO_MEMBER || haveJoined)
                        .sorted()
                        .findFirst()
                        .ifPresent(it -> worst.put(group, it));
            }
        }
        return worst;
    }
}
