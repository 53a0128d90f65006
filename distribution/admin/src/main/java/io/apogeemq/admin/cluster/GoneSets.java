package io.apogeemq.admin.cluster;

import io.apogeemq.remoting.protocol.inspect.GoneBrokers;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The replica sets that have left the routes, and so are missing from sums, as far as the NameServers tell.
 * Asking them needs no right on a broker. Immutable.
 *
 * @param answers one of each NameServer
 */
public record GoneSets(List<Asked<GoneBrokers>> answers) {

    /** Once for each NameServer that has lost a set, even if another lists it. */
    public Stream<GoneBrokers.Name> names() {
        return Asked.answers(answers).flatMap(it -> it.names().stream());
    }

    /** The names that an operator has given up. */
    public Set<String> retired() {
        return Asked.answers(answers)
                .flatMap(it -> it.retired().stream())
                .collect(Collectors.toUnmodifiableSet());
    }
}
