package io.apogeemq.store.verify;

import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.dispatch.DispatchRecord;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.index.IndexFileView;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/**
 * Compares the key index with the log. Its entries are in log order, so both are read in parallel,
 * and each record must have an entry for each of its keys. Then the hash chains are checked.
 *
 * <p>Stops at the first damage, because the index is rebuilt as a whole.
 *
 * <p>Memory: a block of entries, and an int per slot while the chains of a file are checked.
 */
final class IndexCheck implements DerivedCheck {

    private static final int CHAIN_STEP = 50_000;
    private static final int NO_HASH = -1;

    private final StoreFiles files;
    private final Path directory;
    private final VerifySource source;
    private final Findings findings;
    private final ReadMeter meter;
    private final ArrayDeque<Path> left = new ArrayDeque<>(); // files not gone over yet
    private final ArrayDeque<Path> chains = new ArrayDeque<>(); // files whose chains are left
    private final List<Path> paths;
    private final long completeBelow;
    private boolean isDamaged;

    private IndexFileView view; // null before the first file, and behind the last
    private int entry;
    private int matched; // entries of the present record
    private int[] wanted = {};

    private Finding firstBehind; // null: none
    private long recordsBehind;

    private long firstRecord = -1; // physical offset of the first record that was offered
    private long damagedFrom; // the latest stretch without records: entries may point into it
    private long damagedTo;

    private IndexFileView chained; // null between two files
    private int[] heads = {};
    private int chainEntry;

    IndexCheck(
            StoreFiles files,
            Path directory,
            VerifySource source,
            Findings findings,
            ReadMeter meter)
            throws IOException {
        this.files = files;
        this.directory = directory;
        this.source = source;
        this.findings = findings;
        this.meter = meter;
        this.paths = IndexFileView.paths(files, directory);
        long complete = 0;
        for (Path path : paths) {
            Optional<IndexFileView> found = open(path);
            if (found.isPresent()) {
                complete = Math.max(complete, found.get().completeBelow());
                found.get().close();
                left.add(path);
                chains.add(path);
            }
        }
        this.completeBelow = complete;
        openNext();
    }

    private Optional<IndexFileView> open(Path path) {
        try {
            Optional<IndexFileView> found = IndexFileView.open(files, path, source.indexConfig());
            if (found.isEmpty()) {
                damaged(path, "its length and its header don't fit together");
            }
            return found;
        } catch (NoSuchFileException expiredMeanwhile) {
            return Optional.empty();
        } catch (IOException e) {
            damaged(path, "read error: " + e.getMessage());
            return Optional.empty();
        }
    }

    private void damaged(Path path, String detail) {
        damaged(Finding.ofFile(FindingKind.INDEX_DAMAGED, path, detail));
    }

    private void damaged(Finding finding) {
        // An open store rebuilds a file with all newer ones, under new names.
        // Retention spares the newest, so only a rebuild makes that one vanish.
        if (!isDamaged && files.exists(paths.get(paths.size() - 1))) {
            findings.add(finding);
        }
        isDamaged = true;
    }

    // ---- comparison with the log

    @Override
    public Accepted accept(DispatchRecord record) throws IOException {
        if (isDamaged || view == null && completeBelow == 0) { // or there is no index
            return Accepted.NOTHING_TO_DO;
        }
        RecordScanner scanner = record.scanner();
        long physicalOffset = scanner.physicalOffset();
        firstRecord = firstRecord < 0 ? physicalOffset : firstRecord;
        wanted = IndexFileView.hashesOf(record.topic(), scanner);
        matched = 0;
        try {
            match(physicalOffset, IndexFileView.tagHashOf(record.topic(), scanner));
        } catch (IOException e) {
            damaged(view.path(), "read error: " + e.getMessage());
        }
        if (matched < wanted.length && !isDamaged && physicalOffset >= source.logMin()) {
            lacks(record);
        }
        return Accepted.NOTHING_TO_DO;
    }

    /** Compares the entries up to those of a record. */
    private void match(long physicalOffset, int tag) throws IOException {
        while (!isDamaged && view != null && view.physicalOffset(entry) <= physicalOffset) {
            long at = view.physicalOffset(entry);
            if (at < physicalOffset && isStray(at)) {
                damaged(view.path(), "entry '" + entry + "' leads to '" + at + "', no record");
            } else if (at == physicalOffset && !take(view.hash(entry)) && !isExtra(tag)) {
                damaged(
                        view.path(),
                        "entry '"
                                + entry
                                + "' has the hash of no key of the record at '"
                                + at
                                + "'");
            }
            nextEntry();
        }
    }

    /**
     * Whether an entry without a record should have one: it does not point before the log or into a
     * damaged part.
     */
    private boolean isStray(long physicalOffset) {
        return physicalOffset >= Math.max(source.logMin(), firstRecord)
                && (physicalOffset < damagedFrom || physicalOffset >= damagedTo);
    }

