package io.apogeemq.admin.divert;

import io.apogeemq.admin.Command;
import java.util.List;

/** The commands for copy jobs. */
public final class DivertCommands {
    private DivertCommands() {}

    public static List<Command> all() {
        return List.of(TopicDivert.command(), ListCopyJobs.command());
    }
}
