package io.apogeemq.admin.cli;

import java.util.List;

/**
 * The commands that a module adds to mqadmin. They are built on this package, so {@link MqAdmin}
 * can't name them. It finds the lists in {@code META-INF/services}.
 */
public interface CommandList {
    List<Command> commands();
}
