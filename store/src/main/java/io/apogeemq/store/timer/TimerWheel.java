package io.apogeemq.store.timer;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.zip.CRC32;

/**
 * A slot for each second, which points to the units of that second in the timer log.
 *
 * <pre>
 * slot, 32 bytes, big-endian; second s is in slot s mod number of slots
 *   0  int64  the second, 0: empty
 *   8  int64  position of the first unit
 *  16  int64  position of the last unit
 *  24  int32  number of units
 *  28  int32  0
 * </pre>
 *
 * Source: store spec, "Timer messages".
 *
 * <p>Only pages with timers take memory: 4 KiB for two minutes.
 *
 * <p>Threads: confined to one thread, but {@link #count} may be called from any.
 */
final class TimerWheel {

    static final int SLOTS_PER_PAGE = 128;
    static final long NONE = -1;

    private static final int SLOT_BYTES = 32;
    static final int PAGE_BYTES = SLOTS_PER_PAGE * SLOT_BYTES;
    private static final int FIRST = 8;
    private static final int LAST = 16;
    private static final int COUNT = 24;
    private static final ByteBuffer EMPTY_PAGE = ByteBuffer.allocate(PAGE_BYTES).asReadOnlyBuffer();

    private final int slots;
    private final ByteBuffer[] pages; // null: all slots are empty
    private final BitSet present = new BitSet(); // the pages that are not null
    private final BitSet changed = new BitSet();
    private final int[] checksums; // of the pages as last written, 0 for an empty one
    private final long[] firstUnits; // of the pages that are not stale
    private final BitSet stale = new BitSet();
    private long size;
    private int checksum; // all of them combined

    /** The content of one page at some moment. */
    record Page(int number, ByteBuffer content) {
        boolean isEmpty() {
            return TimerWheel.isEmpty(content);
        }
    }

    TimerWheel(int slots) {
        this.slots = slots;
        this.pages = new ByteBuffer[slots / SLOTS_PER_PAGE];
        this.checksums = new int[pages.length];
        this.firstUnits = new long[pages.length];
    }

    int pageCount() {
        return pages.length;
    }

    long fileBytes() {
        return (long) slots * SLOT_BYTES;
    }

    // ---- slots

    /** Number of units of a second. A thread other than the owner may get an outdated number. */
    int count(long second) {
        ByteBuffer page = pages[pageOf(second)];
        int slot = slotInPage(second);
        return page == null || page.getLong(slot) != second ? 0 : page.getInt(slot + COUNT);
    }

    /** Whether units of this second can be added: its slot is not in use for another one. */
    boolean isFreeFor(long second) {
        ByteBuffer page = pages[pageOf(second)];
        long found = page == null ? 0 : page.getLong(slotInPage(second));
        return found == 0 || found == second;
    }

    /** Position of the newest unit of a second, or {@link #NONE}. */
    long last(long second) {
        return count(second) == 0 ? NONE : pages[pageOf(second)].getLong(slotInPage(second) + LAST);
    }

    /** Whether a unit of this second is still in its slot. */
    boolean contains(long second, long position) {
        return count(second) > 0
                && position >= pages[pageOf(second)].getLong(slotInPage(second) + FIRST);
    }

    /** Adds a unit to a second, behind those that are there. */
    void add(long second, long position) {
        int count = count(second);
        ByteBuffer page = pageToChange(second);
        int slot = slotInPage(second);
        if (count == 0) {
            page.putLong(slot, second).putLong(slot + FIRST, position);
        }
        page.putLong(slot + LAST, position).putInt(slot + COUNT, count + 1);
        size++;
    }

    /** Empties the slot of a second. */
    void clear(long second) {
        if (count(second) > 0) {
            size -= count(second);
            pageToChange(second).put(slotInPage(second), new byte[SLOT_BYTES]);
        }
    }

    /** The next second with units, or {@link #NONE}; there are none before {@code from}. */
    long next(long from) {
        long end = from + slots;
        for (long second = from; second < end; second++) {
            if (pages[pageOf(second)] == null) {
                int page = present.nextSetBit(pageOf(second));
                second += (page < 0 ? slots : page * SLOTS_PER_PAGE) - 1 - indexOf(second);
            } else if (count(second) > 0) {
                return second;
            }
        }
        return earliest();
    }

    /** Number of units in all slots. */
    long size() {
        return size;
    }

