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
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.common.access.Action;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.access.Sight;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.protocol.growth.SettingScope;
import java.util.List;
import java.util.Set;

/** Records the steps by which topics and brokers grow and shrink. */
public final class GrowthFeature {
    private static final Lasting<GrowthPlans> PLANS = new Lasting<>();

    /** Their own requests need no more. */
    private static final Set<String> KINDS_OF_OWNERS = Set.of("consume mode", "pause");

    private static final Permission PUTTING =
            Permission.changing(
                    "super user; for consume modes and pauses, Update on the group",
                    (request, rights) -> {
                        List<Setting> all =
                                rights.isSuperUser()
                                        ? List.of()
                                        : Setting.listOf(request.bodyBytes());
                        if (all.isEmpty()
                                || !all.stream()
                                        .map(Setting::kind)
                                        .allMatch(KINDS_OF_OWNERS::contains)) {
                            rights.requireSuperUser();
                        }
                        all.forEach(it -> rights.requireGroup(it.group(), List.of(Action.UPDATE)));
                    });

    public GrowthFeature(Core core) {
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
        var held = host.onMaster(() -> new HoldingsProcessor(core, plans));
        Permission looking = Permission.cluster(GET);
        host.serve(GET_GROWTH_PLANS, steps::list, Permission.WITHIN_SIGHT, ADMIN, ANY_ROLE);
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
        host.serve(PUT_SETTINGS, held.map(it -> it::putSettings), PUTTING, ADMIN, MASTER);
        host.serve(
                GET_SETTINGS,
                (request, reply) -> {
                    var scope = SettingScope.fromJson(request.bodyBytes());
                    Sight sight = reply.rights().sight();
                    reply.succeed(
                            null,
                            Setting.toJson(
                                    core.state().holdings().settings(scope).stream()
                                            .filter(it -> sight.hasEither(it.group(), it.topic()))
                                            .toList()));
                },
                Permission.WITHIN_SIGHT,
                ADMIN,
                ANY_ROLE);
    }
}
