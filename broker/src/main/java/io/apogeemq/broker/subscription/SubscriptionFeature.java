package io.apogeemq.broker.subscription;

import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.protocol.inspect.SetAside;
import io.apogeemq.store.retention.LogHolds;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** Lets the members of a group differ in their subscriptions. A slave keeps the tables, and sets nothing aside. */
public final class SubscriptionFeature {

    private static final Lasting<AsideTable> ASIDE = new Lasting<>();
    private static final Lasting<DisputeTable> DISPUTES = new Lasting<>();
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** Finds the topic from which a group pops the retries of a topic; empty if it pulls them. */
    public interface PopRetryTopic {
        Optional<String> of(String group, String topic, boolean wasPopped);
    }

    private final Core core;
    private final StateJournal journal;
    private final AsideTable aside;
    private final DisputeTable recorded;
    private final WaitTimes waitTimes;
    private final Disputes disputes;
    private final Sieves sieves;
    private final AtomicBoolean isSettling = new AtomicBoolean();
    private Optional<Settler> settler = Optional.empty(); // set before the ports open

    public SubscriptionFeature(Core core) {
        FeatureHost host = core.host();
        GroupFeature groups = core.groups();
        this.core = core;
        journal = core.state().journal();
        aside = ASIDE.in(host, () -> journal.open(new AsideTable()));
        recorded = DISPUTES.in(host, () -> journal.open(new DisputeTable(groups.filters())));
        waitTimes = new WaitTimes(core);
        disputes = new Disputes(groups.consumers(), groups.filters(), waitTimes, host.clock());
        var parts =
                new Sieve.Parts(
                        host.store().queues(),
                        new Notes(core, aside, recorded),
                        host.clock(),
                        waitTimes);
        sieves = new Sieves(disputes, groups, core.offsets().committed(), parts);

        recorded.restoreInto(disputes);
        groups.consumers().watch(disputes::update);
        core.offsets().clients().onQuery(sieves::onQuery);
        core.offsets().clients().onCommit(sieves::onCommit);
        core.holds(recorded.name()).forgetsGroup(disputes::forget);
    }

    public Sieves sieves() {
        return sieves;
    }

    /** The messages that were set aside and that no member wants any more. A slave knows of none. */
    public Stream<SetAside> unwanted() {
        return settler.stream().flatMap(Settler::unwanted);
    }

    /** Passes on what was set aside. Call once, when pops are built: they need the {@link #sieves}. */
    public void settleWith(DelayFeature delays, PopRetryTopic popRetries) {
        FeatureHost host = core.host();
        settler =
                host.onMaster(() -> new AsideCopies(core, delays.deliveries().copier(), popRetries))
                        .map(copies -> new Settler(core, aside, disputes, copies, waitTimes));
        var progress =
                new AsideProgress(
                        aside,
                        host.store(),
                        page -> settler.isPresent() && settler.get().isUnwanted(page));
        core.progress().add(progress);
        core.holds(aside.name())
                .work(progress::work)
                .deletedWithTopic(topic -> aside.removals(it -> it.storedTopic().equals(topic)))
                .deletedWithGroup(
                        (group, withOffsets) ->
                                aside.removals(it -> withOffsets && it.group().equals(group)));
        settler.ifPresent(it -> holdLog(progress, it));
        host.every(INTERVAL, "set-aside", this::takeTurn, host.admin());
    }

    /** A disk that is too full for dead letters gets its files back if that is so for any backlog. */
    private void holdLog(AsideProgress progress, Settler settler) {
        LogHolds holds = core.host().store().retention().holds();
        holds.add(
                "messages that were set aside",
                () ->
                        Math.max(
                                progress.oldestNeeded(),
                                settler.isRefused()
                                                && RetentionKeys.read(core.host().live().values())
                                                        .isForced()
                                        ? holds.wantedBelow()
                                        : 0),
                () -> {});
    }

    private void takeTurn() {
        if (!isSettling.compareAndSet(false, true)) {
            return;
        }
        try {
            disputes.expire();
            if (journal.isLeading()) {
                recordDisputes();
                settler.ifPresent(Settler::settle);
            }
        } finally {
            isSettling.set(false);
        }
    }

    private void recordDisputes() {
        List<Dispute> all =
                disputes.all().stream()
                        .filter(it -> core.topics().light().find(it.topic).isPresent())
                        .toList();
        try {
            if (!all.isEmpty() || !recorded.isUnused()) {
                journal.change(() -> recorded.changesFor(all));
            }
        } catch (RequestRefused logTakesNothing) {
            // The store reports that, and the next turn tries again.
        }
    }
}
