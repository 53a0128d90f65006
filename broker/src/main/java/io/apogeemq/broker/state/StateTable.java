package io.apogeemq.broker.state;

import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * State that outlives the process and its role. A table knows nothing of replicas: on a master, on a slave and after a
 * crash it gets the same entries in the same order.
 *
 * <p>Threads: all methods are called under the lock of the journal, and must not wait.
 */
public abstract class StateTable {
    /** What the journal may do with some tables only. */
    public enum Trait {
        /** Its content counts nothing in the log, so a slave which is far behind may have it early. */
        MAY_RUN_AHEAD,
        /** The broker may start although no version of the file is readable. */
        CAN_BE_REBUILT
    }

    private final String name;
    private final String fileName;
    private final Set<Trait> traits;

    protected StateTable(String name, String fileName, Trait... traits) {
        this.name = name;
        this.fileName = fileName;
        this.traits = Set.of(traits);
    }

    /** Names the table in the log, for good, and among the failing tasks. */
    public final String name() {
        return name;
    }

    /** Its file in {@code config/}. */
    public final String fileName() {
        return fileName;
    }

    final boolean mayRunAhead() {
        return traits.contains(Trait.MAY_RUN_AHEAD);
    }

    final boolean canBeRebuilt() {
        return traits.contains(Trait.CAN_BE_REBUILT);
    }

    /**
     * Takes this table's entries of one change.
     *
     * @param endOffset where the change ends in the log
     */
    public abstract void apply(List<StateEntry> entries, long endOffset);

    /** A copy of the content, which later writes itself as the members of a JSON object. */
    public abstract Consumer<JsonOut> snapshot();

    /** Replaces the content by a snapshot. If that is damaged, throws before anything is changed. */
    public abstract void restore(JsonObject snapshot);

    /** The entries that give an empty table this content, if every replica set of a cluster has the same. Their values are text. */
    public List<StateEntry> forNewSet() {
        return List.of();
    }

    /** Whether it has no content and is of a feature that many brokers never use: it gets no file until it has. */
    public boolean isUnused() {
        return false;
    }

    /** Whether an unused table may only have lost its file. All its records in the log are then replayed. */
    public boolean mayHaveHadFile() {
        return false;
    }

    /**
     * Its size, if that can be millions. The file of such a table is written again only when replaying the journal
     * would cost as much as that, so rows that don't change cause no periodic work.
     */
    public long rows() {
        return 0;
    }

    /**
     * The file is read and the journal replayed. What is repaired here is on disk before the log grows.
     *
     * @param isComplete false if the newest version of the file was missing
     */
    public void loaded(boolean isComplete) {}

    /** Called once a second, and after a replay: the time for {@link StateJournal#record}. */
    public void tick() {}
}
