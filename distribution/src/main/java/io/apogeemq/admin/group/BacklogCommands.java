package io.apogeemq.admin.group;

import io.apogeemq.admin.Command;
import java.util.List;

/** The commands for backlog. */
public final class BacklogCommands {
    private BacklogCommands() {}

    public static List<Command> all() {
        return List.of();
    }
}
