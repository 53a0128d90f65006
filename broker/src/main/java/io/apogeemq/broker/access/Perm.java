package io.apogeemq.broker.access;

import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** What an account of RocketMQ 4 may do with a topic or group. Its errors quote nothing: a slip in a file can put a secret here. */
enum Perm {
    DENY,
    PUB,
    SUB,
    PUB_SUB;

    static Perm parse(String text) {
        return switch (text.replace(" ", "").toUpperCase(Locale.ROOT)) {
            case "DENY" -> DENY;
            case "PUB" -> PUB;
            case "SUB" -> SUB;
            case "PUB|SUB", "SUB|PUB" -> PUB_SUB;
            default -> throw invalid("a permission is DENY, PUB, SUB or PUB|SUB");
        };
    }

    /** Reads {@code name=PERM}. */
    static Map.Entry<String, Perm> parseEntry(String text) {
        String[] parts = text.split("=", -1);
        String name = parts[0].strip();
        if (parts.length != 2 || !name.matches("[!-~&&[^*,]]{1," + Resource.MAX_NAME_CHARS + "}")) {
            throw invalid(
                    "write each entry like orders=PUB|SUB, with the whole name of one topic or group");
        }
        return Map.entry(name, parse(parts[1]));
    }

    /** Reads entries that are separated by commas. */
    static Map<String, Perm> parseEntries(String list) {
        Map<String, Perm> perms = new LinkedHashMap<>();
        for (String text : list.split(",", -1)) {
            if (!text.isBlank()) {
                Map.Entry<String, Perm> entry = parseEntry(text);
                perms.put(entry.getKey(), entry.getValue());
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

    private static MqException invalid(String problem) {
        return new MqException(ErrorCategory.CALLER, problem);
    }
}
