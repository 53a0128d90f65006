package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireEnum;
import java.util.List;

/**
 * A node that does not keep up with the others, as the leader of the controllers sees it.
 *
 * @param seenBy the nodes whose masters have dropped its slaves as too slow
 * @param isConfirmed whether the node itself is the cause; otherwise that may be its link to {@code seenBy}
 */
public record SickNode(String name, Symptom symptom, List<String> seenBy, boolean isConfirmed)
        implements BoundBody {

    /** What is wrong with a node. */
    public enum Symptom {
        /** It reports a write to its disk that does not return. */
        HUNG,
        /** It sends heartbeats, but its slaves are late. */
        SLOW,
        /** Its flushes take far longer than those of its peers. */
        SLOW_DISK,
        /** Its slaves stopped answering without closing their connections, and no heartbeat arrives. */
        SILENT;

        /** A later release may know others. */
        public static Symptom named(String name) {
            return WireEnum.constantOr(name, SLOW);
        }
    }

    public SickNode {
        seenBy = List.copyOf(seenBy);
    }
}
