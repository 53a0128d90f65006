package io.apogeemq.common.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Parses values; each method returns empty if the text is not valid. */
final class ConfigText {

    private ConfigText() {}

    static OptionalLong wholeNumber(String text) {
        try {
            return OptionalLong.of(Long.parseLong(text));
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }

    /** {@code 1024 * 1024}; empty unless there are several factors, none of them negative. */
    static OptionalLong product(String text) {
        String[] factors = text.split("\\*", -1);
        long product = 1;
        for (String factor : factors) {
            long number = wholeNumber(factor.trim()).orElse(-1);
            if (number < 0 || (number > 0 && product > Long.MAX_VALUE / number)) {
                return OptionalLong.empty();
            }
            product *= number;
        }
        return factors.length > 1 ? OptionalLong.of(product) : OptionalLong.empty();
    }

    static Optional<Boolean> bool(String text) {
        if (text.equalsIgnoreCase("true")) {
            return Optional.of(true);
        }
        return text.equalsIgnoreCase("false") ? Optional.of(false) : Optional.empty();
    }

    /** What {@link DurationText} reads, also in capitals, or a number of the plain unit. */
    static Optional<Duration> duration(String text, TimeUnit plainUnit) {
        return DurationText.parse(withUnit(text, plainUnit));
    }

    static String withUnit(String text, TimeUnit plainUnit) {
        String lower = text.trim().toLowerCase(Locale.ROOT);
        return lower.matches("-?\\p{Nd}+")
                ? lower + DurationText.exact(plainUnit.toChronoUnit().getDuration()).substring(1)
                : lower;
    }

    static Optional<Path> path(String text) {
        try {
            return Optional.of(Path.of(text));
        } catch (InvalidPathException e) {
            return Optional.empty();
        }
    }

    /** {@code host:port} joined by {@code ;} or {@code ,}; empty parts are skipped. */
    static Optional<List<String>> addresses(String text) {
        List<String> addresses = new ArrayList<>();
        for (String part : text.split("[;,]", -1)) {
            String address = part.trim();
            if (address.isEmpty()) {
                continue;
            }
            if (!isAddress(address)) {
                return Optional.empty();
            }
            addresses.add(address);
        }
        return Optional.of(List.copyOf(addresses));
    }

    private static boolean isAddress(String address) {
        int colon = address.lastIndexOf(':');
        if (colon <= 0 || address.chars().anyMatch(Character::isWhitespace)) {
            return false;
        }
        OptionalLong port = wholeNumber(address.substring(colon + 1));
        return port.isPresent() && port.getAsLong() >= 1 && port.getAsLong() <= 0xFFFF;
    }
}
