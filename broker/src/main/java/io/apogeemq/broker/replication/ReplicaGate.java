package io.apogeemq.broker.replication;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.access.Guard;
import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.remoting.machine.Link;
import io.apogeemq.remoting.protocol.inspect.Refused;
import io.apogeemq.remoting.vitals.RefusalCounts;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Decides who gets the log on the replication port: a replica with a valid {@link TicketProof}, or
 * one that the guard admits by its address.
 *
 * <p>Threads: safe for any thread.
 */
final class ReplicaGate {
    private final Guard guard;
    private final RefusalCounts refusals;
    private final List<String> secrets;

    ReplicaGate(Guard guard, RefusalCounts refusals) {
        this.refusals = refusals;
        this.guard = guard;
        this.secrets =
                Stream.concat(
                                guard.config().innerCredentials().stream(),
                                guard.config().secondInnerCredentials().stream())
                        .map(Credentials::secretKey)
                        .toList();
    }

    /**
     * Returns whether the replica may stay: an address loses its right when log-only mode ends, or
     * when it is taken out of the access list.
     *
     * @throws IOException if neither the proof nor the address is good
     */
    BooleanSupplier admit(Link link, long ticket, byte[] proof) throws IOException {
        return TicketProof.isValid(proof, ticket, secrets)
                ? () -> true
                : admitByAddress(link, "its innerClientAuthenticationCredentials are not ours");
    }

    /** For RocketMQ's slaves and brokers without credentials. */
    BooleanSupplier admit(Link link) throws IOException {
        return admitByAddress(link, "it proves no secret");
    }

    private BooleanSupplier admitByAddress(Link link, String why) throws IOException {
        InetAddress address = addressOf(link);
        if (!guard.admitsServer(address, "the log, on the replication port")) {
            String list = guard.config().isEnabled() ? "trustedServerAddresses" : "adminAddresses";
            String problem = why + ", and its address is not among " + list;
            refusals.count(
                    Refused.Subject.of(Refused.Stake.PROGRESS, "REPLICATION", "NO_PERMISSION"),
                    address.getHostAddress(),
                    problem);
            throw new IOException(problem);
        }
        return () -> guard.stillAdmitsServer(address);
    }

    private static InetAddress addressOf(Link link) throws IOException {
        String host = HostAndPort.hostOf(link.peer());
        InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
        if (address == null) {
            throw new IOException("'" + host + "' is no IP address");
        }
        return address;
    }
}
