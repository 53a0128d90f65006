package io.apogeemq.broker.salvage;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.remoting.access.Permission.SUPER_USER;
import static io.apogeemq.remoting.code.RequestCode.APPEND_SALVAGED;
import static io.apogeemq.remoting.code.RequestCode.END_SALVAGE;
import static io.apogeemq.remoting.code.RequestCode.LIST_SALVAGE;
import static io.apogeemq.remoting.code.RequestCode.READ_SALVAGE;
import static io.apogeemq.remoting.code.RequestCode.SCAN_MESSAGE_KEYS;
import static io.apogeemq.remoting.code.RequestCode.TRUNCATE_SALVAGED;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.replication.FollowerFeature;
import io.apogeemq.broker.site.Site;
import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import java.io.IOException;

/** Serves {@code mqadmin salvage}. Its requests read and write all topics, so they are for super users. */
public final class SalvageFeature {
    private interface DiskWork {
        void process(RemotingCommand request, Reply reply) throws IOException;
    }

    public SalvageFeature(Core core, Site site, FollowerFeature follower, Confirmations changes) {
        FeatureHost host = core.host();
        var member = new LostParts(host, site, follower.follower());
        var master = new SalvagedCopies(core, changes);
        host.serve(LIST_SALVAGE, onDisk(member::list), SUPER_USER.reading(), ADMIN, ANY_ROLE);
        host.serve(READ_SALVAGE, onDisk(member::read), SUPER_USER.reading(), ADMIN, ANY_ROLE);
        host.serve(SCAN_MESSAGE_KEYS, onDisk(master::scan), SUPER_USER.reading(), ADMIN, MASTER);
        host.serve(APPEND_SALVAGED, onDisk(master::append), SUPER_USER, ADMIN, MASTER);
        host.serve(TRUNCATE_SALVAGED, member::truncate, SUPER_USER, ADMIN, ANY_ROLE);
        host.serve(END_SALVAGE, onDisk(member::end), SUPER_USER, ADMIN, ANY_ROLE);
    }

    private static RequestProcessor onDisk(DiskWork work) {
        return (request, reply) -> {
            try {
                work.process(request, reply);
            } catch (IOException e) {
                reply.fail(ResponseCode.SYSTEM_ERROR, "the store fails, check the disk: " + e);
            }
        };
    }
}
