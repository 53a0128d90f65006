package io.apogeemq.compare;

import io.apogeemq.compare.catchup.CatchUp;
import io.apogeemq.compare.servers.Build;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import org.apache.commons.cli.ParseException;

/** The program behind {@code distribution/bench/bin/compare}. It ends with 1 if a result is invalid. */
public final class CompareMain {
    private static final String REPORT = "report.json";

    private CompareMain() {}

    public static void main(String[] args) throws IOException {
        Locale.setDefault(Locale.ROOT);
        Build build =
                new Build(
                        Path.of(System.getProperty("compare.checkout")),
                        Path.of(System.getProperty("compare.distribution")).toAbsolutePath());
        try {
            System.exit(run(Settings.parse(build, args)) ? 0 : 1);
        } catch (ParseException e) {
            System.err.println("compare: " + e.getMessage() + "; see --help");
            System.exit(2);
        }
    }

    private static boolean run(Settings settings) throws IOException {
        if (settings.scenarios().isEmpty() && settings.catchUps().isEmpty()) {
            System.out.print(Settings.usage());
        }
        boolean areValid = true;
        for (Scenario scenario : settings.scenarios()) {
            areValid &= run(scenario, settings);
            drawChart(settings.results());
        }
        for (String name : settings.catchUps()) {
            areValid &= new CatchUp(name, settings).run();
        }
        return areValid;
    }

    private static boolean run(Scenario scenario, Settings settings) throws IOException {
        List<Path> folders = new ArrayList<>();
        if (settings.rival().isPresent()) {
            String suffix = settings.isAgainstItself() ? ".self" : ".other";
            folders.add(settings.results().resolve(scenario.name() + suffix));
        }
        if (settings.hasUsualRival()) {
            folders.add(settings.results().resolve(scenario.name()));
            scenario.kafka()
                    .ifPresent(
                            any ->
                                    folders.add(
                                            settings.results()
                                                    .resolve(scenario.name() + ".kafka")));
        }
        if (settings.hasFloor() && scenario.floor().isPresent()) {
            folders.add(settings.results().resolve(scenario.name() + ".floor"));
        }
        for (Path each : folders) {
            Files.deleteIfExists(Files.createDirectories(each).resolve(REPORT));
        }
        Path folder = folders.get(0);
        try {
            List<Report> reports = new Comparison(scenario, settings, folder).run();
            for (int i = 0; i < reports.size(); i++) {
                System.out.println(reports.get(i).markdown());
                reports.get(i).write(folders.get(i).resolve(REPORT));
            }
            return reports.stream().allMatch(report -> report.result().faults().isEmpty());
        } catch (Exception e) {
            System.err.println(
                    "compare: " + scenario.name() + " has no result. Its logs are in " + folder);
            e.printStackTrace();
            return false;
        }
    }

    /** Includes the results of earlier runs in that folder. */
    private static void drawChart(Path results) throws IOException {
        List<Report> reports = new ArrayList<>();
        for (Scenario scenario : Scenarios.all(OptionalInt.empty())) {
            Path file = results.resolve(scenario.name()).resolve(REPORT);
            if (Files.exists(file)) {
                reports.add(Report.read(file));
            }
        }
        Files.writeString(results.resolve("chart.svg"), Chart.draw(reports));
    }
}
