package io.apogeemq.admin.operations.metadata;

import io.apogeemq.admin.cluster.SettingValue;
import io.apogeemq.admin.operations.metadata.Source.Value;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.SetKeys;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.NearestName;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.node.NodeKeys;
import java.util.Optional;
import java.util.stream.Stream;

/** A value that a YAML file gives to one of the {@link SetKeys}. No mistake quotes a value, since a key of the machine may be a secret. */
record DeclaredSetting(String name, String text, Value place) {
    static Optional<DeclaredSetting> read(String name, Value place) {
        if (!SetKeys.contains(name)) {
            place.mistake(whyNot(name));
            return Optional.empty();
        }
        ConfigKey key = BrokerConfigKeys.SCHEMA.key(name).orElseThrow();
        Optional<String> text =
                place.text()
                        .map(
                                it ->
                                        key.problemWith(it.strip()).isEmpty()
                                                ? it.strip()
                                                : Source.plain(it));
        Optional<String> problem = text.flatMap(key::problemWith);
        problem.ifPresent(it -> place.mistake(key.name() + " is wrong, " + it));
        return text.filter(it -> problem.isEmpty())
                .map(it -> new DeclaredSetting(key.name(), it, place));
    }

    private static String whyNot(String name) {
        Optional<ConfigKey> known =
                BrokerConfigKeys.SCHEMA
                        .key(name)
                        .or(() -> NamesrvConfig.SCHEMA.key(name))
                        .or(
                                () ->
                                        Stream.of(NodeKeys.all())
                                                .filter(it -> it.name().equals(name))
                                                .findAny());
        if (known.isEmpty()) {
            return "unknown setting; "
                    + NearestName.to(name, SetKeys.all().stream().map(ConfigKey::name).toList())
                            .map(it -> "did you mean '" + it + "'?")
                            .orElse("docs/reference/configuration.md lists those of a replica set");
        }
        return known.get().hasEffect()
                ? "%s belongs to a machine, not to a replica set; put it into each node's %s, or the server's own config file"
                        .formatted(name, known.get().isSecret() ? "secrets.conf" : "node.conf")
                : name + " has no effect in ApogeeMQ; remove it";
    }

    /** Equal for all spellings of the value. */
    Object meaning() {
        return SettingValue.of(name, text);
    }

    boolean is(String other) {
        return meaning().equals(SettingValue.of(name, other));
    }
}
