package io.apogeemq.broker.state;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.StoreFiles;
import java.nio.file.Path;

/** A real store for tables, whose files are in the given directory. */
public final class JournalFixture implements AutoCloseable {
    private final Path directory;
    private final MessageStore store;
    private StateJournal latest;

    public JournalFixture(Path directory) {
        this(directory, StoreFiles.onDisk());
    }

    public JournalFixture(Path directory, StoreFiles files) {
        this.directory = directory;
        StoreConfig config =
                BrokerFixture.config(
                                directory, "maxMessageSize=1024", "mappedFileSizeCommitLog=128k")
                        .store();
        this.store =
                MessageStore.open(
                                config, ArrivalListener.NONE, Clock.SYSTEM, files, Loops.threads())
                        .start();
    }

    /** A leading journal over any store. */
    public static StateJournal leading(MessageStore store, Path configDir, Clock clock) {
        StateJournal journal = new StateJournal(store, configDir, clock);
        journal.lead(HostAddress.of(new byte[4], 1), () -> 1024);
        return journal;
    }

    /** A journal without tables, as a master has it after the last one was killed. */
    public StateJournal restart() {
        settle();
        latest = leading(store, directory, Clock.SYSTEM);
        return latest;
    }

    /** Waits until the log is dispatched. */
    public void settle() {
        BrokerFixture.get(store.dispatched().reach(store.offsets().max()));
    }

    public StateJournal latest() {
        return latest;
    }

    public MessageStore store() {
        return store;
    }

    @Override
    public void close() {
        store.close();
    }
}
