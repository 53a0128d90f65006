package io.apogeemq.admin.growth;

import io.apogeemq.admin.Command;
import java.util.List;

/** The commands for growth. */
public final class GrowthCommands {
    private GrowthCommands() {}

    public static List<Command> all() {
        return List.of();
    }
}
