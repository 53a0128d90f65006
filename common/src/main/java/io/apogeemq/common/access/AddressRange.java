package io.apogeemq.common.access;

import io.apogeemq.common.error.MqException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The addresses from one to another, both included. Every pattern of an {@link AddressSet} is one or a few of them. */
record AddressRange(IpAddress first, IpAddress last) {
    private static final AddressRange ALL =
            new AddressRange(new IpAddress(0, 0), new IpAddress(-1, -1));
    private static final Pattern ONLY_STARS = Pattern.compile("\\*([.:]\\*){0,7}");
    private static final Pattern CIDR = Pattern.compile("([^/]+)/(\\d{1,3})");
    private static final Pattern CHOICE = Pattern.compile("([^{}*-]+[.:])\\{([^{}]+)}");
    private static final Pattern SPAN = Pattern.compile("(\\p{XDigit}+)-(\\p{XDigit}+)");

    boolean contains(IpAddress address) {
        return first.compareTo(address) <= 0 && address.compareTo(last) <= 0;
    }

    static List<AddressRange> parse(String pattern) {
        if (ONLY_STARS.matcher(pattern).matches()) {
            return List.of(ALL);
        }
        Matcher cidr = CIDR.matcher(pattern);
        if (cidr.matches()) {
            int bits = pattern.contains(":") ? 128 : 32;
            int hostBits = bits - Integer.parseInt(cidr.group(2));
            if (hostBits < 0) {
                throw invalid(pattern);
            }
            return List.of(network(address(cidr.group(1), pattern), hostBits));
        }
        Matcher choice = CHOICE.matcher(pattern);
        if (choice.matches()) {
            return Arrays.stream(choice.group(2).split(",", -1))
                    .map(end -> network(address(choice.group(1) + end.strip(), pattern), 0))
                    .toList();
        }
        return List.of(withOpenEnd(pattern));
    }

    private static AddressRange network(IpAddress address, int hostBits) {
        long high = lowestBits(hostBits - Long.SIZE);
        long low = lowestBits(hostBits);
        return new AddressRange(
                new IpAddress(address.high() & ~high, address.low() & ~low),
                new IpAddress(address.high() | high, address.low() | low));
    }

    private static long lowestBits(int count) {
        return count <= 0 ? 0 : count >= Long.SIZE ? -1 : (1L << count) - 1;
    }

    /** Fixed parts, then at most one span, then only stars. */
    private static AddressRange withOpenEnd(String pattern) {
        boolean isV6 = pattern.contains(":");
        String separator = isV6 ? ":" : ".";
        List<String> parts = new ArrayList<>(List.of(pattern.split(Pattern.quote(separator), -1)));
        while (pattern.endsWith("*") && !pattern.contains("::") && parts.size() < (isV6 ? 8 : 4)) {
            parts.add("*");
        }
        List<String> first = new ArrayList<>();
        List<String> last = new ArrayList<>();
        boolean isOpen = false;
        for (String part : parts) {
            Matcher span = SPAN.matcher(part);
            if (part.equals("*")) {
                first.add("0");
                last.add(isV6 ? "ffff" : "255");
                isOpen = true;
            } else if (isOpen) {
                throw invalid(pattern);
            } else {
                isOpen = span.matches();
                first.add(isOpen ? span.group(1) : part);
                last.add(isOpen ? span.group(2) : part);
            }
        }
        var range =
                new AddressRange(
                        address(String.join(separator, first), pattern),
                        address(String.join(separator, last), pattern));
        if (range.first.compareTo(range.last) > 0) {
            throw invalid(pattern);
        }
        return range;
    }

    private static IpAddress address(String text, String pattern) {
        return IpAddress.read(text).orElseThrow(() -> invalid(pattern));
    }

    private static MqException invalid(String pattern) {
        return Words.invalid(
                Words.quote(pattern)
                        + " is no address pattern: write it like 10.0.0.7, 10.0.0.0/8, 10.0.*.*,"
                        + " 10.0.0.1-100, 10.0.0.{1,2}, fd00::/8 or *; host names are not resolved");
    }
}
