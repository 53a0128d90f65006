package io.apogeemq.common.access;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Values by name, in snapshots that share what has not changed. A change copies one of 256 parts,
 * which has about 40 entries when a broker has all the users that it can have.
 *
 * <p>Threads: immutable. A lookup allocates nothing.
 */
public final class NameMap<V> {
    private static final int PART_BITS = 8;

    private final List<Map<String, Optional<V>>> parts;
    private final int size;

    private NameMap(List<Map<String, Optional<V>>> parts, int size) {
        this.parts = parts;
        this.size = size;
    }

    public static <V> NameMap<V> empty() {
        return new NameMap<>(Collections.nCopies(1 << PART_BITS, Map.of()), 0);
    }

    public Optional<V> find(String name) {
        return parts.get(partOf(name)).getOrDefault(name, Optional.empty());
    }

    /** @param value empty to remove the name */
    public NameMap<V> with(String name, Optional<V> value) {
        if (value.isEmpty() && find(name).isEmpty()) {
            return this;
        }
        int index = partOf(name);
        Map<String, Optional<V>> part = new HashMap<>(parts.get(index));
        if (value.isPresent()) {
            part.put(name, value);
        } else {
            part.remove(name);
        }
        List<Map<String, Optional<V>>> next = new ArrayList<>(parts);
        next.set(index, part);
        return new NameMap<>(next, size + part.size() - parts.get(index).size());
    }

    public int size() {
        return size;
    }

    /** In the order of their names. */
    public Stream<V> values() {
        return parts.stream()
                .filter(it -> !it.isEmpty())
                .flatMap(it -> it.entrySet().stream())
                .sorted(Map.Entry.comparingByKey())
                .map(it -> it.getValue().orElseThrow());
    }

    /** Takes the high bits of a mixed hash, because the part itself goes by the low ones. */
    private static int partOf(String name) {
        return (name.hashCode() * 0x9E3779B9) >>> (Integer.SIZE - PART_BITS);
    }
}
