package io.apogeemq.admin.flow;

import io.apogeemq.admin.Command;
import java.util.List;

/** The commands for quotas and pauses. */
public final class FlowCommands {
    private FlowCommands() {}

    public static List<Command> all() {
        return List.of(
                UpdateQuota.command(),
                QuotaList.command(),
                PauseGroup.pause(),
                PauseGroup.resume());
    }
}
