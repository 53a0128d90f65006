package io.apogeemq.broker.growth;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.remoting.code.RequestCode.GET_GROWTH_PLANS;
import static io.apogeemq.remoting.code.RequestCode.GET_PENDING_WORK;
import static io.apogeemq.remoting.code.RequestCode.GET_SETTINGS;
import static io.apogeemq.remoting.code.RequestCode.GET_UNFINISHED_WORK;
import static io.apogeemq.remoting.code.RequestCode.PUT_SETTINGS;
import static io.apogeemq.remoting.code.RequestCode.RECORD_GROWTH_STEP;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.protocol.growth.SettingScope;

/** Records the steps by which topics and brokers grow and shrink. */
public final class GrowthFeature {
    private static final Lasting<GrowthPlans> PLANS = new Lasting<>();

    public GrowthFeature(Core core, DelayFeature delays) {
        FeatureHost host = core.host();
        String name = host.identity().brokerName();
        var plans =
                PLANS.in(
                        host,
                        () ->
                                core.state()
                                        .journal()
                                        .open(
                                                new GrowthPlans(
                                                        core.topics().configs(),
                                                        host.live(),
                                                        name)));
        core.holds(plans.name()).deletedWithTopic(plans::entriesForDeleted);

        var steps = new StepProcessor(core, plans);
        var held = host.onMaster(() -> new HoldingsProcessor(core, plans, delays.waiting()));
        Permission looking = Permission.cluster(GET);
        host.serve(GET_GROWTH_PLANS, steps::list, looking, ADMIN, ANY_ROLE);
        host.serve(RECORD_GROWTH_STEP, steps::record, Permission.SUPER_USER, ADMIN, MASTER);
        host.serve(
                GET_PENDING_WORK,
                held.map(it -> host.ifConfirmed(it::queues)),
                looking,
                ADMIN,
                MASTER);
        host.serve(
                GET_UNFINISHED_WORK,
                held.map(it -> host.ifConfirmed(it::unfinished)),
                looking,
                ADMIN,
                MASTER);
        host.serve(
                PUT_SETTINGS,
                held.map(it -> it::putSettings),
                Permission.SUPER_USER,
                ADMIN,
                MASTER);
        host.serve(
                GET_SETTINGS,
                (request, reply) -> {
                    var scope = SettingScope.fromJson(request.bodyBytes());
                    reply.succeed(null, Setting.toJson(core.state().holdings().settings(scope)));
                },
                looking,
                ADMIN,
                ANY_ROLE);
    }
}
