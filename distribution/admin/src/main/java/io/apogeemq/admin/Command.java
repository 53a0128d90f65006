package io.apogeemq.admin;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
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
 * @param isOffline whether it works without any cluster, so that its examples name none
 * @param destructive which of its command lines can delete something, or skip or give up messages
 */
public record Command(
        Subject subject,
        String name,
        String purpose,
        Options options,
        List<String> examples,
        boolean isOffline,
        Predicate<Arguments> destructive,
        Consumer<Invocation> action) {

    boolean isDestructive(Arguments typed) {
        return !typed.has("dryRun") && !typed.has("status") && destructive.test(typed);
    }

    /** An example as a whole command line. */
    String commandLine(String example) {
        boolean needsAddress = !isOffline && !example.startsWith("--context");
        return ("mqadmin " + name + (needsAddress ? " -n localhost:9876 " : " ") + example).strip();
    }

    /** Begins a command. Its help lists the options in the order in which they are added. */
    public static Builder named(String name, Subject subject) {
        return new Builder(subject, name);
    }

    /** A command that lacks its action. */
    public static final class Builder extends CommandSyntax<Builder> {
        private final Subject subject;
        private final String name;
        private Predicate<Arguments> destructive = typed -> false;

        private Builder(Subject subject, String name) {
            this.subject = subject;
            this.name = name;
        }

        /**
         * Marks a command that can delete something, or skip or give up messages. Shortening a
         * retention counts. Such a command refuses to run during a {@link ClusterConflict}.
         */
        public Builder destructive() {
            destructive = typed -> true;
            return this;
        }

        /** The same for a command that is destructive only with one of these options. */
        public Builder destructiveWith(String... longNames) {
            destructive = typed -> Stream.of(longNames).anyMatch(typed::has);
            return this;
        }

        /** Ends the command with its action. */
        public Command runs(Consumer<Invocation> action) {
            return new Command(
                    subject, name, purpose, options, examples, false, destructive, action);
        }

        /** The same for a command that connects to no server. */
        public Command runsOffline(Consumer<Invocation> action) {
            return new Command(
                    subject, name, purpose, options, examples, true, destructive, action);
        }
    }
}
