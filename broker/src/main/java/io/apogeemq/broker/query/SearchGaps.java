package io.apogeemq.broker.query;

import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.store.query.QueryResult;
import java.util.LinkedHashSet;
import java.util.Set;

/** Why a search may have left out messages. Its answer says that in the remark. Confined to one request. */
public final class SearchGaps {
    private final Set<String> reasons = new LinkedHashSet<>();

    /** Ignores an empty reason. */
    public void add(String reason) {
        if (!reason.isEmpty()) {
            reasons.add(reason);
        }
    }

    public void addLackOfRoom() {
        add("older messages did not fit into the answer: name an earlier time");
    }

    /** @throws RequestRefused if the search was cut, because Apache's tools show no remark */
    public void requireWhole(QueryResult result) {
        if (result.isCut()) {
            throw RequestRefused.illegalOperation(
                    "the search has met its limit, because too many messages have this key or its hash: name a shorter time");
        }
        if (result.lacksRoom()) {
            addLackOfRoom();
        }
    }

    /** Null if there is nothing to say. A full answer promises no more than its newest messages. */
    public String remark(boolean isFull) {
        return isFull || reasons.isEmpty() ? null : String.join("; ", reasons);
    }

    /** For the end of a text that says that nothing was found. */
    public String asSuffix() {
        return reasons.isEmpty() ? "" : ", but " + remark(false);
    }
}
