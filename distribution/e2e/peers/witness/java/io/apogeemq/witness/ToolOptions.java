package io.apogeemq.witness;

import java.lang.reflect.Field;
import java.util.List;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.Options;
import org.apache.rocketmq.tools.command.MQAdminStartup;
import org.apache.rocketmq.tools.command.SubCommand;

/**
 * Prints the commands of the peer's mqadmin, a line each, and below them their options. Fields are
 * separated by tabs: {@code @option}, command, short name, long name, takes a value, is required.
 */
final class ToolOptions {
    private ToolOptions() {}

    static void print() throws ReflectiveOperationException {
        if (commands().isEmpty()) {
            MQAdminStartup.initCommand();
        }
        for (Object entry : commands()) {
            SubCommand command = (SubCommand) entry;
            Witness.say("@command\t" + command.commandName());
            for (Option option : command.buildCommandlineOptions(new Options()).getOptions()) {
                Witness.say(
                        String.join(
                                "\t",
                                "@option",
                                command.commandName(),
                                option.getOpt() == null ? "" : option.getOpt(),
                                option.getLongOpt(),
                                Boolean.toString(option.hasArg()),
                                Boolean.toString(option.isRequired())));
            }
        }
    }

    /** The list isn't public, and its name differs between releases. */
    private static List<?> commands() throws IllegalAccessException {
        for (Field field : MQAdminStartup.class.getDeclaredFields()) {
            if (field.getType() == List.class) {
                field.setAccessible(true);
                return (List<?>) field.get(null);
            }
        }
        throw new IllegalStateException("MQAdminStartup has no list of commands");
    }
}
