package io.apogeemq.broker.standby;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.replication.Standbys;
import io.apogeemq.broker.site.Site;
import io.apogeemq.broker.site.SiteChanges;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import io.apogeemq.remoting.protocol.replica.SiteStatus;
import io.apogeemq.remoting.protocol.replica.SiteSwitch;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps two sites that reach each other from both being active: the one with the earlier switch becomes a standby.
 * Each active master without a standby looks for the other one, because a site with an empty disk knows of none, and a
 * link may work in one direction only.
 *
 * <p>Threads: the admin executor, of which it takes one thread at most.
 */
public final class SiteFence {
    private static final Logger log = LoggerFactory.getLogger(SiteFence.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** A lost standby site must not keep the active one from starting. */
    private static final Duration PATIENCE_AT_START = Duration.ofSeconds(3);

    /** The master of the other site, while it is active too. */
    private record Rival(String address, SiteStatus status) {}

    private final FeatureHost host;
    private final Site site;
    private final ActiveSite other;
    private final SiteChanges changes;
    private final AtomicBoolean isLooking = new AtomicBoolean();
    private volatile String seen = "not connected"; // written by: admin
    private volatile boolean hasRival; // the same

    /**
     * Call before any feature that appends. A failover does not wait for the other site.
     *
     * @throws Site.NotActive if the other site has taken over while this broker was away
     */
    public SiteFence(FeatureHost host, Site site, SiteChanges changes) {
        this.host = host;
        this.site = site;
        this.other = new ActiveSite(host, site);
        this.changes = changes;
        if (host.isMaster() && !host.hasPredecessor() && site.expectsStandby()) {
            var found = CompletableFuture.supplyAsync(this::findRival, host.admin());
            host.clock().awaitEnd(found, PATIENCE_AT_START);
            Optional<SiteSwitch> later = found.getNow(Optional.empty()).flatMap(this::laterSwitch);
            if (later.isPresent()) {
                warnReplaced(later.get());
                throw Site.NotActive.after(later.get());
            }
        }
    }

    /** A master that meets its first standby in this term needs no watch: that one reaches it after a promotion. */
    void watch(Standbys standbys) {
        if (host.isMaster() && !site.otherNameServers().isEmpty()) {
            host.every(INTERVAL, "other-site", () -> look(standbys), host.admin());
        }
    }

    /** Makes this master a standby, unless it knows a later switch. */
    void giveWay(SiteSwitch replaced) {
        if (site.replace(replaced)) {
            warnReplaced(replaced);
            changes.resign();
        }
    }

    Map<String, String> rows(Standbys standbys) {
        return host.isMaster() && isMissing(standbys)
                ? Map.of(
                        StatusKeys.STANDBY_MISSING,
                        seen,
                        StatusKeys.OTHER_SITE_ACTIVE,
                        Boolean.toString(hasRival))
                : Map.of();
    }

    private boolean isMissing(Standbys standbys) {
        return site.expectsStandby() && standbys.status().isEmpty();
    }

    private void look(Standbys standbys) {
        if (isMissing(standbys) && isLooking.compareAndSet(false, true)) {
            try {
                Optional<Rival> rival = findRival();
                rival.ifPresent(
                        it -> laterSwitch(it).ifPresentOrElse(this::giveWay, () -> stop(it)));
                hasRival = rival.isPresent();
            } finally {
                isLooking.set(false);
            }
        }
    }

    private Optional<Rival> findRival() {
        if (site.otherNameServers().isEmpty()) {
            return Optional.empty();
        }
        try {
            String address = other.master().address();
            other.requireSameCluster(address);
            SiteStatus status =
                    WireJson.read(
                            other.status(address, CommandHeader.EMPTY).body(), SiteStatus.class);
            seen =
                    "'"
                            + address
                            + "' says: "
                            + status.following().map(SiteStatus.Following::state).orElse("active");
            // A master that has just resigned shows its switch before its new role.
            SiteSwitch last = status.lastSwitch();
            boolean isActive =
                    !status.isStandby()
                            && (last.step() == SiteSwitch.Step.NONE || last.isPromotion());
            return Optional.of(new Rival(address, status)).filter(it -> isActive);
        } catch (IOException | RuntimeException e) { // another process may answer anything
            seen = String.valueOf(e.getMessage());
            return Optional.empty();
        }
    }

    private Optional<SiteSwitch> laterSwitch(Rival rival) {
        return Optional.of(rival.status.lastSwitch())
                .filter(it -> it.isLaterThan(site.lastSwitch()) && !it.site().equals(site.name()))
                .map(it -> it.forReplacedSite(site.otherNameServers()));
    }

    private void stop(Rival rival) {
        SiteSwitch own = site.lastSwitch();
        try {
            if (own.isPromotion() && own.isLaterThan(rival.status.lastSwitch())) {
                other.handOver(rival.address, own.forReplacedSite(host.nameServers()));
            }
        } catch (IOException e) {
            seen = e.getMessage();
        }
    }

    private static void warnReplaced(SiteSwitch replaced) {
        log.warn(
                "another site has taken over, this one takes no messages and keeps its log until 'mqadmin standbyRejoin' activeSite={}",
                replaced.site());
    }
}
