package io.apogeemq.broker.state;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.common.topic.TopicName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The journal of a broker. Comes before all features with tables, so that it saves their last changes. */
public final class StateFeature {
    private static final Lasting<StateJournal> JOURNAL = new Lasting<>();

    private final StateJournal journal;
    private final Confirmations confirmations;
    private final StateThread thread;
    private final Holdings holdings = new Holdings();
    private final List<Runnable> batches = new ArrayList<>(); // complete before the start

    public StateFeature(FeatureHost host, Confirmations confirmations) {
        holdings.in(TopicName.BROKER_STATE).nothing("its records belong to the tables");
        this.confirmations = confirmations;
        journal =
                JOURNAL.in(
                        host, () -> new StateJournal(host.store(), host.configDir(), host.clock()));
        journal.replay(); // a new master has dispatched the rest of its log

        LiveConfig live = host.live();
        if (host.isMaster()) {
            host.onStart(
                    () ->
                            journal.lead(
                                    host.identity().storeHost(),
                                    () ->
                                            (int)
                                                    live.values()
                                                            .bytes(
                                                                    BrokerConfigKeys
                                                                            .MAX_MESSAGE_SIZE)));
        }
        Duration saveInterval =
                live.values().duration(BrokerConfigKeys.FLUSH_CONSUMER_OFFSET_INTERVAL);
        thread = new StateThread(host, journal, saveInterval, batches);
        host.onStart(thread::start);
        host.onStop("tables", thread);
    }

    /** The next role goes on with these tables. Sends wait for it, so large files are not written first. */
    public void passOn() {
        thread.passOn();
    }

    public StateJournal journal() {
        return journal;
    }

    /** Declares a batch that is no table's. It is appended right after theirs, so it needs no wake-up of its own. */
    public void everySecond(Runnable batch) {
        batches.add(batch);
    }

    public Holdings holdings() {
        return holdings;
    }

    /** For requests that only a master serves. */
    public Confirmations confirmations() {
        return confirmations;
    }
}
