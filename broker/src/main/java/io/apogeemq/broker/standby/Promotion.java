package io.apogeemq.broker.standby;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.site.Site;
import io.apogeemq.broker.site.SiteChanges;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.protocol.replica.SiteStatus;
import io.apogeemq.remoting.protocol.replica.SiteSwitch;
import io.apogeemq.remoting.protocol.replica.SiteSwitch.Step;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a standby the active master. Each request takes the next step, so an interrupted switch is continued by
 * asking again.
 *
 * <pre>
 * the other site's master                      step
 *   is active                                    ask it to hand over
 *   has handed over, and has a longer log        none, the log is on its way
 *   has handed over, and its whole log is here   promote
 *   is another standby, or does not answer       promote if forced
 * </pre>
 *
 * The standby gets only confirmed bytes. So when it has the hand-over, every broker that the other site could elect
 * has it too.
 *
 * <p>Threads: the admin executor.
 */
final class Promotion {
    private static final Logger log = LoggerFactory.getLogger(Promotion.class);

    private final FeatureHost host;
    private final Site site;
    private final ActiveSite active;
    private final StandbyWatch watch;
    private final BooleanSupplier hasTables;
    private final BooleanSupplier mayLackArchived;
    private final SiteChanges changes;

    Promotion(
            FeatureHost host,
            Site site,
            ActiveSite active,
            StandbyWatch watch,
            BooleanSupplier hasTables,
            BooleanSupplier mayLackArchived,
            SiteChanges changes) {
        this.host = host;
        this.site = site;
        this.active = active;
        this.watch = watch;
        this.hasTables = hasTables;
        this.mayLackArchived = mayLackArchived;
        this.changes = changes;
    }

    /** @throws RequestRefused if the next step is not possible */
    void advance(boolean isForced) {
        String address;
        SiteStatus other;
        try {
            address = active.master().address();
            other = watch.ask(address);
        } catch (IOException e) {
            requireSilence(e.getMessage());
            force(isForced, e.getMessage());
            return;
        }
        if (!other.isStandby()) {
            requireReady(address, isForced);
            handOver(address);
        } else if (!other.lastSwitch().isHandedTo(site.name())) {
            force(isForced, "site '" + other.site() + "' is a standby too");
        } else if (site.lastSwitch().equals(other.lastSwitch())
                && host.store().offsets().max() >= other.logEnd()) {
            promote(Step.TAKEN_OVER, host.clock().millis());
        }
    }

    /** The link outlasts the name servers. A hand-over needs them, because it ends the link. */
    private void requireSilence(String why) {
        Optional<String> answering = watch.answeringMaster();
        if (answering.isPresent()) {
            throw RequestRefused.unavailable(
                    "master '"
                            + answering.get()
                            + "' of the other site runs; try again when its NameServers name it, or stop it: "
                            + why);
        }
    }

    private void requireReady(String address, boolean isForced) {
        SiteStatus.Following now = watch.status();
        String obstacle = "";
        if (!now.isConnected()) {
            obstacle = "this standby does not follow it: " + now.state();
        } else if (!hasTables.getAsBoolean() || now.isFarBehind()) {
            obstacle =
                    "this standby is still catching up, 'mqadmin standbyStatus' shows how far it is";
        } else if (!isForced && !now.problems().isEmpty()) {
            obstacle = now.problems().get(0) + ". Correct that, or add --force";
        }
        if (!obstacle.isEmpty()) {
            throw RequestRefused.invalid("master '" + address + "' is active, and " + obstacle);
        }
    }

    private void handOver(String address) {
        try {
            active.handOver(
                    address,
                    SiteSwitch.to(
                            Step.HANDED_OVER,
                            site.name(),
                            host.nameServers(),
                            site.otherNameServers()));
        } catch (IOException e) {
            throw RequestRefused.unavailable(
                    "the hand-over is not confirmed, repeat the command: " + e.getMessage());
        }
    }

    private void force(boolean isForced, String why) {
        if (!isForced) {
            throw RequestRefused.unavailable(
                    "the other site can't hand over: "
                            + why
                            + ". If it takes no messages and will not, add --force");
        }
        log.warn("promoting this standby without a hand-over why={}", why);
        promote(Step.FORCED, mayLackArchived.getAsBoolean() ? 0 : watch.completeMillis());
    }

    private void promote(Step step, long completeMillis) {
        changes.promote(
                new SiteSwitch(
                        step,
                        site.name(),
                        host.nameServers(),
                        site.otherNameServers(),
                        host.store().offsets().max(),
                        completeMillis));
    }
}
