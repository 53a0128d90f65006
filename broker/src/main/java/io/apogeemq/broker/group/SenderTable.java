package io.apogeemq.broker.group;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.state.JsonRowTable;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.remoting.json.JsonObject;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Passes the {@link TransactionSenders} on to the next master, which would otherwise let another application of a shared
 * group roll transactions back. Stored in {@code config/transactionSenders.json}, by the sender's address.
 *
 * <p>Threads: as {@link JsonRowTable}.
 */
final class SenderTable extends JsonRowTable<SenderNote> {
    static final String NAME = "transaction-senders";

    private final StateJournal journal;
    private final TransactionSenders senders;
    private final AtomicBoolean isQueued = new AtomicBoolean();

    SenderTable(StateJournal journal, TransactionSenders senders) {
        super(NAME, "transactionSenders.json", "senders", Trait.CAN_BE_REBUILT); // from later sends
        this.journal = journal;
        this.senders = senders;
    }

    /** Call before a master serves. */
    void lead(FeatureHost host) {
        senders.adopt(List.copyOf(rows.values()));
        senders.onChange(() -> recordSoon(host.replication()));
        host.onStop("notes of senders", () -> senders.onChange(() -> {}));
    }

    /** The half message is in the log already, so its note should not wait for the next second. */
    private void recordSoon(Executor executor) {
        if (isQueued.compareAndSet(false, true)) {
            try {
                executor.execute(this::recordNow);
            } catch (RejectedExecutionException e) {
                isQueued.set(false); // the journal's next tick records it
            }
        }
    }

    private void recordNow() {
        journal.read(
                () -> {
                    isQueued.set(false);
                    if (!journal.isResigning()) {
                        tick();
                    }
                    return true;
                });
    }

    @Override
    protected SenderNote read(JsonObject row) {
        return SenderNote.read(row);
    }

    @Override
    public void tick() {
        if (!journal.isLeading()) {
            return;
        }
        List<InetSocketAddress> changed = senders.takeChanged();
        List<StateEntry> entries = new ArrayList<>();
        for (InetSocketAddress address : changed) {
            String key = IpAddress.of(address.getAddress()) + ":" + address.getPort();
            Optional<SenderNote> note = senders.noteOf(address);
            if (!note.equals(Optional.ofNullable(rows.get(key)))) {
                entries.add(
                        note.map(it -> new StateEntry(NAME, key, it.toJson()))
                                .orElse(StateEntry.removal(NAME, key)));
            }
        }
        if (entries.isEmpty()) {
            return;
        }
        if (journal.record(this, entries)) {
            apply(entries, 0);
        } else {
            senders.keepChanged(changed);
        }
    }
}
