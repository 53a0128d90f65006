package io.apogeemq.admin.growth;

import io.apogeemq.admin.Command;
import java.util.List;

/** The commands that add queues, move topics and empty brokers. */
public final class GrowthCommands {
    private GrowthCommands() {}

    public static List<Command> all() {
        return List.of(TopicExpand.command(), TopicMove.command(), BrokerDrain.command());
    }
}
