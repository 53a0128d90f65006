package io.apogeemq.server;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.GrpcKeys;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigProblem;
import io.apogeemq.common.config.ConfigResolver;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.access.AccessKeys;
import io.apogeemq.server.ServerProgram.Start;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What a broker with a gateway takes from {@code rmq-proxy.json}: the port and the name servers, unless
 * it has its own. RocketMQ calls this the local mode of its proxy.
 *
 * @param values the settings in that file
 */
record LocalProxy(String file, ConfigValues values) {
    static final LocalProxy WITHOUT_FILE =
            new LocalProxy("", ProxyKeys.SCHEMA.resolver().resolve());

    private static final List<ConfigKey> SWITCHES =
            List.of(
                    AccessKeys.AUTHENTICATION_ENABLED,
                    AccessKeys.AUTHORIZATION_ENABLED,
                    ProxyKeys.ENABLE_ACL);
    private static final List<ConfigKey> USUAL =
            List.of(ProxyKeys.GRPC_PORT, ProxyKeys.NAMESRV_ADDR, ProxyKeys.MODE, ProxyKeys.CLUSTER);

    /** Reads the file, and warns of the keys that have no effect. */
    static LocalProxy read(Start start) {
        Optional<Path> file = ProxyFile.named(start).or(() -> ProxyFile.find(start));
        if (file.isEmpty()) {
            return WITHOUT_FILE;
        }
        String name = file.get().toString();
        Map<String, String> settings = ProxyFile.settings(file.get(), start.warnings()::add);
        Set<String> ignored = new TreeSet<>(settings.keySet());
        Stream.concat(USUAL.stream(), SWITCHES.stream())
                .map(ConfigKey::name)
                .forEach(ignored::remove);
        if (!ignored.isEmpty()) {
            start.warnings()
                    .add(
                            "a broker's gateway follows the broker's settings, and ignores these of '%s': %s"
                                    .formatted(
                                            name,
                                            String.join(", ", ignored).replaceAll("\\p{Cc}", "?")));
        }
        return new LocalProxy(name, ProxyKeys.SCHEMA.resolver().file(name, settings).resolve());
    }

    ConfigValues brokerSettings(Start start) {
        ConfigKey nameServers = BrokerConfigKeys.NAMESRV_ADDR;
        ConfigValues own = start.withNameServers(() -> withPort(start), nameServers);
        if (own.isSet(nameServers) || !values.isSet(ProxyKeys.NAMESRV_ADDR)) {
            return own;
        }
        return withPort(start)
                .fallback("-pc", nameServers, values.text(ProxyKeys.NAMESRV_ADDR))
                .resolve();
    }

    private ConfigResolver withPort(Start start) {
        ConfigResolver settings = start.brokerSettings();
        return values.isSet(ProxyKeys.GRPC_PORT)
                ? settings.fallback("-pc", GrpcKeys.PORT, values.text(ProxyKeys.GRPC_PORT))
                : settings;
    }

    /** Throws {@link ConfigException} if the file asks for more access control than the broker has. */
    void requireAccessControl(ConfigValues broker) {
        List<ConfigProblem> problems =
                SWITCHES.stream()
                        .filter(values::bool)
                        .flatMap(key -> ProxyFile.unmet(file, key.name(), broker).stream())
                        .toList();
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
    }
}
