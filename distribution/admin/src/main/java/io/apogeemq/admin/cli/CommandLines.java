package io.apogeemq.admin.cli;

import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.common.config.NearestName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.commons.cli.AlreadySelectedException;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.DefaultParser;
import org.apache.commons.cli.MissingArgumentException;
import org.apache.commons.cli.MissingOptionException;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.OptionGroup;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.ParseException;
import org.apache.commons.cli.UnrecognizedOptionException;

/** Parses command lines, and describes errors in one sentence. Threads: pure functions. */
public final class CommandLines {
    private CommandLines() {}

    /**
     * Parses a command line that must only have options.
     *
     * @param whyMissing tells why there is no such option, if that is known
     * @throws UsageProblem naming the invalid argument
     */
    static Arguments read(
            Options options, List<String> words, Function<String, Optional<String>> whyMissing) {
        CommandLine line = parse(options, words, whyMissing);
        if (!line.getArgList().isEmpty()) {
            throw new UsageProblem(
                    "unexpected argument '"
                            + line.getArgList().get(0)
                            + "'; quote values that contain blanks");
        }
        return new Arguments(line);
    }

    /** What a command line says, even if it lacks required options. */
    static Arguments readPartly(
            Options options, List<String> words, Function<String, Optional<String>> whyMissing) {
        Options optional = new Options();
        for (Option option : options.getOptions()) {
            Option copy = (Option) option.clone();
            copy.setRequired(false);
            optional.addOption(copy);
        }
        return new Arguments(parse(optional, words, whyMissing));
    }

    /** The words that give their defaults to the required options that are missing. */
    static List<String> defaults(
            Options options, Arguments given, Function<String, Optional<String>> defaultOf) {
        List<String> words = new ArrayList<>();
        for (Option option : options.getOptions()) {
            String name = option.getLongOpt();
            OptionGroup group = options.getOptionGroup(option);
            boolean isMissing =
                    group == null
                            ? option.isRequired() && !given.has(name)
                            : group.isRequired() && group.getNames().stream().noneMatch(given::has);
            if (isMissing) {
                defaultOf.apply(name).ifPresent(value -> words.add("--" + name + "=" + value));
            }
        }
        return words;
    }

    /**
     * Parses a command line with positional arguments, which {@code line().getArgList()} returns.
     *
     * @throws UsageProblem naming the invalid argument
     */
    public static Arguments readWithWords(Options options, List<String> words) {
        return new Arguments(parse(options, words, word -> Optional.empty()));
    }

    private static CommandLine parse(
            Options options, List<String> words, Function<String, Optional<String>> whyMissing) {
        try {
            return withoutRepeats(
                    DefaultParser.builder()
                            .setAllowPartialMatching(false)
                            .setStripLeadingAndTrailingQuotes(false)
                            .get()
                            .parse(options, prepared(options, words)));
        } catch (UnrecognizedOptionException e) {
            throw whyMissing
                    .apply(e.getOption())
                    .map(
                            reason ->
                                    new UsageProblem(
                                            "RocketMQ's option '"
                                                    + e.getOption()
                                                    + "' is not offered: "
                                                    + reason))
                    .orElseGet(() -> unknownOption(options, e.getOption()));
        } catch (MissingOptionException e) {
            throw new UsageProblem("missing " + missing(options, e));
        } catch (MissingArgumentException e) {
            throw new UsageProblem(names(e.getOption()) + " needs a value");
        } catch (AlreadySelectedException e) {
            throw new UsageProblem(
                    "only one of "
                            + String.join(" and ", names(e.getOptionGroup()))
                            + " can be given");
        } catch (ParseException e) {
            throw new UsageProblem(e.getMessage());
        }
    }

    /** Commands read the first value of an option, and would drop another one in silence. */
    private static CommandLine withoutRepeats(CommandLine line) {
        Map<String, List<String>> first = new HashMap<>();
        for (Option option : line.getOptions()) {
            List<String> values =
                    first.computeIfAbsent(names(option), it -> option.getValuesList());
            if (!option.hasArgs() && !values.equals(option.getValuesList())) {
                throw new UsageProblem(names(option) + " can be given only once");
            }
        }
        return line;
    }

    /** In {@code -a -retention} the parser would see the option {@code -r}, so such a value is joined to its option. */
    private static String[] prepared(Options options, List<String> words) {
        List<String> prepared = new ArrayList<>();
        Option before = null;
        for (String word : words) {
            if (before != null
                    && "attributes".equals(before.getLongOpt())
                    && word.matches("-[^-].*")
                    && !options.hasOption(word)) {
                prepared.set(prepared.size() - 1, "--attributes=" + word);
            } else {
                prepared.add(OptionAliases.resolve(withoutBlank(options, word), options));
            }
            before = word.startsWith("-") ? options.getOption(word) : null;
        }
        return prepared.toArray(String[]::new);
    }

    /** Some long options of RocketMQ's tool end with a blank, which scripts may quote. */
    private static String withoutBlank(Options options, String word) {
        String name = word.stripTrailing();
        return name.startsWith("--") && options.hasLongOption(name) ? name : word;
    }

    private static UsageProblem unknownOption(Options options, String word) {
        List<String> known = new ArrayList<>();
        for (Option option : options.getOptions()) {
            known.add(option.getLongOpt());
            OptionAliases.of(option, options).ifPresent(it -> known.add(it.substring(2)));
        }
        String name = word.replaceFirst("^-+", "").replaceFirst("=.*", "");
        return new UsageProblem(
                "there is no option '"
                        + word
                        + "'"
                        + NearestName.to(name, known)
                                .map(nearest -> "; did you mean '--" + nearest + "'?")
                                .orElse(""));
    }

    private static String missing(Options options, MissingOptionException e) {
        List<String> names = new ArrayList<>();
        for (Object missing : e.getMissingOptions()) {
            if (missing instanceof OptionGroup group) {
                names.add(String.join(" or ", names(group)));
            } else {
                names.add((options.hasLongOption(missing.toString()) ? "--" : "-") + missing);
            }
        }
        return String.join(", ", names);
    }

    private static List<String> names(OptionGroup group) {
        return group.getOptions().stream().map(CommandLines::names).toList();
    }

    private static String names(Option option) {
        return option.getOpt() == null
                ? "--" + option.getLongOpt()
                : "-" + option.getOpt() + "/--" + option.getLongOpt();
    }
}
