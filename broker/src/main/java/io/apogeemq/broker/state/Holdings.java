package io.apogeemq.broker.state;

import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.protocol.growth.SettingScope;
import io.apogeemq.remoting.protocol.growth.Work;
import io.apogeemq.remoting.server.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What the features hold for topics and groups: settings, unfinished work, and how both are deleted.
 * Whatever copies, compares or deletes a topic or group asks here, and knows no feature.
 *
 * <p>Threads: features declare as they are built, for one role; then any thread asks.
 */
public final class Holdings {
    /**
     * What is about to leave the broker.
     *
     * @param topic empty: everything
     * @param closedMillis no send to it was stored later; 2^63-1 if that is not known
     */
    public record Scope(String topic, long closedMillis) {
        public boolean isAll() {
            return topic.isEmpty();
        }

        public boolean has(String other) {
            return isAll() || topic.equals(other);
        }
    }

    private final Set<String> covered = new HashSet<>();
    private final List<Function<SettingScope, Stream<Setting>>> listers = new ArrayList<>();
    private final Map<String, BiConsumer<Setting, Reply>> setters = new HashMap<>(); // by kind
    private final List<Function<Scope, Stream<Work>>> work = new ArrayList<>();
    private final List<Function<String, List<String>>> companions = new ArrayList<>();
    private final List<Function<String, List<StateEntry>>> topicEntries = new ArrayList<>();
    private final List<BiFunction<String, Boolean, List<StateEntry>>> groupEntries =
            new ArrayList<>();
    private final List<Consumer<String>> topicMemory = new ArrayList<>();
    private final List<Consumer<String>> groupMemory = new ArrayList<>();
    private final List<BiFunction<String, Set<String>, Optional<String>>> owners =
            new ArrayList<>();

    /** Names the tables and internal topics for which the declarations that follow are complete. */
    public Declaration in(String... tablesAndTopics) {
        return new Declaration(List.of(tablesAndTopics));
    }

    /** What one feature holds. Its tables and topics count as covered once it says something of them. */
    public final class Declaration {
        private final List<String> names;

        private Declaration(List<String> names) {
            this.names = names;
        }

        /** @param why there is nothing to copy, await or delete */
        public void nothing(String why) {
            if (why.isBlank()) {
                throw new IllegalArgumentException("say why " + names + " hold nothing");
            }
            covered.addAll(names);
        }

        /**
         * @param list may give more than the scope, but a drain calls it for each topic
         * @param set applies one for a super user, and validates its value. Its topic may not exist yet
         */
        public Declaration settings(
                String kind,
                Function<SettingScope, Stream<Setting>> list,
                BiConsumer<Setting, Reply> set) {
            setters.put(kind, set);
            return add(listers, list);
        }

        /** @param unfinished asked on a master's admin thread, again and again; may read the disk for a second */
        public Declaration work(Function<Scope, Stream<Work>> unfinished) {
            work.add(0, unfinished); // later features pass their messages on to earlier ones
            covered.addAll(names);
            return this;
        }

        /** @param owner given a topic and its readers: the group for which each broker makes that topic by itself */
        public Declaration madeFor(BiFunction<String, Set<String>, Optional<String>> owner) {
            return add(owners, owner);
        }

        /** @param topics those that exist only for a topic, and are deleted with it */
        public Declaration companions(Function<String, List<String>> topics) {
            return add(companions, topics);
        }

        /** @param entries go into the record that deletes a topic */
        public Declaration deletedWithTopic(Function<String, List<StateEntry>> entries) {
            return add(topicEntries, entries);
        }

        /** @param entries the same for a group; is also told whether its offsets go */
        public Declaration deletedWithGroup(BiFunction<String, Boolean, List<StateEntry>> entries) {
            return add(groupEntries, entries);
        }

        /** @param memory clears what is in no table; called under the lock of the journal, and must not wait */
        public Declaration forgetsTopic(Consumer<String> memory) {
            return add(topicMemory, memory);
        }

        public Declaration forgetsGroup(Consumer<String> memory) {
            return add(groupMemory, memory);
        }

        private <T> Declaration add(List<T> all, T part) {
            all.add(part);
            covered.addAll(names);
            return this;
        }
    }

    public boolean covers(String tableOrTopic) {
        return covered.contains(tableOrTopic);
    }

    /** In an order in which they can be set. */
    public List<Setting> settings(SettingScope scope) {
        return listers.stream().flatMap(it -> it.apply(scope)).filter(scope::has).toList();
    }

    public Optional<BiConsumer<Setting, Reply>> setter(String kind) {
        return Optional.ofNullable(setters.get(kind));
    }

    public List<Work> unfinished(Scope scope) {
        return work.stream().flatMap(it -> it.apply(scope)).filter(it -> it.count() > 0).toList();
    }

    public Optional<String> owner(String topic, Set<String> readers) {
        return owners.stream().flatMap(it -> it.apply(topic, readers).stream()).findFirst();
    }

    public List<String> withCompanions(String topic) {
        return Stream.concat(
                        Stream.of(topic),
                        companions.stream().flatMap(it -> it.apply(topic).stream()))
                .toList();
    }

    public List<StateEntry> deletingTopic(String topic) {
        return topicEntries.stream().flatMap(it -> it.apply(topic).stream()).toList();
    }

    public List<StateEntry> deletingGroup(String group, boolean withOffsets) {
        return groupEntries.stream().flatMap(it -> it.apply(group, withOffsets).stream()).toList();
    }

    public void topicDeleted(String topic) {
        topicMemory.forEach(it -> it.accept(topic));
    }

    public void groupDeleted(String group) {
        groupMemory.forEach(it -> it.accept(group));
    }
}
