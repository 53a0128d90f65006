package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.inspect.GroupInspection;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Members share out queues by their client ids, so two with one id take the same queues. */
final class DuplicateClientIds implements Check {
    /** A connection that missed a heartbeat may be what a reconnected client has left behind. */
    private static final long MAX_SILENT_MILLIS = Duration.ofSeconds(40).toMillis();

    @Override
    public void run(GroupFacts group, Findings findings) {
        if (group.isBroadcasting()) {
            return;
        }
        Set<String> reported = new HashSet<>();
        for (BrokerView broker : group.brokers()) {
            broker.members().neededFor(Kind.DUPLICATE_CLIENT_ID, findings);
            addressesById(broker)
                    .forEach(
                            (clientId, addresses) -> {
                                if (addresses.size() > 1 && reported.add(clientId)) {
                                    findings.add(
                                            Finding.of(
                                                            Kind.DUPLICATE_CLIENT_ID,
                                                            Severity.CRITICAL,
                                                            group.about())
                                                    .text("clientId", clientId)
                                                    .names("addresses", addresses)
                                                    .command(
                                                            "consumerConnection",
                                                            "-g",
                                                            group.name()));
                                }
                            });
        }
    }

    private static Map<String, SortedSet<String>> addressesById(BrokerView broker) {
        Set<String> silent =
                broker.inspection().answer().stream()
                        .flatMap(it -> it.members().stream())
                        .filter(it -> it.silentMillis() > MAX_SILENT_MILLIS)
                        .map(GroupInspection.Member::address)
                        .collect(Collectors.toSet());
        Map<String, SortedSet<String>> addresses = new TreeMap<>();
        broker.connected().stream()
                .flatMap(it -> it.connectionSet().stream())
                .filter(it -> !silent.contains(it.clientAddr()))
                .forEach(
                        it ->
                                addresses
                                        .computeIfAbsent(it.clientId(), id -> new TreeSet<>())
                                        .add(it.clientAddr()));
        return addresses;
    }
}
