package io.apogeemq.admin.group;

import io.apogeemq.admin.Command;
import java.util.List;

/** The commands that move a group past its backlog, or to the offsets of another. */
public final class BacklogCommands {
    private BacklogCommands() {}

    public static List<Command> all() {
        return List.of(SkipAccumulated.command(), CloneGroupOffset.command());
    }
}
