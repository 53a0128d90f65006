package io.apogeemq.broker.copyjob;

import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.remoting.code.RequestCode.COPY_JOB;
import static io.apogeemq.remoting.code.RequestCode.DIVERT_BACKLOG;
import static io.apogeemq.remoting.code.RequestCode.HOLD_FOR_COPY;
import static io.apogeemq.remoting.code.RequestCode.READ_FOR_COPY;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.copier.CopyEngine;
import io.apogeemq.broker.copier.JobTable;
import io.apogeemq.broker.copyjob.redrive.DeadLetterSelection;
import io.apogeemq.broker.copyjob.redrive.RedriveFeature;
import io.apogeemq.broker.copyjob.redrive.RedriveTargets;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.broker.pop.PopFeature;
import io.apogeemq.broker.retry.deadletter.LetterTable;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.store.MessageStore;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Copies ranges of queues: to redrive dead letters, divert a backlog or move a topic. */
public final class CopyJobFeature {
    private static final Lasting<JobTable> JOBS = new Lasting<>();
    private static final Lasting<HoldTable> HOLDS = new Lasting<>();

    private final JobTable jobs;
    private final HoldTable holds;
    private final LetterTable letters;
    private final String brokerName;

    public CopyJobFeature(Core core, DelayFeature delays, PopFeature pops, LetterTable letters) {
        this.letters = letters;
        FeatureHost host = core.host();
        StateFeature state = core.state();
        jobs = JOBS.in(host, () -> state.journal().open(new JobTable()));
        holds = HOLDS.in(host, () -> state.journal().open(new HoldTable()));
        MessageStore store = host.store();
        brokerName = host.identity().brokerName();
        core.holds(jobs.name(), holds.name())
                .work(scope -> jobs.work(scope, store, brokerName))
                .deletedWithTopic(jobs::entriesForDeleted)
                .deletedWithTopic(holds::entriesForDeleted);
        store.retention()
                .holds()
                .add(
                        "copy jobs",
                        () ->
                                Math.min(
                                        jobs.oldestNeeded(store, brokerName),
                                        holds.oldestNeeded(store)));

        var targets =
                new RedriveTargets(
                        core.topics().configs(),
                        core.topics().system(),
                        pops::retryTopicForRedrive,
                        (group, topic) ->
                                core.offsets().committed().topicsOf(group).contains(topic),
                        (group, topic) ->
                                core.topics()
                                        .light()
                                        .queuesOf(topic, core.progress().topicsOf(group).stream())
                                        .findAny()
                                        .isPresent());
        Optional<CopyEngine> engine = host.onMaster(() -> engine(core, delays, targets));
        new RedriveFeature(core, engine, targets, letters);

        var rules = new CopyRules(brokerName, core.topics().system());
        var source = new SourceProcessor(core, holds, letters, rules);
        var processor = engine.map(it -> new CopyJobProcessor(core, it, holds, rules));
        var divert = engine.map(it -> new DivertProcessor(core, it, rules));
        host.serve(
                COPY_JOB,
                processor.map(host::ifConfirmed),
                CopyJobProcessor.PERMISSION,
                ADMIN,
                MASTER);
        host.serve(
                DIVERT_BACKLOG,
                divert.map(host::ifConfirmed),
                DivertProcessor.PERMISSION,
                ADMIN,
                MASTER);
        host.serve(READ_FOR_COPY, host.ifConfirmed(source::read), Permission.SERVER, ADMIN, MASTER);
        host.serve(HOLD_FOR_COPY, host.ifConfirmed(source::hold), Permission.SERVER, ADMIN, MASTER);
    }

    /** Queue offset of the first message that a job, here or on another broker, has yet to copy; 2^63-1 if none. */
    public long heldFrom(String topic, int queueId) {
        Stream<CopyRange> ofOthers =
                holds.all().stream()
                        .filter(hold -> hold.topic().equals(topic))
                        .flatMap(hold -> hold.ranges().stream());
        return Stream.concat(jobs.uncopied(topic, brokerName), ofOthers)
                .filter(it -> it.queueId() == queueId && it.fromOffset() < it.endOffset())
                .mapToLong(CopyRange::fromOffset)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private CopyEngine engine(Core core, DelayFeature delays, RedriveTargets targets) {
        FeatureHost host = core.host();
        LiveConfig live = host.live();
        var maxBodyBytes = new AtomicInteger(maxBodyBytes(live));
        live.onChange(() -> maxBodyBytes.set(maxBodyBytes(live)));
        var parts =
                new CopyEngine.Parts(
                        host.identity().brokerName(),
                        host.store(),
                        delays.deliveries().copier(),
                        core.topics().configs(),
                        letters,
                        core.state().journal(),
                        core.state().confirmations(),
                        maxBodyBytes::get,
                        host::nameServers,
                        host.client(),
                        host.clock());
        var engine =
                new CopyEngine(
                        jobs,
                        parts,
                        order -> new DeadLetterSelection(order, host.store(), targets),
                        host.machine());
        host.onStart(engine::start);
        host.onStop("copy jobs", engine);
        return engine;
    }

    private static int maxBodyBytes(LiveConfig live) {
        return (int) live.values().bytes(BrokerConfigKeys.MAX_MESSAGE_SIZE);
    }
}
