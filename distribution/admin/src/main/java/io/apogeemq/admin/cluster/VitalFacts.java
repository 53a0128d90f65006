package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.Inspections;
import io.apogeemq.remoting.client.HostAndPort;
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
public record VitalFacts(Map<About, Asked<Vitals.Report>> reports) {

    static VitalFacts ask(List<AccessFacts> servers, Inspections inspections, Fanout fanout) {
        var answers =
                fanout.each(
                                servers,
                                it ->
                                        it.state()
                                                .thenIfAnswered(
                                                        () ->
                                                                inspections.vitals(
                                                                        it.about().address())))
                        .iterator();
        Map<About, Asked<Vitals.Report>> reports = new LinkedHashMap<>();
        servers.forEach(it -> reports.put(it.about(), answers.next()));
        return new VitalFacts(reports);
    }

    /** Of the servers that have answered, and of the gateways that run. */
    public Map<About, Vitals> ofServers() {
        Map<About, Vitals> all = new LinkedHashMap<>();
        reports.forEach((about, asked) -> asked.answer().ifPresent(it -> all.put(about, it.own())));
        gateways().stream()
                .filter(Vitals.Gateway::isRunning)
                .forEach(it -> all.putIfAbsent(About.server(it.address()), it.vitals()));
        return all;
    }

    /** The same with only the first server of each process. */
    public Map<About, Vitals> ofProcesses() {
        Set<String> seen = new HashSet<>();
        Map<About, Vitals> all = ofServers();
        all.values().removeIf(it -> !seen.add(it.process()));
        return all;
    }

    /** For what concerns a whole process: its one broker or server, or else its host. */
    public About processOf(Vitals vitals) {
        List<About> servers = serversOf(vitals);
        return servers.stream().filter(it -> !it.brokerName().isEmpty()).count() > 1
                ? About.server(HostAndPort.hostOf(servers.get(0).address()))
                : servers.get(0);
    }

    /** The server of a process that listens on this port, or else the process. */
    public About serverAt(Vitals vitals, int port) {
        return serversOf(vitals).stream()
                .filter(it -> it.address().endsWith(":" + port))
                .findFirst()
                .orElseGet(() -> processOf(vitals));
    }

    /** All servers of a process list the tasks that they share. */
    public About ownerOfTask(About server, Vitals vitals, String task) {
        boolean isShared =
                ofServers().values().stream()
                        .filter(it -> it.process().equals(vitals.process()))
                        .allMatch(it -> it.failingTasks().containsKey(task));
        return isShared ? processOf(vitals) : server;
    }

    private List<About> serversOf(Vitals vitals) {
        return ofServers().entrySet().stream()
                .filter(it -> it.getValue().process().equals(vitals.process()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The latest word of each gateway to any broker, the newest first. */
    public List<Vitals.Gateway> gateways() {
        Map<String, Vitals.Gateway> latest = new LinkedHashMap<>();
        reports.values().stream()
                .flatMap(it -> it.answer().stream())
                .flatMap(it -> it.gateways().stream())
                .sorted(Comparator.comparingLong(Vitals.Gateway::silentMillis))
                .forEach(it -> latest.putIfAbsent(it.vitals().process(), it));
        return List.copyOf(latest.values());
    }

    /** A server is not asked again after a timeout, so this last answer has that of any request. */
    public List<About> timedOut() {
        return reports.keySet().stream().filter(it -> reports.get(it).hasTimedOut()).toList();
    }

    /** Empty for RocketMQ's servers. */
    public Optional<Vitals> of(About server) {
        return reports.get(server).answer().map(Vitals.Report::own);
    }
}
