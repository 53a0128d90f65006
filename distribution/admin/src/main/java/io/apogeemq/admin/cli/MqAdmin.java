package io.apogeemq.admin.cli;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.output.EscapingOutput;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.NoNameServerException;
import io.apogeemq.common.error.MqException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.commons.cli.Options;

/**
 * The program mqadmin: runs one administrative command.
 *
 * <p>Threads: confined to the main thread.
 */
public final class MqAdmin {
    private static final int DONE = 0;
    private static final int FAILED = 1;
    private static final int INVALID_USAGE = 2;

    private final CommandTable table;
    private final PrintStream out;
    private final PrintStream err;
    private final Map<String, String> environment;
    private Optional<AdminClient> client = Optional.empty();
    private Optional<ByteStreams> streams = Optional.empty();

    private MqAdmin(
            CommandTable table, PrintStream out, PrintStream err, Map<String, String> environment) {
        this.table = table;
        this.out = new EscapingOutput(out);
        this.err = new EscapingOutput(err);
        this.environment = environment;
    }

    public static void main(String[] args) {

        PrintStream err = utf8(FileDescriptor.err);
        var streams = new ByteStreams(System.in, new FileOutputStream(FileDescriptor.out));
        int exitCode = run(args, streams, err, System.getenv());
        err.flush();
        System.exit(exitCode);
    }

    /** Runs a command line and returns the exit code. */
    public static int run(
            String[] args, PrintStream out, PrintStream err, Map<String, String> environment) {
        return new MqAdmin(CommandTable.complete(), out, err, environment).run(args);
    }

    /** The same in a pipe. */
    static int run(
            String[] args, ByteStreams streams, PrintStream err, Map<String, String> environment) {
        var out = new PrintStream(streams.out(), false, StandardCharsets.UTF_8);
        var program = new MqAdmin(CommandTable.complete(), out, err, environment);
        program.streams = Optional.of(streams);
        return program.run(args);
    }

    /** The same with the caller's client, for the simulation. */
    static int run(
            String[] args, PrintStream out, Map<String, String> environment, AdminClient client) {
        var program = new MqAdmin(CommandTable.complete(), out, out, environment);
        program.client = Optional.of(client);
        return program.run(args);
    }

    private static PrintStream utf8(FileDescriptor descriptor) {
        return new PrintStream(new FileOutputStream(descriptor), false, StandardCharsets.UTF_8);
    }

    private int run(String[] line) {
        int start = contextWords(line);
        if (start > line.length) {
            complain("mqadmin: --context needs a value");
            return INVALID_USAGE;
        }
        String[] args = Arrays.copyOfRange(line, start, line.length);
        boolean asksForHelp = args.length == 0 || args[0].equalsIgnoreCase("help");
        if ((asksForHelp && args.length < 2) || args[0].equals("-h") || args[0].equals("--help")) {
            new HelpText(out).printAll(table);
            return DONE;
        }
        if (args[0].equalsIgnoreCase("completion")) {
            return completion(args);
        }
        String name = args[asksForHelp ? 1 : 0];
        Optional<Command> command = table.find(name);
        if (command.isEmpty()) {
            return unknownCommand(name);
        }
        Options options = withCommonOptions(command.get().options());
        List<String> words = new ArrayList<>(List.of(line));
        words.remove(start);
        if (asksForHelp || words.contains("-h") || words.contains("--help")) {
            new HelpText(out).print(command.get(), options);
            return DONE;
        }
        return run(command.get(), options, words);
    }

    /** How many words a {@code --context} takes before the command's name. */
    private static int contextWords(String[] line) {
        String first = line.length == 0 ? "" : line[0];
        if (first.equals("--context")) {
            return 2;
        }
        return first.startsWith("--context=") ? 1 : 0;
    }

    private int completion(String[] args) {
        var completion = new Completion(table.commands(), it -> withCommonOptions(it.options()));
        Optional<String> script = args.length == 2 ? completion.script(args[1]) : Optional.empty();
        if (script.isEmpty()) {
            complain("usage: mqadmin completion bash|zsh");
            return INVALID_USAGE;
        }
        script.get().lines().forEach(out::println);
        return DONE;
    }

