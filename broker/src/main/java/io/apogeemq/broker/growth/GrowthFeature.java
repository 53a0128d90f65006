package io.apogeemq.broker.growth;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.remoting.code.RequestCode.GET_GROWTH_PLANS;
import static io.apogeemq.remoting.code.RequestCode.GET_PENDING_WORK;
import static io.apogeemq.remoting.code.RequestCode.RECORD_GROWTH_STEP;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.remoting.access.Permission;

/** Records the steps by which topics and brokers grow and shrink. */
public final class GrowthFeature {
    private static final Lasting<GrowthPlans> PLANS = new Lasting<>();

    public GrowthFeature(Core core, DelayFeature delays) {
        FeatureHost host = core.host();
        var plans =
                PLANS.in(
                        host,
                        () ->
                                GrowthPlans.open(
                                        core.state().journal(),
                                        core.topics().configs(),
                                        host.live()));

        var steps =
                new StepProcessor(plans, core.state(), core.topics(), core.offsets(), host.store());
        var pending =
                host.onMaster(
                        () ->
                                new PendingWorkProcessor(
                                        host.store(),
                                        core.topics(),
                                        core.groups(),
                                        core.offsets().committed(),
                                        core.stats().counters(),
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
