package io.apogeemq.admin.operations.growth;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.growth.TopicWork;
import io.apogeemq.remoting.protocol.growth.Work;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The topics that producers could send nowhere if a broker were drained, and those that its carried
 * work needs at the target. Each gets an {@link Expansion} to that broker, and all share one wait for routes.
 */
public record SoleTopics(Session session, String drained, String target) {
    private static final String FOR_DRAIN = "forDrain"; // a note of these expansions

    /** Those under way, and new ones, which are checked but not begun. */
    public List<Expansion> expansions() {
        Brokers brokers = session.brokers();
        List<Expansion> expansions = underWay(false);
        Set<String> planned =
                brokers.plans(drained).stream().map(GrowthPlan::topic).collect(Collectors.toSet());
        Set<String> needed = new HashSet<>();
        brokers.work(drained, "", Work.Fate.CARRIED).forEach(it -> needed.addAll(it.needs()));
        for (TopicWork work : brokers.ask(drained, brokers.admin().growth()::topics)) {
            if (!planned.contains(work.topic())
                    && work.owner().isEmpty()
                    && isSole(work.config(), needed.contains(work.topic()))) {
                expansions.add(newExpansion(work.topic()));
            }
        }
        return expansions;
    }

    void expand() {
        List<Expansion> expansions = expansions();
        if (expansions.isEmpty()) {
            return;
        }
        expansions.forEach(Expansion::begin);
        session.awaitRoutes();
        expansions.forEach(expansion -> expansion.complete(index -> {}));
    }

    void stop() {
        underWay(true).forEach(Expansion::stop);
    }

    public static boolean isOfDrain(GrowthPlan plan, String drained) {
        return plan.note(FOR_DRAIN).equals(drained);
    }

    private List<Expansion> underWay(boolean skipsMissing) {
        List<Expansion> expansions = new ArrayList<>();
        for (GrowthPlan plan : session.brokers().plans(drained)) {
            if (isOfDrain(plan, drained)) {
                var recorded = RecordedPlan.load(session, plan, skipsMissing);
                expansions.add(new Expansion(session.withoutRouteWait(), recorded));
            }
        }
        return expansions;
    }

    private boolean isSole(TopicConfig here, boolean isNeededAtTarget) {
        String topic = here.topicName();

        if (!here.isReadable() && !here.isWritable()) {
            return false; // no client uses it
        }
        Optional<TopicRouteData> route = session.brokers().admin().topics().findRoute(topic);
        if (route.filter(it -> !it.orderTopicConf().isEmpty()).isPresent()) {
            return true; // which refuses it
        }
        int needed = here.perm() & QueuePermission.READ_WRITE;
        return route.stream()
                .flatMap(it -> it.queueDatas().stream())
                .filter(it -> !isNeededAtTarget || it.brokerName().equals(target))
                .noneMatch(
                        it -> !it.brokerName().equals(drained) && (it.perm() & needed) == needed);
    }

    private Expansion newExpansion(String topic) {
        var goal =
                new ExpansionGoal(topic, new TreeSet<>(Set.of(target)), OptionalInt.empty(), false);
        GrowthPlan plan =
                goal.plan(session.brokers(), Optional.of(drained)).withNote(FOR_DRAIN, drained);
        var expansion = new Expansion(session.withoutRouteWait(), new RecordedPlan(session, plan));
        if (expansion.isEmpty()) {
            throw new CommandFailed(
                    "broker '%s' has topic '%s', but its route does not let producers write there"
                            .formatted(target, topic));
        }
        return expansion;
    }
}
