package io.apogeemq.compare;

import io.apogeemq.compare.Scenario.Entrant;
import io.apogeemq.compare.Scenario.Ready;
import io.apogeemq.compare.method.Linux;
import io.apogeemq.compare.method.Method;
import io.apogeemq.compare.method.Pace;
import io.apogeemq.compare.method.Result;
import io.apogeemq.compare.servers.Site;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Runs one scenario from the start of its servers to their end. */
record Comparison(Scenario scenario, Settings settings, Path folder) {
    Report run() throws Exception {
        long startNanos = System.nanoTime();
        Consumer<String> progress =
                line ->
                        System.err.printf(
                                "%4.0f s  %s%n", (System.nanoTime() - startNanos) / 1e9, line);
        Method method =
                new Method(settings.rounds(), settings.warmUpRounds(), new Linux(), progress);
        try (Site ourSite = new Site(settings.ours(), 0, settings.data(), folder.resolve("ours"));
                Site rivalSite =
                        new Site(
                                settings.rival().orElse(settings.ours()),
                                1,
                                settings.data(),
                                folder.resolve("rival"))) {
            progress.accept("starting " + scenario.name());
            // Ours first: Apache's idle servers would leave our compilers little of a small
            // machine.
            Ready ours = scenario.ours().enter(ourSite, settings.round());
            method.warmUp("our side", ours.side());
            Entrant rivalEntrant =
                    settings.rival().isPresent() ? scenario.ours() : scenario.rival();
            Ready rival = rivalEntrant.enter(rivalSite, settings.round());
            method.warmUp("the rival", rival.side());

            Result result = method.compare(ours.side(), rival.side());
            ourSite.requireAlive();
            rivalSite.requireAlive();
            for (Ready side : List.of(ours, rival)) {
                if (!side.isWhole().call()) {
                    result =
                            result.withFault(
                                    "a replica is out of sync, or a lead has moved, in "
                                            + side.description());
                }
            }
            if (settings.isAgainstItself() && !result.isTie()) {
                result =
                        result.withFault(
                                "equal sides did not tie; use more rounds or a quieter machine");
            }
            if (settings.profiles()) {
                profile(ourSite, ours);
            }
            return new Report(
                    scenario.name(),
                    scenario.description(),
                    ours.description(),
                    rival.description(),
                    conditions(),
                    result);
        }
    }

    /** Records further rounds, so that the recorder's cost is in no figure. */
    private void profile(Site site, Ready ours) throws Exception {
        for (long pid : ours.pids()) {
            jcmd(site, pid, "JFR.start name=compare settings=profile");
        }
        for (int round = 0; round < settings.rounds(); round++) {
            ours.side().round(Pace.REGULAR);
        }
        for (long pid : ours.pids()) {
            Path file = folder.resolve("server" + ours.pids().indexOf(pid) + ".jfr");
            jcmd(site, pid, "JFR.stop name=compare filename=\"" + file + "\"");
        }
    }

    private static void jcmd(Site site, long pid, String command) throws Exception {
        site.run("jcmd", List.of(Site.jdkTool("jcmd"), Long.toString(pid), command));
    }

    private String conditions() {
        return "%d rounds of %d s for each side, on %d cores with Java %s"
                .formatted(
                        settings.rounds(),
                        settings.round().toSeconds(),
                        Runtime.getRuntime().availableProcessors(),
                        System.getProperty("java.version"));
    }
}
