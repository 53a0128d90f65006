package io.apogeemq.broker.replication;

import io.apogeemq.broker.failover.Leadership;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.site.Site;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.protocol.replica.SiteStatus;
import io.apogeemq.store.MessageStore;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The standby that is connected to this master. It has a set of its own, which no acknowledgement, election or
 * retention looks at.
 *
 * <p>Threads: safe for any thread.
 */
public final class Standbys {
    private static final Logger log = LoggerFactory.getLogger(Standbys.class);

    /** There is one other site, so a new connection replaces the old one. */
    static final long ID = -2;

    /** The field of ATTACH_STANDBY with the name of the standby's site. */
    static final String SITE_FIELD = "site";

    private static final String NAME_SERVERS_FIELD = "nameServers";

    /** The field by which a standby tells its slaves to give up what it lacks. */
    static final String DISCARD_FIELD = "discard";

    /** For messages that only the standby has. Both sites show it, so it says neither "here" nor "there". */
    public static final String CHOICE =
            "'mqadmin salvage' copies them to the active site."
                    + " To keep the standby's log instead, stop the active site and run 'mqadmin standbyPromote --force' at the standby site."
                    + " 'mqadmin standbyRejoin' gives them up";

    private static final ReplicationConfig NOT_AWAITED =
            new ReplicationConfig(false, 1, false, Duration.ofMinutes(1));

    private final Site site;
    private final Leadership leadership;
    private final InSyncSet connected;

    Standbys(Site site, Leadership leadership, MessageStore store, Clock clock) {
        this.site = site;
        this.leadership = leadership;
        this.connected =
                new InSyncSet(
                        NOT_AWAITED,
                        () -> 1,
                        Leadership.CONFIGURED,
                        store,
                        address -> false,
                        clock);
    }

    /** @throws RequestRefused if a broker of that site must not copy this log */
    void admit(String other) {
        requireOtherName(site, other);
        // The other site would cut its log to the end of this one.
        if (site.isStandby() && !site.lastSwitch().isHandedTo(other)) {
            throw RequestRefused.unavailable(
                    "site '" + site.name() + "' is a standby too, promote one of the two");
        }
        leadership.onChange().run(); // another broker has this log now
    }

    /** What a standby says about its site in ATTACH_STANDBY. */
    static CommandHeader introduction(FeatureHost host, Site site) {
        return out -> {
            out.put(SITE_FIELD, site.name());
            out.put(NAME_SERVERS_FIELD, String.join(";", host.nameServers()));
        };
    }

    /** Call only if the logs are equal: a record would keep this master from fetching an end that it has lost. */
    void remember(HeaderFields introduction, String address) {
        String listed = introduction.stringOr(NAME_SERVERS_FIELD, "");
        try {
            site.rememberStandby(
                    listed.isEmpty() ? List.of() : List.of(listed.split(";")), address);
        } catch (RequestRefused e) { // a full disk must not keep the standby from copying
            log.warn(
                    "the standby can't be remembered until it connects again why={}",
                    e.getMessage());
        }
    }

    public static void requireOtherName(Site site, String other) {
        if (other.equals(site.name())) {
            throw RequestRefused.invalid(
                    "both sites are named '" + other + "': set siteName on the brokers of one");
        }
    }

    InSyncSet connected() {
        return connected;
    }

    /** False if another master may have confirmed messages of which this one knows nothing. */
    boolean isOnlyMaster() {
        return !site.isStandby() && leadership.isCurrent().getAsBoolean();
    }

    public List<SiteStatus.Standby> status() {
        return connected.status().replicas().stream()
                .map(
                        it ->
                                new SiteStatus.Standby(
                                        it.address(), it.bytesBehind(), it.millisBehind()))
                .toList();
    }
}
