package io.apogeemq.remoting.server;

import io.apogeemq.common.access.Action;
import io.apogeemq.remoting.access.Guard;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.access.RequestSignature;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.Forwarded;

/**
 * What every server tells about its access control: GET_ACCESS_STATE (30120) and WHO_AM_I (30121).
 *
 * <p>Threads: {@link #whoAmI} on io; {@link #state} may read the files of a certificate.
 */
public final class AccessRequests {
    public static final Permission STATE = Permission.cluster(Action.GET);
    public static final Permission WHO_AM_I =
            Permission.ANYBODY.except("if signed", AccessRequests::claims, Permission.ANY_USER);

    private final Guard guard;
    private final String bindAddress;

    public AccessRequests(Guard guard, String bindAddress) {
        this.guard = guard;
        this.bindAddress = bindAddress;
    }

    private static boolean claims(RemotingCommand request) {
        return request.fields().has(RequestSignature.ACCESS_KEY)
                || request.fields().has(Forwarded.ADDRESS);
    }

    /** Handles GET_ACCESS_STATE. */
    public void state(RemotingCommand request, Reply reply) {
        reply.succeedWith(guard.state(bindAddress));
    }

    /** Handles GET_TOLERATED_CLIENTS. */
    public void tolerated(RemotingCommand request, Reply reply) {
        reply.succeedWith(guard.tolerated());
    }

    /** Handles WHO_AM_I. */
    public void whoAmI(RemotingCommand request, Reply reply) {
        var peer = reply.connection().remoteAddress().getAddress();
        reply.succeedWith(guard.identity(reply.rights(), peer));
    }
}
