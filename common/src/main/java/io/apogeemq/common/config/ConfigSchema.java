package io.apogeemq.common.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * All keys of one program: reads, validates and documents its settings.
 *
 * <p>Threads: immutable.
 */
public final class ConfigSchema {

    /** A schema with this key tolerates unknown keys at start; one without it is always strict. */
    public static final ConfigKey STRICT =
            ConfigKey.bool("strictConfig").means("every unknown key stops the start").build();

    /** RocketMQ's keys with a prefix, for which the operator must set another one. */
    record Replaced(String prefix, ConfigKey by, String advice) {}

    /** The keys under one heading of the reference. */
    record Section(String title, List<ConfigKey> keys) {}

    private final List<Section> sections;
    private final Map<String, ConfigKey> byName;
    private final Map<String, ConfigKey> byOldName;
    private final Map<String, ConfigKey> byArgumentName;
    private final List<ConfigKey> critical;
    private final List<Replaced> replaced;

    private ConfigSchema(Builder from) {
        this.sections = List.copyOf(from.sections);
        this.byName = new LinkedHashMap<>(from.byName);
        this.byOldName = Map.copyOf(from.byOldName);
        this.byArgumentName = Map.copyOf(from.byArgumentName);
        this.critical = List.copyOf(from.critical);
        this.replaced = List.copyOf(from.replaced);
    }

    public static Builder builder() {
        return new Builder();
    }

    /** A builder that begins with all keys and rules of this schema. */
    public Builder toBuilder() {
        Builder more = new Builder();
        sections.forEach(it -> more.section(it.title).add(it.keys.toArray(ConfigKey[]::new)));
        more.byOldName.putAll(byOldName);
        more.byArgumentName.putAll(byArgumentName);
        more.critical.addAll(critical);
        more.replaced.addAll(replaced);
        return more;
    }

    /** Finds a key by its current or former name. */
    public Optional<ConfigKey> key(String name) {
        return Optional.ofNullable(byName.getOrDefault(name, byOldName.get(name)));
    }

    /** See {@link Builder#alsoOnCommandLine}. */
    Optional<ConfigKey> keyOfArgument(String name) {
        return Optional.ofNullable(byArgumentName.get(name));
    }

    /** All keys, including those without effect, in order of declaration. */
    public List<ConfigKey> keys() {
        return List.copyOf(byName.values());
    }

    /** Creates a resolver for the settings of one start. */
    public ConfigResolver resolver() {
        return new ConfigResolver(this);
    }

    /**
     * Returns the values after a change at run time. The caller checks whether each key may change:
     * {@link ConfigKey#isReloadable}.
     *
     * @throws ConfigException if a key is unknown or a value invalid
     */
    public ConfigValues update(ConfigValues current, Map<String, String> changes) {
        return new ConfigResolver(this).update(current, changes);
    }

    /** The key with the most similar name, if any is similar enough. */
    public Optional<ConfigKey> nearest(String name) {
        return NearestName.to(name, byName.keySet()).map(byName::get);
    }

    /** The critical key that an unknown name misspells. */
    Optional<ConfigKey> nearlyCritical(String name) {
        return critical.stream()
                .filter(key -> NearestName.isNearMiss(name, key.name()))
                .findFirst();
    }

    Optional<Replaced> replaced(String name) {
        return replaced.stream()
                .filter(it -> name.regionMatches(true, 0, it.prefix, 0, it.prefix.length()))
                .findFirst();
    }

    List<Section> sections() {
        return sections;
    }

    List<ConfigKey> critical() {
        return critical;
    }

    /** Builds a schema. Threads: confined to its creator. */
    public static final class Builder {
        private final List<Section> sections = new ArrayList<>();
        private final Map<String, ConfigKey> byName = new LinkedHashMap<>();
        private final Map<String, ConfigKey> byOldName = new HashMap<>();
        private final Map<String, ConfigKey> byArgumentName = new HashMap<>();
        private final List<ConfigKey> critical = new ArrayList<>();
        private final List<Replaced> replaced = new ArrayList<>();

        private Builder() {}

        /** Starts a section; later keys belong to it. */
        public Builder section(String title) {
            sections.add(new Section(title, new ArrayList<>()));
            return this;
        }

        /**
         * @throws IllegalArgumentException if a key with that name exists
         */
        public Builder add(ConfigKey... keys) {
            if (sections.isEmpty()) {
                section("");
            }
            for (ConfigKey key : keys) {
                if (byName.putIfAbsent(key.name(), key) != null) {
                    throw new IllegalArgumentException(
                            "config key '" + key + "' is declared twice");
                }
                sections.get(sections.size() - 1).keys.add(key);
            }
            return this;
        }

        /** Keys whose default can cost data or open access: a misspelling stops the start. */
        public Builder critical(ConfigKey... keys) {
            critical.addAll(List.of(keys));
            return this;
        }

        /** Unknown keys with the prefix stop the start with the advice, unless {@code by} is set. */
        public Builder replaced(String prefix, ConfigKey by, String advice) {
            replaced.add(new Replaced(prefix, by, advice));
            return this;
        }

        /** Accepts a former name of the key. */
        public Builder renamed(String oldName, ConfigKey key) {
            byOldName.put(oldName, key);
            return this;
        }

        /** Accepts another name in {@code key=value} arguments. In a file it is unknown. */
        public Builder alsoOnCommandLine(String otherName, ConfigKey key) {
            byArgumentName.put(otherName, key);
            return this;
        }

        /** RocketMQ keys that are accepted but have no effect, all for the same reason. */
        public Builder withoutEffect(String why, String... names) {
            for (String name : names) {
                add(ConfigKey.withoutEffect(name, why));
            }
            return this;
        }

        public ConfigSchema build() {
            return new ConfigSchema(this);
        }
    }
}
