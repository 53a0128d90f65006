package io.apogeemq.server;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.HostAddresses;
import io.apogeemq.broker.config.PeerSettings;
import io.apogeemq.common.config.ConfigValues;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What an operator must see at a start without opening the log: settings that are ignored, and data
 * that RocketMQ would have used with the same settings.
 *
 * <p>Threads: confined to the main thread.
 */
final class StartWarnings {
    private static final Logger log = LoggerFactory.getLogger(StartWarnings.class);

    private final List<String> lines = new ArrayList<>();

    /** The end of the printout of {@code -p}, as comments. */
    static List<String> withoutEffect(ConfigValues values) {
        return values.keysWithoutEffect().stream().map(key -> "# without effect: " + key).toList();
    }

    void add(String line) {
        log.warn(line);
        lines.add(line);
    }

    void check(ConfigValues values) {
        values.warning().ifPresent(lines::add);
    }

    void checkBroker(ConfigValues values) {
        check(values);
        PeerSettings.warnings(values).forEach(this::add);
        if (values.text(BrokerConfigKeys.BROKER_IP1).isEmpty()
                && HostAddresses.advertised().equals(HostAddresses.LOOPBACK)) {
            // Only in the log: it is as it should be on a laptop without a network.
            log.warn(
                    "no address was found, so only clients on this machine reach the broker; set brokerIP1");
        }
    }

    void checkLogging() {
        if (System.getProperty("rmq.logback.configurationFile") != null) {
            add(
                    "-Drmq.logback.configurationFile is ignored, because such a file is made for RocketMQ's loggers;"
                            + " use -Dlogback.configurationFile, or -Dapogeemq.logDir for the folder alone");
        }
    }

    List<String> lines() {
        return List.copyOf(lines);
    }
}
