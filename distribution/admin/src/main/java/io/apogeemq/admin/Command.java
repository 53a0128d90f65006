package io.apogeemq.admin;

import java.util.List;
import java.util.function.Consumer;
import org.apache.commons.cli.Options;

/**
 * A command of mqadmin: its syntax and its action.
 *
 * <p>Threads: immutable; the action runs on the main thread. It throws {@link UsageProblem} for
 * invalid option values, and {@link CommandFailed} if the operation fails.
 *
 * @param name the name on the command line, case-insensitive
 * @param purpose a short description that starts with a verb
 * @param options command-specific options; all commands also have {@code -n}, {@code --output},
 *     {@code --verbose} and {@code -h}
 * @param examples arguments that follow {@code mqadmin NAME -n localhost:9876}
 */
public record Command(
        Subject subject,
        String name,
        String purpose,
        Options options,
        List<String> examples,
        Consumer<Invocation> action) {}
