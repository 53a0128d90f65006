package io.apogeemq.admin.mqstore;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.CommandLines;
import io.apogeemq.admin.cli.HelpText;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.output.EscapingOutput;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.store.StoreException;
import io.apogeemq.store.file.StoreInUse;
import io.apogeemq.store.file.StoreLayout;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.commons.cli.Options;

/**
 * The program mqstore: checks, dumps or repairs the files of a store that no broker uses.
 *
 * <p>Threads: confined to the main thread.
 */
public final class MqStore {
    static final int SOUND = 0;
    static final int DAMAGED = 1;
    private static final int FAILED = 2;
    private static final List<StoreCommand> COMMANDS =
            List.of(
                    VerifyStore.command(),
                    RepairStore.command(),
                    RebuildStore.command(),
                    AdoptStore.command(),
                    DumpStore.command(),
                    BackupCommands.restore(),
                    BackupCommands.restoreNode(),
                    BackupCommands.list(),
                    ImportCommands.importStore(),
                    ImportCommands.position(),
                    ImportCommands.settings());

    private final PrintStream out;
    private final PrintStream err;

    private MqStore(PrintStream out, PrintStream err) {
        this.out = new EscapingOutput(out);
        this.err = new EscapingOutput(err);
    }

    public static void main(String[] args) {
        PrintStream out = utf8(FileDescriptor.out);
        PrintStream err = utf8(FileDescriptor.err);
        int exitCode = run(args, out, err);
        out.flush();
        err.flush();
        System.exit(exitCode);
    }

    /** Runs a command line and returns the exit code. */
    public static int run(String[] args, PrintStream out, PrintStream err) {
        return new MqStore(out, err).run(List.of(args));
    }

    private static PrintStream utf8(FileDescriptor descriptor) {
        return new PrintStream(
                new BufferedOutputStream(new FileOutputStream(descriptor), 1 << 16),
                false,
                StandardCharsets.UTF_8);
    }

    private int run(List<String> args) {
        boolean asksForHelp =
                args.isEmpty() || List.of("-h", "--help", "help").contains(args.get(0));
        if (asksForHelp && args.size() < 2) {
            printHelp();
            return SOUND;
        }
        String name = asksForHelp ? args.get(1) : args.get(0);
        Optional<StoreCommand> found =
                COMMANDS.stream().filter(c -> c.name().equalsIgnoreCase(name)).findFirst();
        if (found.isEmpty()) {
            return complain("there is no command '" + name + "'; 'mqstore help' lists all of them");
        }
        StoreCommand command = found.get();
        List<String> words = args.subList(1, args.size());
        if (asksForHelp || words.contains("-h") || words.contains("--help")) {
            printHelp(command);
            return SOUND;
        }
        return run(command, words);
    }

    private int run(StoreCommand command, List<String> words) {
        boolean isVerbose = words.contains("--verbose");
        try {
            Arguments arguments =
                    CommandLines.readWithWords(withCommonOptions(command.options()), words);
            arguments.understoodTimes().forEach(err::println);
            err.flush();
            return command.name().equals(DumpStore.NAME) && arguments.has(DumpArchive.OPTION)
                    ? DumpArchive.run(arguments, out, err)
                    : command.action().run(arguments, layout(arguments), out, err);
        } catch (UsageProblem e) {
            complain(command.name() + ": " + e.getMessage());
            return complain("see 'mqstore help " + command.name() + "'");
        } catch (StoreInUse e) {
            return complain(
                    command.name()
                            + ": "
                            + e.getMessage()
                            + "; to verify a running broker use 'mqadmin storeVerify'");
        } catch (FileSystemException e) { // its message may be only the path
            return failed(command, e.toString(), e, isVerbose);
        } catch (IOException | StoreException | ConfigException | CommandFailed e) {
            return failed(command, e.getMessage(), e, isVerbose);
        } catch (RuntimeException e) { // the boundary of the program
            return failed(command, "unexpected " + e, e, isVerbose);
        }
    }

    private int failed(StoreCommand command, String text, Exception e, boolean isVerbose) {
        if (isVerbose) {
            e.printStackTrace(err);
        }
        return complain(command.name() + ": " + text);
    }

    private int complain(String text) {
        out.flush();
        err.println(text.replaceAll("\\s*[\\r\\n]+\\s*", " "));
        return FAILED;
    }

    private static StoreLayout layout(Arguments arguments) {
        List<String> words = arguments.line().getArgList();
        if (words.size() != 1) {
            throw new UsageProblem(
                    words.isEmpty()
                            ? "the store's directory is missing; add the value of 'storePathRootDir', or for restoreNode the node's folder"
                            : "expected one directory, but got " + words);
        }
        try {
            Path root = Path.of(words.get(0));
            Path log =
                    arguments
                            .text("commitLogDir")
                            .map(Path::of)
                            .orElseGet(() -> root.resolve("commitlog"));
            return new StoreLayout(root, log);
        } catch (InvalidPathException e) {
            throw new UsageProblem("'" + e.getInput() + "' is not a valid path");
        }
    }

    private static Options withCommonOptions(Options own) {
        Options options = new Options().addOptions(own);
        options.addOption(OptionTexts.flag(null, "verbose", "show the trace of an error"));
        options.addOption(OptionTexts.flag("h", "help", "show this help"));
        return options;
    }

    private void printHelp() {
        out.println("Checks, dumps and repairs the files of a store that no broker uses.");
        out.println("usage: mqstore <command> DIR [options]");
        out.println();
        for (StoreCommand command : COMMANDS) {
            out.printf("  %-13s%s%n", command.name(), command.purpose());
        }
        out.println();
        out.println(
                "DIR is the store's root directory (storePathRootDir), which contains commitlog/.");
        out.println("Exit code: 0 success, 1 damage found, 2 the command failed.");
        out.println("See 'mqstore help <command>' for the options and examples of one command.");
    }

    private void printHelp(StoreCommand command) {
        out.println("usage: mqstore " + command.name() + " DIR [options]");
        String purpose = command.purpose();
        out.println(Character.toUpperCase(purpose.charAt(0)) + purpose.substring(1) + ".");
        out.println();
        out.println("Options");
        HelpText.printOptions(out, withCommonOptions(command.options()));
        out.println();
        out.println("Examples");
        command.examples().forEach(example -> out.println("  mqstore " + example));
    }
}
