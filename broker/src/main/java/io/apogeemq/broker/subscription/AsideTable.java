package io.apogeemq.broker.subscription;

import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import java.util.Base64;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The offsets of the messages that were set aside, with a bit for each; stored in {@code config/setAside.json}.
 * An entry has the key group@queueId@kind@firstOffset@topic, and the bits of one page, the lowest first.
 *
 * <p>Threads: any thread looks up without a lock; changes come under the lock of the journal.
 */
final class AsideTable extends StateTable {

    /** Of about 1 KB each. */
    static final int MAX_PAGES = 16_384;

    private static final String NAME = "set-aside";
    private static final int PAGE_OFFSETS = 4096;

    record Key(Pile pile, long base) {

        static Key of(Pile pile, long offset) {
            return new Key(pile, offset - offset % PAGE_OFFSETS);
        }

        static Key parse(String text) {
            String[] parts = text.split("@", 5);
            var pile =
                    new Pile(
                            parts[0],
                            parts[4],
                            Integer.parseInt(parts[1]),
                            Pile.Kind.valueOf(parts[2]));
            return new Key(pile, Long.parseLong(parts[3]));
        }

        String text() {
            return pile.group()
                    + '@'
                    + pile.queueId()
                    + '@'
                    + pile.kind()
                    + '@'
                    + base
                    + '@'
                    + pile.storedTopic();
        }
    }

    /**
     * @param bits never empty, and never changed
     * @param recordedBelow where its last change ends in the log
     */
    record Page(Key key, BitSet bits, long recordedBelow) {

        Pile pile() {
            return key.pile;
        }

        long first() {
            return key.base + bits.nextSetBit(0);
        }

        int count() {
            return bits.cardinality();
        }

        long[] offsets() {
            return bits.stream().mapToLong(bit -> key.base + bit).toArray();
        }
    }

    private final NavigableMap<Key, Page> pages =
            new ConcurrentSkipListMap<>(
                    Comparator.comparing(Key::pile).thenComparingLong(Key::base));

    AsideTable() {
        super(NAME, "setAside.json");
    }

    /** By pile, and then by offset. */
    Collection<Page> pages() {
        return pages.values();
    }

    Collection<Page> pagesOf(Pile pile) {
        return pages.subMap(new Key(pile, 0), new Key(pile, Long.MAX_VALUE)).values();
    }

    /** The page in which a message is noted. */
    Optional<Page> find(Pile pile, long offset) {
        return Optional.ofNullable(pages.get(Key.of(pile, offset)))
                .filter(it -> it.bits.get((int) (offset - it.key.base)));
    }

    /** The entries that note messages, or end their notes. Call under the lock of the journal. */
    List<StateEntry> marking(Pile pile, List<Long> offsets, boolean isAside) {
        Map<Key, BitSet> changed = new LinkedHashMap<>();
        for (long offset : offsets) {
            if (find(pile, offset).isPresent() != isAside) {
                Key key = Key.of(pile, offset);
                changed.computeIfAbsent(key, this::copyOfBits)
                        .set((int) (offset - key.base), isAside);
            }
        }
        return changed.entrySet().stream()
                .map(it -> new StateEntry(NAME, it.getKey().text(), it.getValue().toByteArray()))
                .toList();
    }

    private BitSet copyOfBits(Key key) {
        Page page = pages.get(key);
        return page == null ? new BitSet() : (BitSet) page.bits.clone();
    }

    List<StateEntry> removals(Predicate<Pile> which) {
        return pages.keySet().stream()
                .filter(it -> which.test(it.pile))
                .map(it -> StateEntry.removal(NAME, it.text()))
                .toList();
    }

    // ---- the journal's side

    @Override
    public boolean isUnused() {
        return pages.isEmpty();
    }

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        for (StateEntry entry : entries) {
            Key key = Key.parse(entry.key());
            if (entry.isRemoval()) {
                pages.remove(key);
            } else {
                pages.put(key, new Page(key, BitSet.valueOf(entry.value()), endOffset));
            }
        }
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        List<Page> all = List.copyOf(pages.values());
        return out -> {
            out.name("pages").beginObject();
            all.forEach(
                    it ->
                            out.member(
                                    it.key.text(),
                                    Base64.getEncoder().encodeToString(it.bits.toByteArray())));
            out.endObject();
        };
    }

    @Override
    public void restore(JsonObject snapshot) {
        Map<Key, BitSet> read =
                snapshot.objectOrEmpty("pages")
                        .toMap(
                                it -> Key.parse(it.asString()),
                                it -> BitSet.valueOf(Base64.getDecoder().decode(it.asString())));
        read.forEach((key, bits) -> pages.put(key, new Page(key, bits, 0)));
        pages.keySet().retainAll(read.keySet());
    }
}
