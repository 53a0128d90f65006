package io.apogeemq.remoting.access;

import io.apogeemq.common.access.AccessRules;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.guard.AccessMode;
import io.apogeemq.remoting.protocol.guard.AccessState;
import io.apogeemq.remoting.protocol.guard.Identity;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.tls.TlsMode;
import io.apogeemq.remoting.tls.TlsServer;
import java.time.Instant;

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
        AccessConfig config = guard.config();
        answer(
                reply,
                new AccessState(
                        mode(),
                        config.authorizes(),
                        bindAddress,
                        config.adminAddresses().patterns(),
                        config.trustedServerAddresses().patterns(),
                        guard.rules().whiteAddresses().patterns(),
                        config.innerCredentials().isPresent(),
                        config.audits(),
                        guard.rulesProblem(),
                        guard.refusals(),
                        guard.tls().filter(tls -> tls.mode() == TlsMode.ENFORCING).isPresent(),
                        guard.tls()
                                .flatMap(TlsServer::certificateExpiry)
                                .map(Instant::toEpochMilli)
                                .orElse(0L),
                        config.summary(guard.isLogOnly())));
    }

    /** Handles WHO_AM_I. */
    public void whoAmI(RemotingCommand request, Reply reply) {
        AccessRules rules = guard.rules();
        Sender sender = reply.rights().sender();
        boolean isVerified = sender.secret() != null;
        boolean isSuper =
                sender.proof() == Sender.Proof.SERVER
                        || rules.user(sender.name()).filter(user -> user.isSuper()).isPresent();
        IpAddress peer = IpAddress.of(reply.connection().remoteAddress().getAddress());
        answer(
                reply,
                new Identity(
                        mode(),
                        isVerified ? sender.name() : "",
                        isVerified && isSuper,
                        guard.config().isEnabled() && rules.whiteAddresses().contains(peer)));
    }

    private AccessMode mode() {
        if (!guard.config().isEnabled()) {
            return AccessMode.OFF;
        }
        return guard.isLogOnly() ? AccessMode.LOG_ONLY : AccessMode.ENFORCING;
    }

    private static void answer(Reply reply, JsonBody body) {
        reply.send(RemotingCommand.response(ResponseCode.SUCCESS, null, null, body.toJson()));
    }
}
