package io.apogeemq.admin.diagnosis.finding;

import io.apogeemq.common.config.ByteSize;
import io.apogeemq.common.config.DurationText;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ResourceBundle;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The texts of one language, and how facts are put into them. {@code {name}} stands for a fact, and
 * {@code {name|queue|queues}} for a count with its noun. Text inside a fact is never expanded.
 *
 * <p>Threads: immutable.
 */
final class Sentences {
    private static final String BUNDLE = "io.apogeemq.admin.diagnosis.finding.findings";
    private static final Pattern PLACE = Pattern.compile("\\{(\\w+)(?:\\|([^|}]+)\\|([^|}]+))?}");
    private static final int MAX_NAMES = 8;

    /** The facts that are added up over replica sets. */
    private static final Set<String> SUMS =
            Set.of("behind", "open", "inHour", "stored", "messages");

    private final ResourceBundle texts;

    private Sentences(ResourceBundle texts) {
        this.texts = texts;
    }

    /** Simplified Chinese for any Chinese locale, else English, whatever the JVM's locale. */
    static Sentences in(Locale language) {
        return new Sentences(
                ResourceBundle.getBundle(
                        BUNDLE,
                        language,
                        ResourceBundle.Control.getNoFallbackControl(
                                ResourceBundle.Control.FORMAT_PROPERTIES)));
    }

    boolean has(String key) {
        return texts.containsKey(key);
    }

    String text(String key) {
        return texts.getString(key);
    }

    String text(String key, Map<String, Fact> facts) {
        return PLACE.matcher(text(key))
                .replaceAll(place -> Matcher.quoteReplacement(fill(key, place, facts)));
    }

    private String fill(String key, MatchResult place, Map<String, Fact> facts) {
        Fact fact = facts.get(place.group(1));
        if (fact == null) {
            throw new IllegalArgumentException("text '" + key + "' needs " + place.group());
        }
        boolean isPartial = facts.containsKey(Finding.UNCOUNTED) && SUMS.contains(place.group(1));
        String words = isPartial ? text("list.at-least").formatted(words(fact)) : words(fact);
        if (place.group(2) == null) {
            return words;
        }
        boolean isOne = fact instanceof Fact.Amount amount && amount.value() == 1;
        return words + " " + place.group(isOne ? 2 : 3);
    }

    private String words(Fact fact) {
        if (fact instanceof Fact.Amount amount) {
            return switch (amount.unit()) {
                case COUNT -> String.format(Locale.ROOT, "%,d", amount.value());
                case POSITION -> Long.toString(amount.value());
                case MILLIS ->
                        DurationText.rounded(
                                Duration.ofSeconds(amount.value() / 1000),
                                unit -> text("time." + unit));
                case BYTES -> ByteSize.rounded(amount.value());
            };
        }
        return fact instanceof Fact.Names list ? names(list.names()) : ((Fact.Text) fact).text();
    }

    private String names(List<String> names) {
        String first =
                String.join(
                        text("list.separator"),
                        names.subList(0, Math.min(MAX_NAMES, names.size())));
        return names.size() <= MAX_NAMES
                ? first
                : text("list.more").formatted(first, names.size() - MAX_NAMES);
    }
}
