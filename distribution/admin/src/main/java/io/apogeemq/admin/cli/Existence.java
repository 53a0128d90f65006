package io.apogeemq.admin.cli;

import io.apogeemq.admin.operations.group.GroupEdit;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.json.JsonOut;
import java.util.function.Predicate;

/**
 * Whether there was anything to delete or update. Servers confirm a deletion either way, and scripts rely on
 * that, so a command asks first and only warns.
 */
public enum Existence {
    PRESENT,
    ABSENT,
    /** A server did not tell. The right to delete does not include the right to look. */
    UNKNOWN;

    /** Asks the servers until one has it. */
    public static Existence on(Targets servers, Predicate<String> hasIt) {
        try {
            return servers.addresses().stream().anyMatch(hasIt) ? PRESENT : ABSENT;
        } catch (MqException e) {
            return UNKNOWN;
        }
    }

    public void write(JsonOut json) {
        if (this != UNKNOWN) {
            json.member("existed", this == PRESENT);
        }
    }

    /** An update creates what it does not find, and RocketMQ's text for both is the same. */
    public static void noteCreated(Invocation call, String kind, String name) {
        String place = call.arguments().text("brokerAddr").map(it -> " on " + it).orElse("");
        call.warn("note: %s '%s' is new%s, and was created".formatted(kind, name, place));
    }

    /** Call before a change that may create its group on the way, and run the result after it. */
    public static Runnable noteOfNewGroup(Invocation call, Targets servers, String group) {
        Predicate<String> hasIt = it -> GroupEdit.exists(call.admin(), it, group);
        boolean wasAbsent = on(servers, hasIt) == ABSENT;
        return () -> {
            if (wasAbsent && on(servers, hasIt) == PRESENT) {
                noteCreated(call, "group", group);
            }
        };
    }

    /** @param what follows the words "there was no" */
    public void warnIfAbsent(Invocation call, String what) {
        if (this == ABSENT) {
            call.warn("warning: there was no " + what);
        }
    }
}
