package io.apogeemq.broker.standby;

import io.apogeemq.broker.failover.Master;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.replication.Follower;
import io.apogeemq.broker.replication.LogComparison;
import io.apogeemq.broker.replication.LogComparison.Result;
import io.apogeemq.broker.replication.Standbys;
import io.apogeemq.broker.site.Site;
import io.apogeemq.store.MessageStore;
import java.io.IOException;
import java.util.Optional;

/** How a standby joins the active site: whom it follows, and what an operator's consent, or its lack, means for its log. */
public final class Rejoining implements Follower.Lookup {
    private final Site site;
    private final MessageStore store;
    private final ActiveSite active;

    public Rejoining(FeatureHost host, Site site) {
        this.site = site;
        this.store = host.store();
        this.active = new ActiveSite(host, site);
    }

    @Override
    public Optional<Master> get() throws IOException {
        return Optional.of(active.master());
    }

    /** @throws IOException if the site was replaced. Even if this log has nothing to lose, that of a slave may have */
    @Override
    public Result decide(Result compared) throws IOException {
        long first = store.replicaLog().firstOffset();
        if (site.isReplaced()) {
            throw new IOException(
                    "site '"
                            + site.lastSwitch().site()
                            + "' has taken over, and "
                            + lack(compared, first, store.offsets().max())
                            + ". This site keeps its log, and copies nothing until 'mqadmin salvage' or 'mqadmin standbyRejoin'");
        }
        if (compared instanceof Result.Follow && site.mayDiscard()) {
            site.rejoinedAt(store.offsets().max());
        }
        if (!compared.equals(LogComparison.foreign())) {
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
