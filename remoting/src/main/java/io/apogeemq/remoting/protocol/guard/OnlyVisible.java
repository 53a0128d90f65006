package io.apogeemq.remoting.protocol.guard;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Our tools add this field to some of RocketMQ's requests. A user with rights on a part of the cluster then gets that
 * part, and no refusal. RocketMQ's tools never send it, so they can't take a part for the whole.
 */
public final class OnlyVisible {
    /** Also the key that marks a broker's settings or status as a part. */
    public static final String NAME = "onlyVisible";

    public static final CommandHeader HEADER = out -> out.put(NAME, "true");

    private OnlyVisible() {}

    public static boolean isAskedIn(RemotingCommand request) {
        return request.fields().has(NAME);
    }

    /** The rows with these keys, and the mark. */
    public static SortedMap<String, String> part(Map<String, String> rows, Set<String> keys) {
        SortedMap<String, String> part = new TreeMap<>(rows);
        part.keySet().retainAll(keys);
        part.put(NAME, "true");
        return part;
    }

    public static boolean isPart(Map<String, String> rows) {
        return rows.containsKey(NAME);
    }
}