    private int run(Command command, Options options, List<String> words) {
        boolean isVerbose = words.contains("--verbose");
        UnaryOperator<String> advised = UnaryOperator.identity();
        try (Invocation call = read(command, options, words)) {
            advised = call::withAdvice;
            client.ifPresent(call::use);
            streams.ifPresent(call::pipeThrough);
            call.arguments().understoodTimes().forEach(call::warn);
            command.action().accept(call);
            return call.exitCode();
        } catch (UsageProblem e) {
            boolean hasContext =
                    environment.containsKey(Context.VARIABLE)
                            || words.stream().anyMatch(it -> it.startsWith("--context"));
            String advice = hasContext ? "" : ConnectionAdvice.forUsage(command, e.getMessage());
            return invalidUsage(command, e.getMessage() + advice);
        } catch (NoNameServerException e) {
            return invalidUsage(command, Invocation.NO_NAME_SERVER);
        } catch (CommandFailed | MqException e) {
            return failed(command, advised.apply(String.valueOf(e.getMessage())), e, isVerbose);
        } catch (RuntimeException e) { // the boundary of the program
            String text = "unexpected " + e.getClass().getSimpleName() + ": " + e.getMessage();
            return failed(command, text, e, isVerbose);
        }
    }

    private int invalidUsage(Command command, String problem) {
        complain(command.name() + ": " + problem);
        complain("see 'mqadmin help " + command.name() + "'");
        return INVALID_USAGE;
    }

    private int failed(Command command, String text, RuntimeException e, boolean isVerbose) {
        complain(command.name() + ": " + text);
        if (isVerbose) {
            e.printStackTrace(err);
        }
        return FAILED;
    }

    /** Prints one line, even if a server's text has several. */
    private void complain(String text) {
        out.flush();
        err.println(text.replaceAll("\\s*[\\r\\n]+\\s*", " "));
    }

    private int unknownCommand(String name) {
        Optional<String> reason = NotOffered.command(name);
        if (reason.isPresent()) {
            complain("mqadmin: RocketMQ's command '" + name + "' is not offered: " + reason.get());
            return INVALID_USAGE;
        }
        complain(
                "mqadmin: there is no command '"
                        + name
                        + "'"
                        + table.nearest(name)
                                .map(nearest -> "; did you mean '" + nearest + "'?")
                                .orElse("; 'mqadmin help' lists all of them"));
        return INVALID_USAGE;
    }

    static Options withCommonOptions(Options own) {
        Options options = new Options().addOptions(own);
        options.addOption(
                OptionTexts.value(
                        "n",
                        "namesrvAddr",
                        "name servers, host:port;host:port (default: context, environment "
                                + Destination.NAME_SERVERS
                                + ")"));
        options.addOption(
                OptionTexts.value(
                        Context.OPTION,
                        "folder with a cluster's addresses, credentials and CA (default: environment "
                                + Context.VARIABLE
                                + ")"));
        options.addOption(Identity.option());
        options.addOption(OptionTexts.value("output", "text or json (default: text)"));
        options.addOption(OptionTexts.flag(null, "verbose", "show the trace of an error"));
        options.addOption(OptionTexts.flag("h", "help", "show this help"));
        return options;
    }

    private Invocation read(Command command, Options options, List<String> words) {
        Function<String, Optional<String>> whyMissing =
                word -> NotOffered.option(command.name(), word);
        Arguments given = CommandLines.readPartly(options, words, whyMissing);
        Map<String, String> variables = command.isOffline() ? Map.of() : environment;
        Destination destination = Destination.of(given, variables);
        Optional<ClusterConflict> conflict = ClusterConflict.find(given, variables);
        if (conflict.isPresent() && command.isDestructive(given)) {
            throw conflict.get().refusal();
        }
        conflict.ifPresent(it -> complain("warning: " + it.warning()));
        List<String> completed =
                new ArrayList<>(
                        CommandLines.defaults(
                                options, given, name -> destination.defaultOf(command, name)));
        completed.addAll(words);
        Arguments arguments = CommandLines.read(options, completed, whyMissing);
        String output = arguments.text("output").orElse("text").toLowerCase(Locale.ROOT);
        if (!output.equals("text") && !output.equals("json")) {
            throw new UsageProblem("--output '" + output + "' must be text or json");
        }
        return new Invocation(
                arguments,
                destination,
                Identity.find(arguments, destination.context(), environment),
                environment,
                output.equals("json"),
                out,
                err);
    }
}
