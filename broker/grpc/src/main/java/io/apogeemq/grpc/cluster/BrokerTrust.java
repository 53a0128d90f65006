package io.apogeemq.grpc.cluster;

import apache.rocketmq.v2.Code;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.grpc.status.Statuses;
import io.apogeemq.remoting.access.ClientAddresses;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.guard.AccessMode;
import io.apogeemq.remoting.protocol.guard.AccessState;
import io.apogeemq.remoting.protocol.guard.Identity;
import io.apogeemq.remoting.transport.RemotingException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Decides whether a broker gets the requests of clients, and whether the gateway signs them. The gateway
 * checks no client itself, so it must know that the broker does.
 *
 * <pre>
 * broker                           without a demand   with one
 * ours, checks what is demanded    signed             signed
 * ours, checks less                signed             refused
 * Apache's                         not signed         refused
 * </pre>
 *
 * Apache's broker does not know that a request is forwarded, and would give the client the rights of the
 * gateway's signature.
 *
 * @param credentials of the gateway, for which our brokers believe what it says about a client
 * @param home the address of the broker in this process, which is not asked
 * @param stranger a client outside the gateway's {@link ClientAddresses}, whom only a broker with access control gets
 */
public record BrokerTrust(
        Credentials credentials,
        Demand demand,
        Optional<String> home,
        Optional<IpAddress> stranger) {
    /** What the operator of a gateway expects to be checked. */
    public enum Demand {
        NOTHING,
        AUTHENTICATION,
        AUTHORIZATION
    }

    /** The same for the connections of such a client. */
    public BrokerTrust forStranger(IpAddress client) {
        return new BrokerTrust(credentials, demand, home, Optional.of(client));
    }

    /** Whether each new connection to this address begins with {@link #ask}. */
    boolean asks(String address) {
        return (demand != Demand.NOTHING
                        || !credentials.equals(Credentials.NONE)
                        || stranger.isPresent())
                && !address.equals(home.orElse(""));
    }

    /** The credentials for this broker. Fails with a {@link Refusal} or a {@link RemotingException}. */
    CompletableFuture<Credentials> ask(Caller unsigned, String address, Duration timeout) {
        // Only the first of these needs a right, and a thread that may be busy.
        boolean asksForRules = demand == Demand.AUTHORIZATION;
        int code = asksForRules ? RequestCode.GET_ACCESS_STATE : RequestCode.WHO_AM_I;
        return (asksForRules ? unsigned.signingWith(credentials) : unsigned)
                .call(address, RemotingCommand.request(code), timeout)
                .thenApply(
                        answer -> {
                            try {
                                return decide(address, answer);
                            } finally {
                                answer.release();
                            }
                        });
    }

    private Credentials decide(String address, RemotingCommand answer) {
        if (ClientAddresses.isRefusal(answer.remark())) { // the gateway's own address
            throw Statuses.refusal(answer);
        }
        if (Statuses.isFromAccessControl(answer)) {
            throw new Refusal(
                    Code.UNAUTHORIZED,
                    "the gateway is not known as a server; give it the brokers' innerClientAuthenticationCredentials");
        }
        boolean isOurs =
                switch (answer.code()) {
                    case ResponseCode.SUCCESS -> true;
                    case ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                            ResponseCode.NO_PERMISSION,
                            ResponseCode.SYSTEM_ERROR ->
                            false;
                    default ->
                            throw new RemotingException.ConnectFailed(
                                    address, new IOException(answer.remark()));
                };
        if (demand != Demand.NOTHING && !(isOurs && isMet(answer.bodyBytes()))) {
            throw new Refusal(
                    Code.FORBIDDEN,
                    "the gateway demands access control, but a broker does not enforce it: run ApogeeMQ on all brokers, with "
                            + (demand == Demand.AUTHORIZATION
                                    ? "authorizationEnabled"
                                    : "authenticationEnabled")
                            + "=true and without accessLogOnly");
        }
        if (demand == Demand.NOTHING
                && stranger.isPresent()
                && !(isOurs
                        && WireJson.read(answer.bodyBytes(), Identity.class).mode()
                                != AccessMode.OFF)) {
            throw new Refusal(
                    Code.FORBIDDEN,
                    Reason.NOT_AUTHORIZED.text()
                            + ClientAddresses.refusal(stranger.get(), "the gRPC gateway"));
        }
        return isOurs ? credentials : Credentials.NONE;
    }

    private boolean isMet(byte[] answer) {
        if (demand == Demand.AUTHENTICATION) {
            return WireJson.read(answer, Identity.class).mode() == AccessMode.ENFORCING;
        }
        AccessState state = WireJson.read(answer, AccessState.class);
        return state.mode() == AccessMode.ENFORCING && state.authorizes();
    }
}
