package io.apogeemq.broker.failover;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.RunsOn.IO;
import static io.apogeemq.broker.feature.RunsOn.REPLICATION;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_EPOCH_CACHE;
import static io.apogeemq.remoting.code.RequestCode.NOTIFY_BROKER_ROLE_CHANGED;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.Reply;
import java.util.Optional;

/** Answers controllers and tools about elections. */
public final class FailoverFeature {
    private final FeatureHost host;
    private final Optional<Election> election;

    public FailoverFeature(FeatureHost host, Optional<Election> election) {
        this.election = election;
        this.host = host;
        host.serve(
                GET_BROKER_EPOCH_CACHE,
                this::epochs,
                Permission.cluster(GET).orServer(),
                REPLICATION,
                ANY_ROLE);
        host.serve(NOTIFY_BROKER_ROLE_CHANGED, this::notice, Permission.SERVER, IO, ANY_ROLE);
    }

    /** Which master has written which part of the log. Source: wire spec, requests-ha-controller, section 4. */
    private void epochs(RemotingCommand request, Reply reply) {
        if (election.isEmpty()) {
            reply.fail(
                    ResponseCode.SYSTEM_ERROR,
                    "this broker has no epochs: its configuration names the master, see"
                            + " enableControllerMode");
            return;
        }
        var body = election.get().epochs().describe(host.identity(), host.store().offsets().max());
        reply.succeed(CommandHeader.EMPTY, body.toJson());
    }

    /** Only the answer to a heartbeat counts: a notice may be old, and from anybody. */
    private void notice(RemotingCommand request, Reply reply) {
        election.ifPresent(it -> it.onNotice().run());
        reply.succeed();
    }
}
