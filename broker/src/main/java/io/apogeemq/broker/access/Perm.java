package io.apogeemq.broker.access;

import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** What an account of RocketMQ 4 may do with a topic or group. Its errors quote nothing: a slip in a file can put a secret here. */
enum Perm {
    DENY,
    PUB,
    SUB,
    PUB_SUB;

    static final String CHOICES = "a permission is DENY, PUB, SUB or PUB|SUB";

    private static final Pattern NAME =
            Pattern.compile("[!-~&&[^,]]{1," + Resource.MAX_NAME_CHARS + "}");

    static Perm parse(String text) {
        return find(text).orElseThrow(() -> invalid(CHOICES));
    }

    static Optional<Perm> find(String text) {
        return switch (text.replace(" ", "").toUpperCase(Locale.ROOT)) {
            case "DENY" -> Optional.of(DENY);
            case "PUB" -> Optional.of(PUB);
            case "SUB" -> Optional.of(SUB);
            case "PUB|SUB", "SUB|PUB" -> Optional.of(PUB_SUB);
            default -> Optional.empty();
        };
    }

    /** Splits {@code name=PERM}. */
    static Map.Entry<String, String> splitEntry(String text) {
        String[] parts = text.split("=", -1);
        String name = parts[0].strip();
        if (parts.length != 2 || !NAME.matcher(name).matches()) {
            throw invalidEntry();
        }
        return Map.entry(name, parts[1]);
    }

    /** RocketMQ 4 takes such a name literally, so its entry applies to no topic or group. */
    static boolean isPattern(String name) {
        return name.contains("*");
    }

    /** Reads the entries of a request, which are separated by commas. */
    static Map<String, Perm> parseEntries(String list) {
        Map<String, Perm> perms = new LinkedHashMap<>();
        for (String text : list.split(",", -1)) {
            if (!text.isBlank()) {
                Map.Entry<String, String> entry = splitEntry(text);
                if (isPattern(entry.getKey())) {
                    throw invalidEntry();
                }
                perms.put(entry.getKey(), parse(entry.getValue()));
            }
        }
        return perms;
    }

    static List<String> texts(Map<String, Perm> perms) {
        return perms.entrySet().stream().map(it -> it.getKey() + "=" + it.getValue()).toList();
    }

    /** SUB also covers queries for messages, and offsets. */
    Set<Action> actions() {
        return switch (this) {
            case DENY -> Set.of();
            case PUB -> Set.of(Action.PUB);
            case SUB -> Set.of(Action.SUB, Action.GET);
            case PUB_SUB -> Set.of(Action.PUB, Action.SUB, Action.GET);
        };
    }

    @Override
    public String toString() {
        return name().replace('_', '|');
    }

    private static MqException invalidEntry() {
        return invalid(
                "write each entry like orders=PUB|SUB, with the whole name of one topic or group");
    }

    private static MqException invalid(String problem) {
        return new MqException(ErrorCategory.CALLER, problem);
    }
}
