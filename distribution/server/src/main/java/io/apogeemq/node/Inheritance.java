package io.apogeemq.node;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.config.ArchiveKeys;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.admin.PropertiesText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a new member the settings that the others of its set have only in their own files. Without them it would reopen
 * a set that is closed to sends, or lead without the archive.
 *
 * <p>Threads: any that may wait for the network.
 */
final class Inheritance {
    private static final Logger log = LoggerFactory.getLogger(Inheritance.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final List<ConfigKey> KEYS =
            List.of(
                    BrokerConfigKeys.BROKER_PERMISSION,
                    ArchiveKeys.LOCATION,
                    ArchiveKeys.ENDPOINT,
                    ArchiveKeys.REGION,
                    ArchiveKeys.PATH_STYLE);

    private Inheritance() {}

    /** Saves each value on which all members that answer agree, unless this node sets that key. */
    static void take(BrokerConfig config, List<String> members, Machine machine)
            throws IOException {
        List<Map<String, String>> answers = ask(config, members, machine);
        for (ConfigKey key : KEYS) {
            String own = config.values().text(key);
            List<String> values =
                    answers.stream()
                            .map(it -> it.getOrDefault(key.name(), own))
                            .distinct()
                            .toList();
            if (values.size() == 1 && !values.contains(own) && !config.values().isSet(key)) {
                Path file = config.file().orElseThrow();
                ConfigFile saved =
                        Files.exists(file) ? ConfigFile.read(file) : ConfigFile.parse("", "");
                saved.with(key.name(), values.get(0)).write(file);
                log.info("took a setting of the other members key={} file={}", key, file);
            }
        }
    }

    private static List<Map<String, String>> ask(
            BrokerConfig config, List<String> members, Machine machine) {
        Credentials own =
                AccessConfig.of(config.values()).innerCredentials().orElse(Credentials.NONE);
        List<Map<String, String>> answers = new CopyOnWriteArrayList<>();
        try (Caller client = machine.signingWith(own).client()) {
            var calls =
                    members.stream()
                            .filter(it -> !it.equals(config.identity().address()))
                            .map(it -> settingsOf(it, client).thenAccept(answers::add));
            machine.clock().awaitEnd(Futures.allOf(calls), TIMEOUT);
        }
        return List.copyOf(answers);
    }

    private static CompletableFuture<? extends Map<String, String>> settingsOf(
            String member, Caller client) {
        return client.ask(member, RemotingCommand.request(RequestCode.GET_BROKER_CONFIG), TIMEOUT)
                .thenApply(it -> PropertiesText.read(it.requireSuccess().body()));
    }
}
