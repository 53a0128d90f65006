package io.apogeemq.store.file;

import java.util.HashSet;
import java.util.Set;

/**
 * Who has yet to read the oldest file of a log.
 *
 * @param names for operators; empty if nobody has to
 * @param clientIds those of their connected members, which must be able to send while they catch up
 */
public record LogHolders(String names, Set<String> clientIds) {

    public static final LogHolders NONE = new LogHolders("", Set.of());

    public LogHolders {
        clientIds = Set.copyOf(clientIds);
    }

    /** Ends the text of a refusal; may be empty. */
    public String cause() {
        return names.isEmpty() ? "" : "; the oldest files are held by " + names;
    }

    /** Together with those of another log. */
    public LogHolders and(LogHolders other) {
        Set<String> ids = new HashSet<>(clientIds);
        ids.addAll(other.clientIds);
        String comma = names.isEmpty() || other.names.isEmpty() ? "" : ", ";
        return new LogHolders(names + comma + other.names, ids);
    }
}
