package io.apogeemq.e2e.failover;

import io.apogeemq.common.concurrent.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Builds a {@link Company}, and measures what its nodes spend together. Each figure includes what they do anyway. */
final class CompanyCosts {
    private static final Duration REST = Duration.ofMinutes(1);

    private final Company company;
    private final Map<String, Double> figures = new LinkedHashMap<>();

    private CompanyCosts(Company company) {
        this.company = company;
    }

    /** The figures by name. */
    static Map<String, Double> of(Company company) throws IOException {
        company.startNodes();
        var costs = new CompanyCosts(company);
        costs.build();
        costs.rest("at rest");
        company.startApachesClient();
        costs.rest("with Apache's client");
        costs.tool("first status", () -> company.run("status"));
        Company.commands("measured")
                .forEach(it -> costs.tool(it.split(" ", 2)[0], () -> company.run(it)));
        costs.tool("first scrape", company::scrape);
        costs.tool("scrape", company::scrape);
        costs.tool("console", () -> company.console("/overview"));
        return costs.figures;
    }

    private void build() {
        noteHeap("empty");
        // These come first, since the flush of the filled queues goes on into the next step.
        for (String part : List.of("users", "topics", "groups")) {
            tool("creating " + part, () -> company.declare(part));
            noteHeap("with " + part);
        }
        for (String part : List.of("topics", "groups")) {
            double seconds = measure("filling " + part, () -> company.fill(part)).cpuSeconds();
            figures.merge("filling, CPU s", seconds, Double::sum);
            noteHeap("with filled " + part);
        }
        company.startCrowd();
        noteHeap("with clients");
    }

    private void rest(String name) {
        company.crowdReport();
        NodeMeter.Cost cost =
                measure(name, () -> Clock.SYSTEM.awaitEnd(new CompletableFuture<>(), REST));
        System.out.println("The crowd " + name + ": " + company.crowdReport());
        figures.put(name + ", cores", cost.cpuSeconds() / cost.seconds());
        figures.put(name + ", MiB written a second", cost.writtenMib() / cost.seconds());
        figures.put(
                name + ", resident MiB of a node",
                NodeMeter.sum(company.pids(), "status", "RssAnon")
                        / 1024.0
                        / company.pids().size());
    }

    private void tool(String name, Runnable action) {
        NodeMeter.Cost cost = measure(name, action);
        figures.put(name + ", s", cost.seconds());
        figures.put(name + ", CPU s", cost.cpuSeconds());
        figures.put(name + ", CPU s of admin threads", cost.adminSeconds());
    }

    private void noteHeap(String stage) {
        figures.put(stage + ", MiB of live heap on a node", company.liveHeapMib());
    }

    private NodeMeter.Cost measure(String name, Runnable action) {
        try (var meter = new NodeMeter(company.pids())) {
            action.run();
            NodeMeter.Cost cost = meter.cost();
            System.out.printf("%tT %s: %s%n", System.currentTimeMillis(), name, cost);
            return cost;
        }
    }
}
