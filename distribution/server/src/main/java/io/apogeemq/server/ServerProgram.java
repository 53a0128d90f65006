package io.apogeemq.server;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigResolver;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.access.AccessKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.ParseException;

/** A server program, run by {@link ServerMain}. Threads: confined to the main thread. */
interface ServerProgram {

    /**
     * The inputs of a program start.
     *
     * @param home the installation's directory, the default location for files
     * @param parts collects the started parts, to close them
     */
    record Start(
            CommandLine line,
            Path home,
            Map<String, String> environment,
            Parts parts,
            StartWarnings warnings) {

        private static final String NAMESRV_PROPERTY = "rocketmq.namesrv.addr";
        private static final String NAMESRV_VARIABLE = "NAMESRV_ADDR";

        Start with(CommandLine other) {
            return new Start(other, home, environment, parts, warnings);
        }

        /** The configuration file of option {@code -c}. */
        Optional<Path> configFile() {
            return Optional.ofNullable(line.getOptionValue("c")).map(Path::of);
        }

        /** The broker's settings from option {@code -c}, else from the installation's file. */
        ConfigResolver brokerSettings() {
            ConfigResolver resolver = BrokerConfigKeys.SCHEMA.resolver();
            if (configFile().isPresent() || Files.exists(brokerFile())) {
                resolver.file(ConfigFile.read(brokerFile()));
            }
            String zone = System.getProperty("rocketmq.zone", environment.get("ROCKETMQ_ZONE"));
            if (zone != null) {
                resolver.fallback(
                        "-Drocketmq.zone or ROCKETMQ_ZONE", BrokerConfigKeys.ZONE_NAME, zone);
            }
            return resolver.environment(environment).words(line.getArgList());
        }

        /** Resolves settings with option {@code -n}. RocketMQ's property and variable count only if nothing else names name servers. */
        ConfigValues withNameServers(Supplier<ConfigResolver> settings, ConfigKey key) {
            if (line.hasOption("n")) {
                return settings.get().option("-n", key, line.getOptionValue("n")).resolve();
            }
            ConfigValues values = settings.get().resolve();
            String property = System.getProperty(NAMESRV_PROPERTY, "");
            String variable = environment.getOrDefault(NAMESRV_VARIABLE, "");
            boolean isProperty = !property.isEmpty();
            if (values.isSet(key) || (!isProperty && variable.isEmpty())) {
                return values;
            }
            return settings.get()
                    .fallback(
                            isProperty ? "-D" + NAMESRV_PROPERTY : NAMESRV_VARIABLE,
                            key,
                            isProperty ? property : variable)
                    .resolve();
        }

        /** The file that stores changes to the broker's settings. */
        Path brokerFile() {
            return configFile().orElse(home.resolve("conf").resolve("broker.conf"));
        }
    }

    /** The text for {@code -h}. */
    String usage();

    /** Options other than {@code -c} and {@code -h}. */
    Options options();

    /**
     * Starts the servers, unless the options only ask for a printout.
     *
     * @return lines for standard output
     */
    List<String> run(Start start) throws ParseException;

    /** The value of an option that is a whole number within a range. */
    static int number(CommandLine line, String longName, int otherwise, int min, int max)
            throws ParseException {
        String text = line.getOptionValue(longName, Integer.toString(otherwise)).strip();
        try {
            int number = Integer.parseInt(text);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            // reported below, like numbers out of range
        }
        throw new ParseException(
                "--" + longName + " '" + text + "' must be a number from " + min + " to " + max);
    }

    /**
     * The line about access for the terminal. On loopback, and with settings that don't mention access, it
     * is only in the log.
     */
    static List<String> accessLine(ConfigValues values, String summary) {
        boolean isOnLoopback =
                values.text(BrokerConfigKeys.BIND_ADDRESS).matches("localhost|::1|127\\..*");
        return !isOnLoopback || AccessKeys.isAnySet(values) ? List.of(summary) : List.of();
    }
}
