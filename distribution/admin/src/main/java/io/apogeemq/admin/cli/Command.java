package io.apogeemq.admin.cli;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.Options;

/**
 * A command of mqadmin: its syntax and its action.
 *
 * <p>Threads: immutable; the action runs on the main thread. It throws {@code UsageProblem} for
 * invalid option values, and {@code CommandFailed} if the operation fails.
 *
 * @param name the name on the command line, case-insensitive
 * @param purpose a short description that starts with a verb
 * @param options command-specific options; all commands also have {@code -n}, {@code --output},
 *     {@code --verbose} and {@code -h}
 * @param examples arguments that follow {@code mqadmin NAME -n localhost:9876}
 * @param isOffline whether it works without any cluster, so that its examples name none
 * @param needsNamedTarget whether a context gives it no cluster or controller
 * @param destructive whether it can delete something, or skip or give up messages, with options of these long names
 */
public record Command(
        Subject subject,
        String name,
        String purpose,
        Options options,
        List<String> examples,
        boolean isOffline,
        boolean needsNamedTarget,
        Reach reach,
        Predicate<Set<String>> destructive,
        Consumer<Invocation> action) {

    /** What a command changes. */
    public enum Reach {
        NOTHING,
        /** The servers, queues, messages or files that it names. */
        NAMED,
        /** What all replica sets share, so it must refuse or say so while one is missing. */
        ALL_SETS
    }

    boolean isDestructive(Arguments typed) {
        Set<String> given =
                options.getOptions().stream()
                        .map(Option::getLongOpt)
                        .filter(typed::has)
                        .collect(Collectors.toSet());
        return !given.contains("dryRun") && !given.contains("status") && destructive.test(given);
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
        private Reach reach = Reach.ALL_SETS;
        private boolean needsNamedTarget;
        private Predicate<Set<String>> destructive = typed -> false;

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
            destructive = typed -> Stream.of(longNames).anyMatch(typed::contains);
            return this;
        }

        /** Marks a command that would do harm with a forgotten {@code -b} and the cluster of a context. */
        public Builder needsNamedTarget() {
            needsNamedTarget = true;
            return this;
        }

        /** Marks a command that changes nothing in the cluster. Its help says so. */
        public Builder readsOnly() {
            reach = Reach.NOTHING;
            return this;
        }

        /** Marks a command that changes only the servers, queues, messages or files that it names. */
        public Builder changesWhatItNames() {
            reach = Reach.NAMED;
            return this;
        }

        /** Ends the command with its action. */
        public Command runs(Consumer<Invocation> action) {
            return new Command(
                    subject,
                    name,
                    purpose,
                    options,
                    examples,
                    false,
                    needsNamedTarget,
                    reach,
                    destructive,
                    action);
        }

        /** The same for a command that connects to no server. */
        public Command runsOffline(Consumer<Invocation> action) {
            return new Command(
                    subject,
                    name,
                    purpose,
                    options,
                    examples,
                    true,
                    needsNamedTarget,
                    reach,
                    destructive,
                    action);
        }
    }
}
