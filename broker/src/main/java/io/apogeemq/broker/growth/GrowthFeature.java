package io.apogeemq.broker.growth;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.remoting.code.RequestCode.GET_GROWTH_PLANS;
import static io.apogeemq.remoting.code.RequestCode.GET_PENDING_WORK;
import static io.apogeemq.remoting.code.RequestCode.RECORD_GROWTH_STEP;

import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.offset.OffsetFeature;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.stats.StatsFeature;
import io.apogeemq.broker.topic.TopicFeature;
import io.apogeemq.remoting.access.Permission;
import java.util.Optional;

/** Records the steps by which topics and brokers grow and shrink. */
public final class GrowthFeature {
    private final GrowthPlans plans;

    public GrowthFeature(
            FeatureHost host,
            StateFeature state,
            TopicFeature topics,
            GroupFeature groups,
            OffsetFeature offsets,
            StatsFeature stats,
            DelayFeature delays,
            Optional<GrowthFeature> before) {
        plans =
                before.isPresent()
                        ? before.get().plans
                        : GrowthPlans.open(state.journal(), topics.configs(), host.live());

        var steps = new StepProcessor(plans, state, topics, offsets, host.store());
        var pending =
                host.onMaster(
                        () ->
                                new PendingWorkProcessor(
                                        host.store(),
                                        topics,
                                        groups,
                                        offsets.committed(),
                                        stats.counters(),
                                        new DelayedCount(host, delays.deliveries(), plans)));
        host.serve(GET_GROWTH_PLANS, steps::list, Permission.cluster(GET), ADMIN, ANY_ROLE);
        host.serve(RECORD_GROWTH_STEP, steps::record, Permission.SUPER_USER, ADMIN, MASTER);
        host.serve(
                GET_PENDING_WORK,
                pending.map(host::ifConfirmed),
                Permission.cluster(GET),
                ADMIN,
                MASTER);
    }
}