    private static long unitsIn(ByteBuffer page) {
        long units = 0;
        for (int slot = 0; slot < PAGE_BYTES; slot += SLOT_BYTES) {
            units += page.getInt(slot + COUNT);
        }
        return units;
    }

    /** The earliest second, even if the wheel has turned more than once since. */
    private long earliest() {
        long earliest = Long.MAX_VALUE;
        for (int n = present.nextSetBit(0); n >= 0; n = present.nextSetBit(n + 1)) {
            ByteBuffer page = pages[n];
            for (int slot = 0; slot < PAGE_BYTES; slot += SLOT_BYTES) {
                if (page.getLong(slot) != 0) {
                    earliest = Math.min(earliest, page.getLong(slot));
                }
            }
        }
        return earliest == Long.MAX_VALUE ? NONE : earliest;
    }

    /** The smallest position of a unit, {@code otherwise} if there are none. Reads only pages that have changed. */
    long firstUnit(long otherwise) {
        long first = otherwise;
        for (int number = 0; number < pages.length; number++) {
            if (pages[number] != null) {
                if (stale.get(number)) {
                    firstUnits[number] = firstUnitIn(pages[number]);
                }
                first = Math.min(first, firstUnits[number]);
            }
        }
        stale.clear();
        return first;
    }

    private static long firstUnitIn(ByteBuffer page) {
        long first = Long.MAX_VALUE;
        for (int slot = 0; slot < PAGE_BYTES; slot += SLOT_BYTES) {
            if (page.getLong(slot) != 0) {
                first = Math.min(first, page.getLong(slot + FIRST));
            }
        }
        return first;
    }

    private int indexOf(long second) {
        return (int) (second % slots);
    }

    private int pageOf(long second) {
        return indexOf(second) / SLOTS_PER_PAGE;
    }

    private int slotInPage(long second) {
        return indexOf(second) % SLOTS_PER_PAGE * SLOT_BYTES;
    }

    private ByteBuffer pageToChange(long second) {
        int number = pageOf(second);
        if (pages[number] == null) {
            pages[number] = ByteBuffer.allocate(PAGE_BYTES);
            present.set(number);
        }
        changed.set(number);
        stale.set(number);
        return pages[number];
    }

    // ---- the file

    /** Takes a copy of a page that the file has. */
    void restore(Page page) {
        int number = page.number();
        pages[number] = copyOf(page.content());
        present.set(number);
        stale.set(number);
        size += unitsIn(page.content());
        setChecksum(number, checksumOf(number, page.content()));
    }

    /** Forgets everything, as if the file were empty. */
    void clear() {
        for (int number = 0; number < pages.length; number++) {
            pages[number] = null;
            checksums[number] = 0;
        }
        checksum = 0;
        size = 0;
        present.clear();
        changed.clear();
    }

    boolean hasChanged() {
        return !changed.isEmpty();
    }

    /** Copies of the pages that have changed since the last call. */
    List<Page> takeChanges() {
        List<Page> copies = new ArrayList<>(changed.cardinality());
        for (int n = changed.nextSetBit(0); n >= 0; n = changed.nextSetBit(n + 1)) {
            boolean isEmpty = isEmpty(pages[n]);
            copies.add(new Page(n, copyOf(pages[n])));
            setChecksum(n, isEmpty ? 0 : checksumOf(n, pages[n]));
            if (isEmpty) {
                pages[n] = null;
                present.clear(n);
            }
        }
        changed.clear();
        return copies;
    }

    /** Checksum of the file, once all changes taken so far are written. */
    int checksum() {
        return checksum;
    }

    private void setChecksum(int number, int value) {
        checksum ^= checksums[number] ^ value;
        checksums[number] = value;
    }

    private static int checksumOf(int number, ByteBuffer content) {
        CRC32 crc = new CRC32();
        crc.update(content.duplicate().clear());
        crc.update(number);
        crc.update(number >>> 8);
        return (int) crc.getValue();
    }

    /** Loading a wheel compares its whole file, so this uses the JDK's vectorized loop. */
    private static boolean isEmpty(ByteBuffer content) {
        return content.duplicate().clear().mismatch(EMPTY_PAGE) < 0;
    }

    private static ByteBuffer copyOf(ByteBuffer content) {
        return ByteBuffer.allocate(PAGE_BYTES).put(content.duplicate().clear()).flip();
    }
}
