package io.apogeemq.common.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** What an operator may want to mend in settings that work. Threads: filled by one, then read. */
final class ConfigNotices {
    private static final int MAX_DOUBTS = 100;

    private final List<String> doubts = new ArrayList<>();
    private final Set<String> renamed = new LinkedHashSet<>();
    private final Map<String, Set<String>> withoutEffect = new LinkedHashMap<>(); // by reason
    private final Map<String, String> ignoredTexts = new LinkedHashMap<>(); // by name

    private int doubtCount;

    /** Notes a line that may not do what its author meant. The text can cost a search. */
    void doubt(Supplier<ConfigProblem> problem) {
        if (doubtCount++ < MAX_DOUBTS) {
            doubts.add(problem.get().message());
        }
    }

    void renamed(String oldName, ConfigKey key) {
        renamed.add(oldName + " (now " + key + ")");
    }

    String ignoredText(String name) {
        return ignoredTexts.getOrDefault(name, "");
    }

    void withoutEffect(ConfigKey key, String text) {
        ignoredTexts.put(key.name(), text);
        withoutEffect.computeIfAbsent(key.meaning(), why -> new LinkedHashSet<>()).add(key.name());
    }

    Optional<String> warning() {
        String more =
                doubtCount > MAX_DOUBTS ? " | and " + (doubtCount - MAX_DOUBTS) + " more" : "";
        return doubts.isEmpty() ? Optional.empty() : Optional.of(String.join(" | ", doubts) + more);
    }

    List<String> keysWithoutEffect() {
        List<String> lines = new ArrayList<>();
        withoutEffect.forEach(
                (why, names) -> names.forEach(name -> lines.add(name + " (" + why + ")")));
        return lines;
    }

    /** One line for all of them. */
    Optional<String> text() {
        List<String> parts = new ArrayList<>();
        warning().ifPresent(parts::add);
        if (!renamed.isEmpty()) {
            parts.add("config keys with an old name: " + String.join(", ", renamed));
        }
        if (!withoutEffect.isEmpty()) {
            List<String> groups = new ArrayList<>();
            withoutEffect.forEach(
                    (why, names) -> groups.add(String.join(", ", names) + " (" + why + ")"));
            parts.add("config keys without effect: " + String.join("; ", groups));
        }
        return parts.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", parts));
    }
}
