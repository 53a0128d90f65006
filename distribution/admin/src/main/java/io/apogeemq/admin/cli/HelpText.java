package io.apogeemq.admin.cli;

import io.apogeemq.admin.output.TypedTime;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.Options;

/** Prints the list of commands and the help of one command. Threads: confined to the main thread. */
public final class HelpText {
    private static final List<String> DAILY =
            List.of(
                    "status",
                    "doctor",
                    "topicList",
                    "groupList",
                    "consumerProgress",
                    "explainConsumer",
                    "apply",
                    "produce",
                    "consume",
                    "queryMsgTraceById",
                    "dlqList",
                    "resetOffsetByTime");

    private final PrintStream out;

    HelpText(PrintStream out) {
        this.out = out;
    }

    void printAll(CommandTable table) {
        out.println("Administration of ApogeeMQ and RocketMQ clusters.");
        out.println("usage: mqadmin <command> -n <name servers> [options]");
        out.println("       mqadmin --context <folder> <command> [options]");
        int width =
                2 + table.commands().stream().mapToInt(it -> it.name().length()).max().orElse(0);
        printSection(
                "Every day", DAILY.stream().flatMap(it -> table.find(it).stream()).toList(), width);
        for (Subject subject : Subject.values()) {
            List<Command> commands =
                    table.commands().stream().filter(it -> it.subject() == subject).toList();
            printSection(subject.title(), commands, width);
        }
        out.println();
        out.println("See 'mqadmin help <command>' for the options and examples of one command.");
        out.println(
                "'mqadmin completion bash|zsh' prints a script for your shell, 'mqadmin --version' the version.");
    }

    private void printSection(String title, List<Command> commands, int width) {
        if (!commands.isEmpty()) {
            out.println();
            out.println(title);
            commands.forEach(it -> out.println("  " + padded(it.name(), width) + it.purpose()));
        }
    }

    void print(Command command, Options options) {
        out.println("usage: mqadmin " + command.name() + " [options]");
        out.println(
                sentence(command.purpose())
                        + (command.reach() == Command.Reach.NOTHING
                                ? " It changes nothing in the cluster."
                                : ""));
        out.println();
        out.println(
                Destination.takesDefaults(command)
                        ? "Options (* required, unless the context has it)"
                        : "Options (* required)");
        printOptions(out, options);
        out.println();
        out.println("Examples");

        command.examples().forEach(example -> out.println("  " + command.commandLine(example)));
    }

    /** Prints one line per option, with a star for required ones. */
    public static void printOptions(PrintStream out, Options options) {
        List<String> names = new ArrayList<>();
        List<Option> all = new ArrayList<>(options.getOptions());
        all.forEach(option -> names.add(names(option)));
        int width = names.stream().mapToInt(String::length).max().orElse(0) + 2;
        for (int i = 0; i < all.size(); i++) {
            Option option = all.get(i);
            out.println(
                    (option.isRequired() ? "* " : "  ")
                            + padded(names.get(i), width)
                            + option.getDescription()
                            + OptionAliases.of(option, options)
                                    .map(it -> " (also " + it + ")")
                                    .orElse(""));
        }
        if (all.stream().anyMatch(OptionTexts::isTime)) {
            out.println();
            out.println("<time>: " + TypedTime.FORMS);
        }
    }

    private static String names(Option option) {
        String shortName = option.getOpt() == null ? "    " : "-" + option.getOpt() + ", ";
        String value = OptionTexts.isTime(option) ? " <time>" : " <value>";
        return shortName + "--" + option.getLongOpt() + (option.hasArg() ? value : "");
    }

    private static String sentence(String purpose) {
        return Character.toUpperCase(purpose.charAt(0)) + purpose.substring(1) + ".";
    }

    private static String padded(String text, int width) {
        return text + " ".repeat(Math.max(1, width - text.length()));
    }
}
