package io.apogeemq.broker.replication;

import io.apogeemq.broker.replication.LogComparison.Result;
import io.apogeemq.broker.site.Site;
import io.apogeemq.store.MessageStore;
import java.io.IOException;

/** What an operator's consent, or its lack, means for a site that has compared its log with the active one. */
final class Rejoining {
    private Rejoining() {}

    /** @throws IOException if the site was replaced. Even if this log has nothing to lose, that of a slave may have */
    static Result decide(Result compared, Site site, MessageStore store) throws IOException {
        long first = store.replicaLog().firstOffset();
        if (site.isReplaced()) {
            throw new IOException(
                    "site '"
                            + site.lastSwitch().site()
                            + "' has taken over, and "
                            + lack(compared, first, store.offsets().max())
                            + ". This site keeps its log, and copies nothing until 'mqadmin standbyRejoin'");
        }
        if (!site.isStandby() || !compared.equals(LogComparison.foreign())) {
            return compared;
        }
        // A site that has taken messages on an empty disk shares no record with the other one.
        return site.mayDiscard()
                ? new Result.StartOver(first)
                : new Result.Foreign("it has none of our messages. " + Standbys.CHOICE);
    }

    private static String lack(Result compared, long first, long end) {
        if (compared instanceof Result.Follow || first == end) {
            return "lacks nothing of this log";
        }
        long from = compared instanceof Result.Truncate it ? it.logEnd() : first;
        return "lacks '" + (end - from) + "' bytes of this log, from offset '" + from + "' on";
    }
}
