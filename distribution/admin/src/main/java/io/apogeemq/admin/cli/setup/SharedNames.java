package io.apogeemq.admin.cli.setup;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.NodeKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.cli.Option;

/**
 * The names that the certificates of all nodes have, such as that of a load balancer. The administrator's
 * folder keeps them in a file of their own.
 *
 * <p>Threads: immutable. Errors: {@link UsageProblem} or {@link CommandFailed}.
 */
record SharedNames(List<String> names) {
    static final SharedNames NONE = new SharedNames(List.of());
    static final String FILE_NAME = "certificates.conf";

    private static final String OPTION = "sharedName";
    private static final String KEY = "sharedNames";
    private static final String TEXT =
            """
            # renewCertificates, addNode and replaceNode put these names into the certificate of every node.
            %s=%s
            """;

    SharedNames {
        names = names.stream().distinct().toList();
    }

    static Option option(String meaning) {
        return OptionTexts.repeatable(OptionTexts.value(OPTION, meaning));
    }

    static SharedNames of(Arguments arguments) {
        SharedNames all = NONE;
        for (String typed : arguments.all(OPTION)) {
            if (ClusterPlan.split(typed).isEmpty()) {
                throw new UsageProblem("--" + OPTION + " needs a value");
            }
            all = all.and(parse(typed, "--" + OPTION));
        }
        return all;
    }

    /** A folder of 0.5 has no such file. */
    static SharedNames read(Path adminFolder) {
        Path file = adminFolder.resolve(FILE_NAME);
        if (Files.notExists(file)) {
            return NONE;
        }
        try {
            List<ConfigFile.Entry> entries = ConfigFile.read(file).typedEntries();
            if (entries.isEmpty()) { // a failed copy must not take the names away
                throw new UsageProblem(
                        "'"
                                + file
                                + "' needs a line "
                                + KEY
                                + "=, with the names that all nodes share");
            }
            SharedNames all = NONE;
            for (ConfigFile.Entry entry : entries) {
                String place = "'" + file + "', line " + entry.line();
                if (!entry.key().equals(KEY)) {
                    throw new UsageProblem(place + ": expected " + KEY + "=NAME,NAME");
                }
                all = all.and(parse(entry.value(), place));
            }
            return all;
        } catch (ConfigException e) {
            throw new UsageProblem(e.getMessage());
        }
    }

    private static SharedNames parse(String list, String place) {
        try {
            return new SharedNames(ClusterPlan.split(list).stream().map(NodeName::host).toList());
        } catch (UsageProblem e) {
            throw new UsageProblem(place + ": " + e.getMessage());
        }
    }

    SharedNames and(SharedNames more) {
        return new SharedNames(Stream.concat(names.stream(), more.names.stream()).toList());
    }

    /** All names of a node's certificate, with its own first. */
    List<String> ofNode(String node) {
        return new SharedNames(List.of(node)).and(this).names;
    }

    /** Returns the settings of a node whose console also answers to these names. */
    ConfigFile addedTo(ConfigFile settings) {
        String key = NodeKeys.CONSOLE_HOSTS.name();
        List<String> hosts = List.of();
        for (ConfigFile.Entry entry : settings.typedEntries()) {
            hosts = entry.key().equals(key) ? ClusterPlan.split(entry.value()) : hosts;
        }
        return hosts.containsAll(names)
                ? settings
                : settings.with(key, new SharedNames(hosts).and(this).list());
    }

    String list() {
        return String.join(",", names);
    }

    String text() {
        return TEXT.formatted(KEY, list());
    }

    void write(Path adminFolder) {
        Path file = adminFolder.resolve(FILE_NAME);
        try {
            ConfigFile.parse(FILE_NAME, text()).write(file);
        } catch (IOException e) {
            throw new CommandFailed("'" + file + "' can't be written: " + e);
        }
    }
}
