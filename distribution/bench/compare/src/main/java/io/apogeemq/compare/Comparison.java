package io.apogeemq.compare;

import io.apogeemq.compare.Scenario.Entrant;
import io.apogeemq.compare.Scenario.Ready;
import io.apogeemq.compare.load.LoadProcess;
import io.apogeemq.compare.method.Contender;
import io.apogeemq.compare.method.Linux;
import io.apogeemq.compare.method.Method;
import io.apogeemq.compare.method.Pace;
import io.apogeemq.compare.method.Result;
import io.apogeemq.compare.method.Side;
import io.apogeemq.compare.servers.Build;
import io.apogeemq.compare.servers.Loads;
import io.apogeemq.compare.servers.Site;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs one scenario from the start of its servers to their end. */
final class Comparison {
    private final Scenario scenario;
    private final Settings settings;
    private final Path folder;
    private final int rounds;
    private final Duration round;
    private final Loads loads;
    private int starts;

    Comparison(Scenario scenario, Settings settings, Path folder) {
        this.scenario = scenario;
        this.settings = settings;
        this.folder = folder;
        boolean isCluster = scenario.plan().isCluster();
        rounds = settings.rounds().orElse(isCluster ? Method.MIN_ROUNDS : Method.DEFAULT_ROUNDS);
        Duration usual = scenario.round().orElse(Duration.ofSeconds(isCluster ? 10 : 5));
        round = Duration.ofSeconds(settings.seconds().orElse((int) usual.toSeconds()));
        loads = new Loads(settings.ours(), settings.data(), folder);
    }

    /** Returns a report for each rival. That of another distribution of ours comes first. */
    List<Report> run() throws Exception {
        long startNanos = System.nanoTime();
        Consumer<String> progress =
                line ->
                        System.err.printf(
                                "%4.0f s  %s%n", (System.nanoTime() - startNanos) / 1e9, line);
        Method method =
                new Method(scenario.plan(), rounds, settings.warmUpRounds(), new Linux(), progress);
        Entry ours = new Entry("our side", scenario.ours(), settings.ours(), settings.profiles());
        List<Entry> rivals = new ArrayList<>();
        settings.rival()
                .ifPresent(
                        it -> rivals.add(new Entry("the other build", scenario.ours(), it, false)));
        if (settings.hasUsualRival()) {
            rivals.add(new Entry("the rival", scenario.rival(), settings.ours(), false));
            scenario.kafka()
                    .ifPresent(it -> rivals.add(new Entry("Kafka", it, settings.ours(), false)));
        }
        if (settings.hasFloor()) {
            scenario.floor()
                    .ifPresent(
                            it -> rivals.add(new Entry("the floor", it, settings.ours(), false)));
        }
        List<Result> results;
        progress.accept("scenario " + scenario.name());
        try {
            results = method.compare(ours, rivals);
        } finally {
            ours.close();
            rivals.forEach(Entry::close);
            loads.close();
        }
        List<Report> reports = new ArrayList<>();
        for (int i = 0; i < rivals.size(); i++) {
            Result result = results.get(i);
            if (i == 0 && settings.isAgainstItself() && !result.isTie()) {
                result =
                        result.withFault(
                                "equal sides did not tie; use more rounds or a quieter machine");
            }
            reports.add(
                    new Report(
                            scenario.name(),
                            scenario.description(),
                            ours.description,
                            rivals.get(i).description,
                            conditions(),
                            result));
        }
        return reports;
    }

    private String conditions() {
        return "%d rounds of %s for each side, %son %d cores with Java %s"
                .formatted(
                        rounds,
                        scenario.plan().paces().contains(Pace.COLD)
                                ? "a minute"
                                : round.toSeconds() + " s",
                        scenario.plan().isCluster() ? "each in a run of its own, " : "",
                        Runtime.getRuntime().availableProcessors(),
                        System.getProperty("java.version"));
    }

    /** Starts and ends the servers and the load of one side. */
    private final class Entry implements Contender {
        private final String name;
        private final Entrant entrant;
        private final Build build;
        private boolean wantsProfile;
        private String description = "it has not started";
        private Site site; // null while no servers run
        private Ready ready; // null while they have no load

        Entry(String name, Entrant entrant, Build build, boolean wantsProfile) {
            this.name = name;
            this.entrant = entrant;
            this.build = build;
            this.wantsProfile = wantsProfile;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public Side start() throws Exception {
            Path logs = folder.resolve(starts + "-" + name.replace(' ', '-'));
            site = new Site(build, starts++ % Site.NUMBERS, settings.data(), logs);
            ready = entrant.enter(site, loads, round);
            description = ready.description();
            return ready.side();
        }

        @Override
        public List<String> finish() throws Exception {
            site.requireAlive();
            boolean isWhole = ready.isWhole().call();
            if (wantsProfile) {
                wantsProfile = false;
                profile();
            }
            return isWhole ? List.of() : List.of("a replica is out of sync, or a lead has moved");
        }

        /** Records further rounds, so that the recorder's cost is in no figure. */
        private void profile() throws Exception {
            for (long pid : ready.pids()) {
                jcmd(pid, "JFR.start name=compare settings=profile");
            }
            for (int i = 0; i < rounds; i++) {
                ready.side().round(Pace.REGULAR);
            }
            for (long pid : ready.pids()) {
                Path file = folder.resolve("server" + ready.pids().indexOf(pid) + ".jfr");
                jcmd(pid, "JFR.stop name=compare filename=\"" + file + "\"");
            }
        }

        private void jcmd(long pid, String command) throws Exception {
            site.run("jcmd", List.of(Site.jdkTool("jcmd"), Long.toString(pid), command));
        }

        /** Apache's client ends quickly while its servers live, and the SDK waits for its long polls. */
        @Override
        public void close() {
            CompletableFuture<Void> disconnected =
                    ready != null && ready.side() instanceof LoadProcess load
                            ? CompletableFuture.runAsync(load::disconnect)
                            : CompletableFuture.completedFuture(null);
            disconnected.copy().completeOnTimeout(null, 5, TimeUnit.SECONDS).join();
            if (site != null) {
                site.close();
            }
            disconnected.join();
            site = null;
            ready = null;
        }
    }
}
