package io.apogeemq.e2e.failover;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** A whole company on three nodes. The tests share one {@link Company}, which takes minutes to build. */
@Nightly
@Timeout(value = 40, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CompanyIT {
    private static final int TEAMS = Integer.getInteger("company.teams", 1000);
    private static final Duration USE = Duration.ofMinutes(Long.getLong("company.minutes", 10));
    private static final List<String> OPEN_PAGES = List.of("/overview", "/groups", "/topics");

    private final Path folder = Install.folderFor(CompanyIT.class);
    private Company company;

    @BeforeAll
    static void requireTools() {
        Programs.require("curl", "curl");
    }

    @AfterAll
    void close() throws IOException {
        if (company != null) {
            company.close();
        }
    }

    @Test
    @Order(1)
    @EnabledIfSystemProperty(named = "nodes.benchmark", matches = "true")
    void printsTheCostsOfTwoSizes() throws IOException {
        Map<String, Double> small;
        try (var tenth = new Company(folder.resolve("tenth"), new CompanySize(TEAMS / 10))) {
            small = CompanyCosts.of(tenth);
        }
        company = new Company(folder.resolve("whole"), new CompanySize(TEAMS));
        Map<String, Double> large = CompanyCosts.of(company);

        System.out.printf("| | %d teams | %d teams | factor |%n", TEAMS / 10, TEAMS);
        large.forEach(
                (name, it) ->
                        System.out.printf(
                                Locale.ROOT,
                                "| %s | %.2f | %.2f | %.1f |%n",
                                name,
                                small.get(name),
                                it,
                                it / small.get(name)));
        company.assertHasItsBacklogAndTimers();
    }

    @Test
    @Order(2)
    void toolsCauseNoElectionAndRestartsLoseNothing() throws IOException {
        if (company == null) {
            company = new Company(folder.resolve("whole"), new CompanySize(TEAMS));
            company.startNodes();
            List.of("users", "topics", "groups").forEach(company::declare);
            List.of("topics", "groups").forEach(company::fill);
            company.startCrowd();
            company.startApachesClient();
        }
        company.crowdReport();
        long terms = company.terms();
        step("tools", this::useWithAnOpenConsole);
        assertEquals(terms, company.terms(), "terms of masters");
        assertEquals(List.of(), company.nodes.logLines("sick nodes lead only"));

        for (String node : company.nodes.names()) {
            company.nodes.mqadmin("checkNodes --wait 240 --stop " + node);
            step("stop-" + node, () -> company.nodes.stop(node));
            step("return-" + node, () -> bringBack(node));
        }
        company.traffic.finish(group -> true);
        System.out.println("Longest collection in ms: " + company.longestCollectionMillis());
        company.assertHasItsBacklogAndTimers();
    }

    /** Has a company of its own, without the crowd, since it ends the nodes. */
    @Test
    @Order(0)
    @EnabledIfSystemProperty(named = "nodes.benchmark", matches = "true")
    void printsTheCostsOfBusyTopics() throws IOException {
        var size = new CompanySize(TEAMS);
        try (var busy = new Company(folder.resolve("busy"), size)) {
            busy.startNodes();

            RushCosts.print(busy, size.topics());
        }
    }

    private void step(String name, Runnable action) {
        company.traffic.step(name);
        action.run();
        System.out.println("The crowd at " + name + ": " + company.crowdReport());
    }

    /** Returns when all clients have moved back to the node. */
    private void bringBack(String node) {
        company.nodes.bringBack(node);
        company.traffic.playFor(Application.DEFAULT_INTERVAL);
    }

    private void useWithAnOpenConsole() {
        ScheduledExecutorService watchers = Executors.newScheduledThreadPool(2);
        try {
            List<Future<?>> watching =
                    List.of(
                            watchers.scheduleWithFixedDelay(
                                    () -> OPEN_PAGES.forEach(company::console),
                                    0,
                                    3,
                                    TimeUnit.SECONDS),
                            watchers.scheduleWithFixedDelay(
                                    company::scrape, 0, 15, TimeUnit.SECONDS));
            long end = System.nanoTime() + USE.toNanos();
            for (int round = 0; System.nanoTime() - end < 0; round++) {
                for (String command : Company.commands("round" + round)) {
                    if (System.nanoTime() - end < 0) {
                        company.run(command);
                    }
                }
            }
            // Only a failure ends one.
            watching.stream()
                    .filter(Future::isDone)
                    .forEach(it -> assertDoesNotThrow(() -> it.get()));
        } finally {
            watchers.shutdown();
        }
    }
}
