package io.apogeemq.admin.cli;

import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.remoting.client.HostAndPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A shell whose {@code APOGEE_CONTEXT} and {@code NAMESRV_ADDR} name different clusters. The context
 * wins, but its user may have forgotten it.
 *
 * <p>Threads: immutable.
 *
 * @param ignored the value of {@code NAMESRV_ADDR}
 */
public record ClusterConflict(Context context, String ignored) {
    /** Empty if an option decides, or both share a NameServer. Asks DNS only if no address is spelt alike. */
    public static Optional<ClusterConflict> find(Arguments typed, Map<String, String> environment) {
        String other = environment.getOrDefault(Destination.NAME_SERVERS, "").strip();
        if (other.isEmpty() || typed.has(Context.OPTION) || typed.has("namesrvAddr")) {
            return Optional.empty();
        }
        return Context.find(Optional.empty(), environment)
                .filter(it -> areDisjoint(addresses(it.nameServers()), addresses(other)))
                .map(it -> new ClusterConflict(it, other));
    }

    public String warning() {
        return "using %s of APOGEE_CONTEXT '%s', and not NAMESRV_ADDR=%s; unset one of them"
                .formatted(context.nameServers(), context.name(), ignored);
    }

    UsageProblem refusal() {
        return new UsageProblem(
                ("nothing was done, because this command can delete or skip data, and the shell names two clusters:"
                                + " APOGEE_CONTEXT '%s' has %s, but NAMESRV_ADDR is %s;"
                                + " choose with --context or -n, or unset one of them")
                        .formatted(context.name(), context.nameServers(), ignored));
    }

    private static boolean areDisjoint(List<HostAndPort> some, List<HostAndPort> others) {
        return Collections.disjoint(some, others)
                && Collections.disjoint(
                        some.stream().flatMap(ClusterConflict::resolved).toList(),
                        others.stream().flatMap(ClusterConflict::resolved).toList());
    }

    /** Apache's client for Go needs "http://" before a host name. */
    private static List<HostAndPort> addresses(String list) {
        return Stream.of(list.toLowerCase(Locale.ROOT).replace("http://", "").split("[;,\\s]+"))
                .filter(HostAndPort::isValid)
                .map(HostAndPort::parse)
                .toList();
    }

    /** A shared name leads to several nodes. */
    private static Stream<InetSocketAddress> resolved(HostAndPort address) {
        try {
            return Stream.of(InetAddress.getAllByName(address.host()))
                    .map(it -> new InetSocketAddress(it, address.port()));
        } catch (UnknownHostException e) {
            return Stream.empty();
        }
    }
}
