package io.apogeemq.broker.inspect;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.common.access.Action.SUB;
import static io.apogeemq.remoting.code.RequestCode.INSPECT_BROKER;
import static io.apogeemq.remoting.code.RequestCode.INSPECT_GROUP;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.flow.FlowFeature;
import io.apogeemq.broker.lag.LagFeature;
import io.apogeemq.broker.pop.PopFeature;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.protocol.group.ConsumerGroupHeader;
import io.apogeemq.remoting.server.Reply;

/** Tells tools why a group stands still, and which groups are in trouble. */
public final class InspectFeature {
    public InspectFeature(Core core, FlowFeature flow, PopFeature pops, LagFeature lag) {
        FeatureHost host = core.host();
        var stalls =
                new StallWatch(
                        host,
                        core.topics().configs(),
                        core.groups(),
                        core.offsets().committed(),
                        pops);
        var growth = new LogGrowth(host.store().offsets().max());
        host.every(StallWatch.INTERVAL, "stalls", stalls::sampleAll, host.admin());
        host.every(
                LogGrowth.INTERVAL,
                "log-growth",
                () -> growth.sample(host.store().offsets().max()));

        var group =
                new GroupInspector(
                        host,
                        core.topics().configs(),
                        core.groups(),
                        core.offsets().committed(),
                        core.stats().counters(),
                        flow.reads(),
                        stalls);
        var broker =
                new BrokerInspector(
                        host,
                        core.topics().configs(),
                        core.groups(),
                        core.offsets().committed(),
                        lag,
                        growth);
        host.serve(
                INSPECT_GROUP,
                (request, reply) -> {
                    var header = ConsumerGroupHeader.read(request.fields());
                    answer(reply, group.inspect(header.consumerGroup()));
                },
                Permission.group("consumerGroup", SUB, GET),
                ADMIN,
                ANY_ROLE);
        host.serve(
                INSPECT_BROKER,
                (request, reply) -> answer(reply, broker.inspect()),
                Permission.cluster(GET),
                ADMIN,
                ANY_ROLE);
    }

    private static void answer(Reply reply, JsonBody body) {
        reply.send(RemotingCommand.response(ResponseCode.SUCCESS, null, null, body.toJson()));
    }
}
