package io.apogeemq.broker.failover;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.broker.feature.RunsOn.IO;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_EPOCH_CACHE;
import static io.apogeemq.remoting.code.RequestCode.NOTIFY_BROKER_ROLE_CHANGED;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.Reply;
import java.util.Optional;

/** Answers controllers and tools about elections. */
public final class FailoverFeature {
    private final Optional<Election> election;

    public FailoverFeature(FeatureHost host, Optional<Election> election) {
        this.election = election;
        var epochs =
                new EpochProcessor(host.identity(), host.store(), election.map(Election::epochs));
        host.serve(
                GET_BROKER_EPOCH_CACHE,
                epochs,
                Permission.cluster(GET).orServer(),
                ADMIN,
                ANY_ROLE);
        host.serve(NOTIFY_BROKER_ROLE_CHANGED, this::notice, Permission.SERVER, IO, ANY_ROLE);
    }

    /** Only the answer to a heartbeat counts: a notice may be old, and from anybody. */
    private void notice(RemotingCommand request, Reply reply) {
        election.ifPresent(it -> it.onNotice().run());
        reply.send(RemotingCommand.response(ResponseCode.SUCCESS, null));
    }
}
