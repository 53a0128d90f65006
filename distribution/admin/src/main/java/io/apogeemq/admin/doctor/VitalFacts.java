package io.apogeemq.admin.doctor;

import io.apogeemq.admin.finding.About;
import io.apogeemq.admin.finding.Asked;
import io.apogeemq.remoting.protocol.inspect.Vitals;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * How the servers say that they and the gateways fare. Immutable.
 *
 * @param reports of all servers, brokers first
 */
record VitalFacts(Map<About, Asked<Vitals.Report>> reports) {

    /** Of the servers that have answered, and of the gateways that run. */
    Map<About, Vitals> ofServers() {
        Map<About, Vitals> all = new LinkedHashMap<>();
        reports.forEach((about, asked) -> asked.answer().ifPresent(it -> all.put(about, it.own())));
        gateways().stream()
                .filter(Vitals.Gateway::isRunning)
                .forEach(it -> all.putIfAbsent(About.server(it.address()), it.vitals()));
        return all;
    }

    /** The same with only the first server of each process. */
    Map<About, Vitals> ofProcesses() {
        Set<String> seen = new HashSet<>();
        Map<About, Vitals> all = ofServers();
        all.values().removeIf(it -> !seen.add(it.process()));
        return all;
    }

    /** The latest word of each gateway to any broker, the newest first. */
    List<Vitals.Gateway> gateways() {
        Map<String, Vitals.Gateway> latest = new LinkedHashMap<>();
        reports.values().stream()
                .flatMap(it -> it.answer().stream())
                .flatMap(it -> it.gateways().stream())
                .sorted(Comparator.comparingLong(Vitals.Gateway::silentMillis))
                .forEach(it -> latest.putIfAbsent(it.vitals().process(), it));
        return List.copyOf(latest.values());
    }

    /** A server is not asked again after a timeout, so this last answer has that of any request. */
    List<About> timedOut() {
        return reports.keySet().stream().filter(it -> reports.get(it).hasTimedOut()).toList();
    }

    /** Empty for RocketMQ's servers, and for ours of earlier releases. */
    Optional<Vitals> of(About server) {
        return reports.get(server).answer().map(Vitals.Report::own);
    }
}
