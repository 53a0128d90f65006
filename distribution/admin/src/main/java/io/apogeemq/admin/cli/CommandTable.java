package io.apogeemq.admin.cli;

import io.apogeemq.common.config.NearestName;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/**
 * All commands of mqadmin, in the order of the help text.
 *
 * <p>Threads: immutable.
 */
final class CommandTable {
    private final List<Command> commands;

    CommandTable(List<Command> commands) {
        this.commands = List.copyOf(commands);
    }

    static CommandTable complete() {
        return new CommandTable(
                ServiceLoader.load(CommandList.class, CommandList.class.getClassLoader()).stream()
                        .sorted(Comparator.comparing(list -> list.type().getName()))
                        .flatMap(list -> list.get().commands().stream())
                        .toList());
    }

    List<Command> commands() {
        return commands;
    }

    /** Finds a command by name, ignoring case. */
    Optional<Command> find(String name) {
        return commands.stream().filter(it -> it.name().equalsIgnoreCase(name)).findFirst();
    }

    /** The most similar command name, if any is close. */
    Optional<String> nearest(String name) {
        return NearestName.to(name, commands.stream().map(Command::name).toList());
    }
}
