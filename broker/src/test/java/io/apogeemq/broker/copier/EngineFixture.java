package io.apogeemq.broker.copier;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.copyjob.redrive.DeadLetterSelection;
import io.apogeemq.broker.copyjob.redrive.RedriveTargets;
import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.broker.retry.deadletter.LetterTable;
import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.broker.state.JournalFixture;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.topic.SystemTopics;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.common.topic.QueueLayout;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.HostAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The copy jobs of a master without a network, over a store whose loops and clock the test drives. */
public final class EngineFixture {
    public static final String BROKER = "brk-a";
    public static final HostAddress HOST = HostAddress.of(new byte[4], 1);

    private final TopicConfigs topics;
    private final RedriveTargets targets;
    private final LetterTable letters;
    private final CopyEngine engine;

    /** @param store its disk has the directory /config */
    public EngineFixture(MessageStore store, Clock clock, Loops loops) {
        StateJournal journal = JournalFixture.leading(store, Path.of("/config"), clock);
        topics = TopicConfigs.open(journal, clock);
        letters = journal.open(new LetterTable(journal, store, topics, clock));
        BrokerConfig broker = BrokerFixture.config(Path.of("unused"));
        targets =
                new RedriveTargets(
                        topics,
                        new SystemTopics(broker.identity(), broker.topics()),
                        (group, origin, wasPopped) -> Optional.empty(),
                        (group, topic) -> false,
                        (group, topic) -> false);
        var parts =
                new CopyEngine.Parts(
                        BROKER,
                        store,
                        new MessageCopier(
                                store, HOST, topics::queuesInUse, topic -> QueueLayout.PLAIN),
                        topics,
                        letters,
                        journal,
                        whenFlushed(store),
                        () -> Integer.MAX_VALUE,
                        List::of,
                        null, // all sources are local
                        clock);
        engine =
                new CopyEngine(
                        journal.open(new JobTable()),
                        parts,
                        order -> new DeadLetterSelection(order, store, targets),
                        loops);
        engine.start();
    }

    private static Confirmations whenFlushed(MessageStore store) {
        return new Confirmations() {
            @Override
            public void requireReplicas() {}

            @Override
            public CompletableFuture<Optional<String>> confirm() {
                return store.flush().thenApply(done -> Optional.empty());
            }
        };
    }

    public CopyEngine engine() {
        return engine;
    }

    public TopicConfigs topics() {
        return topics;
    }

    public LetterTable letters() {
        return letters;
    }

    public RedriveTargets targets() {
        return targets;
    }
}
