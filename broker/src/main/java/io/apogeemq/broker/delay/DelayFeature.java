package io.apogeemq.broker.delay;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.broker.feature.RunsOn.IO;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.common.access.Action.PUB;
import static io.apogeemq.remoting.code.RequestCode.GET_TIMER_CHECK_POINT;
import static io.apogeemq.remoting.code.RequestCode.LIST_TIMERS;
import static io.apogeemq.remoting.code.RequestCode.RECALL_MESSAGE;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.send.SendConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.protocol.query.MessageState;
import io.apogeemq.remoting.protocol.replica.ReplicaTables;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.timer.TimerConfig;
import java.util.Optional;

/** Delayed messages and timers. A master delivers them; a slave keeps a copy of its progress. */
public final class DelayFeature {
    private final Optional<Deliveries> deliveries;
    private final Optional<DelayedCount> waiting;
    private final Optional<TimerProgress> copiedProgress;
    private final DelayStates states;

    public DelayFeature(Core core, StoreConfig store, TimerConfig config, SendConfig send) {
        FeatureHost host = core.host();
        deliveries =
                host.onMaster(
                        () ->
                                new Deliveries(
                                        host,
                                        store,
                                        config,
                                        core.topics().configs(),
                                        core.state().journal()::isResigning));
        copiedProgress =
                host.isMaster()
                        ? Optional.empty()
                        : Optional.of(new TimerProgress(host.store(), config));
        copiedProgress.ifPresent(it -> host.onStop("timer wheel", it::close));

        var recall = timers().map(it -> new RecallProcessor(core, it, send.regionId()));
        states = new DelayStates(host.store(), store.delayLevels(), deliveries);
        var admin =
                deliveries.map(
                        it -> new TimerAdmin(host.store(), it, host.identity().brokerName()));
        waiting = admin.map(it -> new DelayedCount(host, deliveries(), it));
        waiting.ifPresent(
                it ->
                        core.holds(TopicName.SCHEDULE, TopicName.TIMER_WHEEL)
                                .work(it::work)
                                .forgetsTopic(it::forget)
                                .forgetsTopic(deliveries().timers().stats()::removeTopic));
        RequestProcessor progress =
                admin.isPresent() ? admin.get()::progress : copiedProgress()::show;
        host.serve(RECALL_MESSAGE, recall, Permission.topic(PUB), IO, MASTER);
        host.serve(LIST_TIMERS, admin.map(it -> it::list), TimerAdmin.PERMISSION, ADMIN, MASTER);
        host.serve(
                GET_TIMER_CHECK_POINT,
                progress,
                Permission.cluster(GET).orServer(),
                ADMIN,
                ANY_ROLE);
    }

    /** Only a master has them. */
    public Deliveries deliveries() {
        return deliveries.orElseThrow();
    }

    /** Only a master has it. */
    public DelayedCount waiting() {
        return waiting.orElseThrow();
    }

    /** Only a slave has it. */
    public TimerProgress copiedProgress() {
        return copiedProgress.orElseThrow();
    }

    /** Whether this slave would have to read many timers before it could deliver one. */
    public boolean isBuildingWheel() {
        return copiedProgress.filter(TimerProgress::isBuilding).isPresent();
    }

    /** Empty on a slave. */
    public Optional<Timers> timers() {
        return deliveries.map(Deliveries::timers);
    }

    /** The state of a timer or a message with a delay level that has no copy yet; may wait for the disk. */
    public MessageState stateOf(SourceRecord message) {
        return states.of(message);
    }

    /** When such a message is due; may wait for the disk. */
    public long dueMillis(SourceRecord message) {
        return states.dueMillis(message);
    }

    /** How far this broker or its master has delivered timers. */
    public ReplicaTables.Timers deliveredTimers() {
        return timers().map(Timers::delivered).orElseGet(() -> copiedProgress().copied());
    }

    /** A message has become visible. Hot: for every message, also on io threads. */
    public void onArrival(String topic, int queueId) {
        if (deliveries.isPresent()) {
            deliveries.get().onArrival(topic, queueId);
        }
    }
}
