package io.apogeemq.admin.operations.backup;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.common.message.RecordLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A time to restore, and the backups around it. For the time of a backup both are that one.
 *
 * @param before the newest backup up to that time whose log {@code after} continues
 * @param after has the log up to that time
 */
public record RestorePoint(long millis, Optional<Manifest> before, Manifest after) {

    /** @param number of the backup; by default the newest, or the first after the time */
    public static RestorePoint find(BackupFolder folder, OptionalInt number, OptionalLong until)
            throws IOException {
        NavigableSet<Integer> numbers = folder.numbers();
        int wanted = number.orElse(numbers.last());
        if (!numbers.contains(wanted)) {
            throw new CommandFailed(
                    "there is no backup '" + wanted + "'; 'mqstore backups' lists them");
        }
        if (until.isEmpty()) {
            Manifest backup = folder.manifest(wanted);
            return new RestorePoint(backup.millis(), Optional.of(backup), backup);
        }
        long millis = until.getAsLong();
        Manifest after =
                first(
                                folder,
                                number.isPresent() ? Set.of(wanted) : numbers,
                                it -> it.millis() >= millis)
                        .orElseThrow(
                                () ->
                                        new CommandFailed(
                                                "no backup reaches "
                                                        + TimeText.millis(millis)
                                                        + ": take another one, or leave out --until"));
        return new RestorePoint(millis, newestBefore(folder, millis, after), after);
    }

    /** Leaves out a backup that claims to be older than an earlier one: the clock may have been behind. */
    private static Optional<Manifest> newestBefore(BackupFolder folder, long millis, Manifest after)
            throws IOException {
        Optional<Manifest> newest = Optional.empty();
        for (int number : folder.numbers().headSet(after.number(), true)) {
            long least = newest.map(Manifest::millis).orElse(0L);
            Optional<Manifest> found =
                    folder.intactManifest(number)
                            .filter(it -> it.millis() >= least && it.millis() <= millis)
                            .filter(after::continues);
            newest = found.isPresent() ? found : newest;
        }
        return newest;
    }

    private static Optional<Manifest> first(
            BackupFolder folder, Set<Integer> numbers, Predicate<Manifest> fits)
            throws IOException {
        for (int number : numbers) {
            Optional<Manifest> found = folder.intactManifest(number).filter(fits);
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    /** Whether this is the time of a backup. */
    public boolean isExact() {
        return before.equals(Optional.of(after));
    }

    /** For a time before the first message, and before every backup. */
    public CommandFailed tooEarly() {
        return new CommandFailed(
                "backup %d has no message from before %s: choose a later time, or an earlier backup without --until"
                        .formatted(after.number(), TimeText.millis(millis)));
    }

    public long logStart() {
        return before.orElse(after).logStart();
    }

    /** Records from this physical offset on may be too new. */
    public long certainBelow() {
        return before.map(Manifest::logEnd).orElse(after.logStart());
    }

    /** The log of both backups: the earlier tables may need what has expired since. */
    public List<Chunk> chunks() {
        List<Chunk> all = new ArrayList<>(before.map(Manifest::chunks).orElse(List.of()));
        after.chunks().stream().filter(chunk -> chunk.from() >= certainBelow()).forEach(all::add);
        return all;
    }

    /** The store time of the first record, or the time of the backup if that is unreadable. */
    public long oldestMillis(BackupFolder folder) throws IOException {
        if (!chunks().isEmpty()) {
            var head = ByteBuffer.wrap(folder.head(chunks().get(0), RecordLayout.MIN_RECORD_BYTES));
            if (head.limit() == RecordLayout.MIN_RECORD_BYTES
                    && RecordLayout.isMessage(head.getInt(RecordLayout.MAGIC))) {
                int hostBytes = RecordLayout.bornHostBytes(head.getInt(RecordLayout.SYS_FLAG));
                return head.getLong(RecordLayout.storeTimestamp(hostBytes));
            }
        }
        return millis();
    }
}
