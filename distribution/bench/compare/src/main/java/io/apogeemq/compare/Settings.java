package io.apogeemq.compare;

import io.apogeemq.compare.catchup.CatchUp;
import io.apogeemq.compare.servers.Build;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.DefaultParser;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.ParseException;

/**
 * The command line.
 *
 * @param rival a distribution of ours that replaces the rival of each scenario
 * @param hasUsualRival whether the rival of each scenario takes part
 */
record Settings(
        List<Scenario> scenarios,
        List<String> catchUps,
        Build ours,
        Optional<Build> rival,
        boolean hasUsualRival,
        boolean hasFloor,
        OptionalInt rounds,
        OptionalInt seconds,
        int warmUpRounds,
        boolean profiles,
        Path data,
        Path results)
        implements CatchUp.Choices {
    private static final Options OPTIONS =
            new Options()
                    .addOption(
                            null,
                            "rival",
                            true,
                            "'self', or the folder of another distribution of ours")
                    .addOption(
                            null,
                            "rivalTopics",
                            true,
                            "an attribute of that rival's topics, such as history=off")
                    .addOption(
                            null,
                            "withUsualRival",
                            false,
                            "beside that rival, also measure the scenario's own")
                    .addOption(
                            null,
                            "withFloor",
                            false,
                            "also measure a gRPC server that does nothing but answer")
                    .addOption(
                            null,
                            "rounds",
                            true,
                            "rounds of each side; a result needs 3 (default 8; clusters 3)")
                    .addOption(null, "seconds", true, "length of a round (default 5; clusters 10)")
                    .addOption(
                            null,
                            "warmUp",
                            true,
                            "most rounds of warm-up after a start (default 40)")
                    .addOption(
                            null,
                            "rate",
                            true,
                            "messages a second, where a scenario has a fixed rate")
                    .addOption(null, "profile", false, "record our servers with Flight Recorder")
                    .addOption(null, "data", true, "folder on the disk to use (default /var/tmp)")
                    .addOption(
                            null,
                            "results",
                            true,
                            "folder for results and logs (default target/compare)")
                    .addOption("h", "help", false, "print this text");

    static Settings parse(Build ours, String... args) throws ParseException {
        CommandLine line = new DefaultParser().parse(OPTIONS, args);
        List<Scenario> known = Scenarios.all(number(line, "rate", 1));
        List<Scenario> chosen = new ArrayList<>();
        List<String> catchUps = new ArrayList<>();
        for (String name : line.hasOption("help") ? List.<String>of() : line.getArgList()) {
            if (name.equals(CatchUp.ONE_BROKER) || name.equals(CatchUp.NODES)) {
                catchUps.add(name);
                continue;
            }
            chosen.add(
                    known.stream()
                            .filter(scenario -> scenario.name().equals(name))
                            .findFirst()
                            .orElseThrow(
                                    () ->
                                            new ParseException(
                                                    "there is no scenario '" + name + "'")));
        }
        if (line.hasOption("profile") && !catchUps.isEmpty()) {
            throw new ParseException(catchUps.get(0) + " takes no --profile");
        }
        Optional<Build> rival =
                Optional.ofNullable(line.getOptionValue("rival"))
                        .map(
                                name ->
                                        name.equals("self")
                                                ? ours
                                                : new Build(
                                                        ours.checkout(),
                                                        Path.of(name).toAbsolutePath()));
        String[] attribute = line.getOptionValue("rivalTopics", "").split("=", 2);
        if (line.hasOption("rivalTopics") && (rival.isEmpty() || attribute.length < 2)) {
            throw new ParseException("--rivalTopics takes name=value, and needs --rival");
        }
        return new Settings(
                chosen,
                catchUps,
                ours,
                rival.map(
                        it ->
                                attribute.length < 2
                                        ? it
                                        : new Build(
                                                it.checkout(),
                                                it.distribution(),
                                                Map.of(attribute[0], attribute[1]))),
                rival.isEmpty() || line.hasOption("withUsualRival"),
                line.hasOption("withFloor"),
                number(line, "rounds", 1),
                number(line, "seconds", 1),
                number(line, "warmUp", 1).orElse(40),
                line.hasOption("profile"),
                Path.of(line.getOptionValue("data", "/var/tmp")).toAbsolutePath(),
                Path.of(line.getOptionValue("results", "target/compare")).toAbsolutePath());
    }

    private static OptionalInt number(CommandLine line, String option, int least)
            throws ParseException {
        String text = line.getOptionValue(option);
        if (text == null) {
            return OptionalInt.empty();
        }
        if (!text.matches("\\d{1,7}") || Integer.parseInt(text) < least) {
            throw new ParseException(
                    "--%s '%s' must be a whole number of at least %d"
                            .formatted(option, text, least));
        }
        return OptionalInt.of(Integer.parseInt(text));
    }

    boolean isAgainstItself() {
        return rival.equals(Optional.of(ours));
    }

    static String usage() {
        StringBuilder text = new StringBuilder("Usage: compare [options] SCENARIO...\n\n");
        OPTIONS.getOptions()
                .forEach(
                        option ->
                                text.append(
                                        "  --%-16s%s\n"
                                                .formatted(
                                                        option.getLongOpt(),
                                                        option.getDescription())));
        text.append("\nScenarios:\n");
        Scenarios.all(OptionalInt.empty())
                .forEach(
                        scenario ->
                                text.append(
                                        "  %-18s%s\n"
                                                .formatted(
                                                        scenario.name(), scenario.description())));
        return text
                + """
                  catch-up          a backlog on a throttled disk, beside Apache, Kafka and a plain read; needs root
                  catch-up-nodes    the same on three secured nodes with 1 GiB each, with Apache's client and the SDK
                """;
    }
}
