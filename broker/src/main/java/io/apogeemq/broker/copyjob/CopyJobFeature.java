package io.apogeemq.broker.copyjob;

import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.remoting.code.RequestCode.COPY_JOB;
import static io.apogeemq.remoting.code.RequestCode.DIVERT_BACKLOG;
import static io.apogeemq.remoting.code.RequestCode.HOLD_FOR_COPY;
import static io.apogeemq.remoting.code.RequestCode.READ_FOR_COPY;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.copyjob.redrive.DeadLetterSelection;
import io.apogeemq.broker.copyjob.redrive.RedriveFeature;
import io.apogeemq.broker.copyjob.redrive.RedriveTargets;
import io.apogeemq.broker.copyjob.run.CopyEngine;
import io.apogeemq.broker.copyjob.run.JobTable;
import io.apogeemq.broker.copyjob.run.SourceQueues;
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.offset.OffsetFeature;
import io.apogeemq.broker.pop.PopFeature;
import io.apogeemq.broker.pull.PullFeature;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.topic.TopicFeature;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.store.MessageStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Copies ranges of queues: to redrive dead letters, divert a backlog or move a topic. */
public final class CopyJobFeature {
    private final JobTable jobs;
    private final HoldTable holds;

    /** @param acks of a master */
    public CopyJobFeature(
            FeatureHost host,
            StateFeature state,
            TopicFeature topics,
            GroupFeature groups,
            OffsetFeature offsets,
            DelayFeature delays,
            PullFeature pulls,
            PopFeature pops,
            Supplier<AckPolicy> acks,
            Supplier<List<String>> nameServers,
            Optional<CopyJobFeature> before) {
        if (before.isPresent()) {
            jobs = before.get().jobs;
            holds = before.get().holds;
        } else {
            jobs = state.journal().open(new JobTable());
            holds = state.journal().open(new HoldTable());
            topics.configs().addDependent(jobs);
            topics.configs().addDependent(holds);
        }
        MessageStore store = host.store();
        String brokerName = host.identity().brokerName();
        store.retention()
                .holds()
                .add(
                        "copy jobs",
                        () ->
                                Math.min(
                                        jobs.oldestNeeded(store, brokerName),
                                        holds.oldestNeeded(store)),
                        () -> {});

        var targets =
                new RedriveTargets(
                        topics.configs(),
                        topics.system(),
                        pops::retryTopicForRedrive,
                        (group, topic) -> offsets.committed().topicsOf(group).contains(topic));
        Optional<CopyEngine> engine =
                host.onMaster(() -> engine(host, state, topics, delays, targets, nameServers));
        new RedriveFeature(host, engine, targets, acks);

        var rules = new CopyRules(brokerName, topics.system());
        var source =
                new SourceProcessor(
                        new SourceQueues(store, topics.configs()), holds, rules, state, store);
        var processor =
                engine.map(
                        it ->
                                new CopyJobProcessor(
                                        it,
                                        holds,
                                        rules,
                                        new CopySpace(store),
                                        state.confirmations()));
        var divert =
                engine.map(
                        it ->
                                new DivertProcessor(
                                        it,
                                        rules,
                                        store,
                                        state,
                                        topics.configs(),
                                        groups,
                                        offsets,
                                        pulls.longPolls()::wakeGroup));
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

    private CopyEngine engine(
            FeatureHost host,
            StateFeature state,
            TopicFeature topics,
            DelayFeature delays,
            RedriveTargets targets,
            Supplier<List<String>> nameServers) {
        LiveConfig live = host.live();
        var maxBodyBytes = new AtomicInteger(maxBodyBytes(live));
        live.onChange(() -> maxBodyBytes.set(maxBodyBytes(live)));
        var parts =
                new CopyEngine.Parts(
                        host.identity().brokerName(),
                        host.store(),
                        delays.deliveries().copier(),
                        topics.configs(),
                        state.journal(),
                        state.confirmations(),
                        maxBodyBytes::get,
                        nameServers,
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