    private boolean take(int hash) {
        for (int i = 0; i < wanted.length; i++) {
            if (wanted[i] == hash) {
                wanted[i] = NO_HASH;
                matched++;
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the entry is an extra one by RocketMQ, which also indexes tags and may index a record
     * twice.
     */
    private boolean isExtra(int tag) throws IOException {
        return view.isOfThePeer() && (view.hash(entry) == tag || matched == wanted.length);
    }

    private void nextEntry() throws IOException {
        entry++;
        if (entry >= view.nextEntry()) {
            view.close();
            openNext();
        }
    }

    private void openNext() throws IOException {
        view = null;
        while (view == null && !left.isEmpty()) {
            Optional<IndexFileView> found = open(left.poll());
            entry = found.isPresent() ? firstToCompare(found.get()) : 0;
            if (found.isPresent() && found.get().nextEntry() > entry) {
                view = found.get();
                meter.read((view.nextEntry() - entry + 1L) * 20);
            } else if (found.isPresent()) {
                found.get().close();
            }
        }
    }

    /** Passes the entries of records that an earlier verification has compared. */
    private int firstToCompare(IndexFileView file) {
        int low = 1;
        int high = source.from() > 0 ? file.nextEntry() : low;
        try {
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (file.physicalOffset(middle) < source.from()) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
        } catch (IOException e) {
            damaged(file.path(), "read error: " + e.getMessage());
        }
        return low;
    }

    private void lacks(DispatchRecord record) {
        RecordScanner scanner = record.scanner();
        boolean isBehind = scanner.physicalOffset() >= completeBelow;
        Finding lacking =
                new Finding(
                        isBehind ? FindingKind.INDEX_BEHIND : FindingKind.INDEX_DAMAGED,
                        directory,
                        Finding.NONE,
                        scanner.physicalOffset(),
                        record.topic(),
                        scanner.queueId(),
                        scanner.queueOffset(),
                        1,
                        (wanted.length - matched) + " of " + wanted.length + " keys are not in");
        if (!isBehind) {
            damaged(lacking);
        } else if (source.limit() == Long.MAX_VALUE) { // else the entries are on their way
            firstBehind = firstBehind == null ? lacking : firstBehind;
            recordsBehind++;
        }
    }

    @Override
    public void damaged(long from, long to) {
        damagedFrom = from;
        damagedTo = to;
    }

    @Override
    public void logEnds(long end) throws IOException {
        if (firstBehind != null) {
            findings.add(firstBehind.withCount(recordsBehind));
        }
        boolean wasClosed = source.queuesMayEndBelow() == Long.MAX_VALUE;
        boolean isAtRest = source.limit() == Long.MAX_VALUE;
        if (view != null) {
            try {
                if (isAtRest && wasClosed && view.physicalOffset(entry) >= end) {
                    damaged(view.path(), "entry '" + entry + "' leads behind the end of the log");
                }
            } catch (IOException e) {
                damaged(view.path(), "read error: " + e.getMessage());
            }
            view.close();
            view = null;
        }
        if (!wasClosed) {
            chains.clear(); // the next start makes them again
        }
    }

    // ---- chains

    @Override
    public boolean lookFurther() throws IOException {
        if (isDamaged || chained == null && chains.isEmpty()) {
            return false;
        }
        if (chained == null) {
            beginChains(chains.poll());
            return true;
        }
        try {
            followChains();
        } catch (IOException e) {
            damaged(chained.path(), "read error: " + e.getMessage());
        }
        return true;
    }

    private void beginChains(Path path) throws IOException {
        Optional<IndexFileView> found = open(path);
        if (found.isPresent() && found.get().hasChains() && found.get().nextEntry() > 1) {
            chained = found.get();
            heads = new int[chained.slots()];
            chainEntry = 1;
            meter.read((long) chained.nextEntry() * 20);
        } else if (found.isPresent()) {
            found.get().close();
        }
    }

    private void followChains() throws IOException {
        int end = Math.min(chained.nextEntry(), chainEntry + CHAIN_STEP);
        for (; chainEntry < end; chainEntry++) {
            int slot = chained.hash(chainEntry) % heads.length;
            if (slot < 0 || chained.older(chainEntry) != heads[slot] && !isEnd(slot)) {
                damaged(chained.path(), "entry '" + chainEntry + "' is not in its chain");
                return;
            }
            heads[slot] = chainEntry;
        }
        if (chainEntry >= chained.nextEntry()) {
            checkSlots();
            chained.close();
            chained = null;
        }
    }

    /** Whether a reader would end the chain here. */
    private boolean isEnd(int slot) throws IOException {
        int older = chained.older(chainEntry);
        return heads[slot] == 0 && (older <= 0 || older >= chainEntry);
    }

    /**
     * Compares the slots with the chains. In an open store, slots may lead to entries added since
     * the file was opened.
     */
    private void checkSlots() throws IOException {
        int[] part = new int[CHAIN_STEP];
        for (int from = 0; from < heads.length; from += part.length) {
            int count = Math.min(part.length, heads.length - from);
            chained.readSlots(from, count, part);
            meter.read(4L * count);
            for (int i = 0; i < count; i++) {
                boolean isNewer = part[i] <= 0 || part[i] >= chained.nextEntry();
                boolean isEmpty = heads[from + i] == 0 && isNewer;
                boolean goesOn = source.limit() != Long.MAX_VALUE && isNewer;
                if (part[i] != heads[from + i] && !isEmpty && !goesOn) {
                    damaged(chained.path(), "slot '" + (from + i) + "' leads to a wrong entry");
                    return;
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (view != null) {
            view.close();
        }
        if (chained != null) {
            chained.close();
        }
    }
}
