package io.apogeemq.broker.pull;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.RunsOn.IO;
import static io.apogeemq.remoting.code.RequestCode.LITE_PULL_MESSAGE;
import static io.apogeemq.remoting.code.RequestCode.PULL_MESSAGE;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.broker.flow.FlowFeature;
import io.apogeemq.broker.group.AskedSubscriptions;
import io.apogeemq.broker.subscription.Sieves;
import io.apogeemq.remoting.access.Permission;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Gives messages to consumers. */
public final class PullFeature {
    /** So many answers, and the pulls that follow them, would hold up the sends of a hand-over. */
    private static final int MANY_PULLS = 256;

    private static final Lasting<AtomicReference<LongPollTable>> LEFT_WAITING = Lasting.withPorts();

    private final AtomicReference<LongPollTable> leftWaiting; // set only between two roles
    private final PullProcessor pulls;
    private final LongPollTable longPolls;
    private final PullChecks checks;
    private final UnorderedReads unordered;
    private final PullDismissal dismissal;

    /** @param slavesRead whether there are slaves that may serve consumers of old messages */
    public PullFeature(
            Core core,
            Sieves sieves,
            AskedSubscriptions asked,
            Supplier<PullConfig> config,
            FlowFeature flow,
            BooleanSupplier slavesRead) {
        FeatureHost host = core.host();
        longPolls = new LongPollTable(config.get());
        core.holds().forgetsTopic(longPolls::onDeleted);
        host.onDisconnect(longPolls::connectionClosed);
        flow.reads().onChange(longPolls::release);
        core.offsets().afterReset(longPolls::wakeGroup);

        checks = new PullChecks(core, sieves, asked, config);
        dismissal = new PullDismissal(host.clock());
        unordered = new UnorderedReads(core);
        pulls =
                new PullProcessor(
                        core, checks, unordered, longPolls, dismissal, flow.reads(), slavesRead);
        leftWaiting = LEFT_WAITING.in(host, AtomicReference::new);
        host.onStart(
                () ->
                        Optional.ofNullable(leftWaiting.getAndSet(null))
                                .ifPresent(it -> it.passPullsTo(pulls::adopt)));
        core.stats()
                .addStatusRows(
                        () -> Map.of("apogee.pullsThrottled", String.valueOf(pulls.throttled())));
        host.serve(PULL_MESSAGE, pulls, Permission.consuming(), IO, ANY_ROLE);
        host.serve(LITE_PULL_MESSAGE, pulls, Permission.consuming(), IO, ANY_ROLE);
    }

    /** Answers the pulls that wait, at the end of a role, or leaves them to the next one. */
    public void stop(boolean consumersStay) {
        if (consumersStay && longPolls.parked() >= MANY_PULLS) {
            pulls.retire();
            longPolls.closeExceptPulls();
            leftWaiting.set(longPolls);
        } else if (consumersStay) {
            longPolls.close();
        } else {
            dismissal.dismiss(longPolls);
        }
    }

    public UnorderedReads unordered() {
        return unordered;
    }

    /** Who may read what. */
    public PullChecks checks() {
        return checks;
    }

    /** The pulls that wait for a message. */
    public LongPollTable longPolls() {
        return longPolls;
    }
}
