package io.apogeemq.common.access;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * IP addresses, given as patterns. Host names are refused, so that no decision depends on a name service.
 *
 * <pre>
 * any        *                 *.*.*.*
 * one        10.0.0.7          fd00::7
 * network    10.0.0.0/8        fd00::/8
 * wild end   10.0.*.*          fd00::1:*
 * span       10.0.0.1-100      10.0.1-10.*     fd00::1-ff
 * choice     10.0.0.{1,2,3}    fd00::{1,a}
 * </pre>
 *
 * <p>Threads: immutable.
 */
public final class AddressSet {
    /** Most patterns in one set; each member of a choice counts. */
    public static final int MAX_RANGES = 4096;

    /** Contains no address. */
    public static final AddressSet NONE = of(List.of());

    /** Contains every address. */
    public static final AddressSet ALL = parse("*");

    private final List<String> patterns;
    private final AddressRange[] ranges;

    private AddressSet(Collection<String> patterns, List<AddressRange> ranges) {
        this.patterns = List.copyOf(patterns);
        this.ranges = ranges.toArray(AddressRange[]::new);
    }

    /** Reads patterns that are separated by commas, semicolons or spaces. Without any, the set is empty. */
    public static AddressSet parse(String list) {
        return of(List.of(list));
    }

    /** The union of lists as {@link #parse} reads them. */
    public static AddressSet of(Collection<String> lists) {
        Set<String> patterns = new LinkedHashSet<>();
        List<AddressRange> ranges = new ArrayList<>();
        for (String list : lists) {
            for (String pattern : split(list)) {
                if (patterns.add(pattern)) {
                    ranges.addAll(AddressRange.parse(pattern));
                }
                if (ranges.size() > MAX_RANGES) {
                    throw Words.invalid(
                            "more than "
                                    + MAX_RANGES
                                    + " addresses are listed: name networks instead");
                }
            }
        }
        return new AddressSet(patterns, ranges);
    }

    private static List<String> split(String list) {
        List<String> patterns = new ArrayList<>();
        boolean isInChoice = false;
        int start = 0;
        for (int i = 0; i < list.length(); i++) {
            char c = list.charAt(i);
            isInChoice = c == '{' || (isInChoice && c != '}');
            if (!isInChoice && (c == ',' || c == ';' || Character.isWhitespace(c))) {
                patterns.add(list.substring(start, i));
                start = i + 1;
            }
        }
        patterns.add(list.substring(start));
        patterns.removeIf(String::isEmpty);
        return patterns;
    }

    /** Allocates nothing. */
    public boolean contains(IpAddress address) {
        for (AddressRange range : ranges) {
            if (range.contains(address)) {
                return true;
            }
        }
        return false;
    }

    public boolean isEmpty() {
        return ranges.length == 0;
    }

    /** As they were written. */
    public List<String> patterns() {
        return patterns;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AddressSet set && patterns.equals(set.patterns);
    }

    @Override
    public int hashCode() {
        return patterns.hashCode();
    }

    /** The form that {@link #parse} reads. */
    @Override
    public String toString() {
        return String.join(",", patterns);
    }
}
