package io.apogeemq.console.frame;

import io.apogeemq.admin.output.TimeText;
import io.apogeemq.admin.output.TypedTime;
import io.apogeemq.common.config.ByteSize;
import io.apogeemq.common.config.DurationText;
import io.apogeemq.http.HttpError;
import java.text.NumberFormat;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * What a template needs besides its view: texts and formats in the visitor's language and time
 * zone, the page's URL, and the visitor.
 *
 * <p>Threads: belongs to one request, and to one thread at a time.
 */
public final class Ui {
    /** Stands for a value that the cluster does not tell. */
    public static final String UNKNOWN = "–";

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);
    private static final DateTimeFormatter EXACT_TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS", Locale.ROOT);

    private final Site site;
    private final Preferences preferences;
    private final Map<String, String> understoodTimes = new LinkedHashMap<>();
    private final Visitor visitor;
    private final Link here;
    private final String doneKey;
    private final NumberFormat numbers;

    Ui(Site site, Preferences preferences, Visitor visitor, Link here, String doneKey) {
        this.site = site;
        this.preferences = preferences;
        this.visitor = visitor;
        this.here = here;
        this.doneKey = doneKey;
        this.numbers = NumberFormat.getNumberInstance(locale());
    }

    /** The text with this key. */
    public String t(String key, Object... arguments) {
        return site.texts().text(language(), key, arguments);
    }

    /** With thousands separated. */
    public String number(long number) {
        return decimal(number, 0);
    }

    /** A text which says that there is nothing, or a weaker one if brokers are missing. */
    public String absent(List<String> problems, String text) {
        return problems.isEmpty() ? text : t("frame.absentHere");
    }

    /** The reason of a failure, with the phrases that the console knows in the visitor's language. */
    public String reason(String english) {
        return site.texts().translated(language(), english);
    }

    /** What follows a sum over brokers: a plus if some are missing from it. */
    public String orMore(List<String> problems) {
        return problems.isEmpty() ? "" : "+";
    }

    /** With thousands separated, or {@link #UNKNOWN}. */
    public String number(OptionalLong number) {
        return number.isPresent() ? number(number.getAsLong()) : UNKNOWN;
    }

    /** A number per second, without the unit; small ones have decimals. */
    public String rate(double perSecond) {
        return decimal(perSecond, perSecond >= 100 ? 0 : perSecond >= 1 ? 1 : 2);
    }

    /** A number per second, or {@link #UNKNOWN}. */
    public String rate(OptionalDouble perSecond) {
        return perSecond.isPresent() ? rate(perSecond.getAsDouble()) : UNKNOWN;
    }

    /** A share of 1 in per cent. */
    public String percent(double ratio) {
        return decimal(100 * ratio, 0) + "%";
    }

    /** Such as {@code 1.5 MiB}. */
    public String bytes(long bytes) {
        return ByteSize.rounded(bytes);
    }

    /** In its one or two largest units, such as {@code 3 h 5 min}. */
    public String duration(long millis) {
        return DurationText.rounded(
                Duration.ofMillis(Math.max(0, millis)), unit -> t("time." + unit));
    }

    /** A duration, or {@link #UNKNOWN}. */
    public String duration(OptionalLong millis) {
        return millis.isPresent() ? duration(millis.getAsLong()) : UNKNOWN;
    }

    /** Date and time in the visitor's zone, to the second. */
    public String time(long epochMillis) {
        return TIME.format(Instant.ofEpochMilli(epochMillis).atZone(zone()));
    }

    /** Date and time in the visitor's zone, to the millisecond. */
    public String exactTime(long epochMillis) {
        return EXACT_TIME.format(Instant.ofEpochMilli(epochMillis).atZone(zone()));
    }

    /** Such as {@code 3 min ago} or {@code in 2 h 0 min}. */
    public String fromNow(long epochMillis) {
        long ahead = epochMillis - System.currentTimeMillis();
        if (Math.abs(ahead) < 1000) {
            return t("time.now");
        }
        return ahead > 0 ? t("time.in", duration(ahead)) : t("time.ago", duration(-ahead));
    }

    /**
     * Reads a typed time, in the visitor's zone unless it names one.
     *
     * @throws HttpError 400 if it is none
     */
    public long parseTime(String typed) {
        OptionalLong millis = TypedTime.parse(typed, System.currentTimeMillis(), zone());
        // The tools take -1 for the end of a queue. Here it is a typo of -1h.
        if (millis.isEmpty() || millis.getAsLong() < 0 || typed.strip().matches("\\d{16,}")) {
            throw new HttpError(400, t("time.invalid." + TypedTime.Mistake.in(typed), typed));
        }
        understoodTimes.put(typed.strip(), TimeText.zoned(millis.getAsLong(), zone()));
        return millis.getAsLong();
    }

    /** The same for a time that decides what is skipped, dropped or sent again. */
    public long parsePlausibleTime(String typed) {
        long millis = parseTime(typed);
        if (!TypedTime.isPlausible(typed, millis, System.currentTimeMillis())) {
            throw new HttpError(400, t("time.implausible", typed));
        }
        return millis;
    }

    /** How the times of this request were read, by the typed text. */
    public Map<String, String> understoodTimes() {
        return Collections.unmodifiableMap(understoodTimes);
    }

    public Language language() {
        return preferences.language();
    }

    public Locale locale() {
        return language().locale();
    }

    public ZoneId zone() {
        return preferences.zone();
    }

    /** {@code light}, {@code dark}, or empty for that of the system. */
    public String theme() {
        return preferences.theme();
    }

    public Policy policy() {
        return visitor.policy();
    }

    public Visitor visitor() {
        return visitor;
    }

    /** The URL of this page. */
    public Link here() {
        return here;
    }

    /** The confirmation of the action that led here. */
    public Optional<String> done() {
        return Optional.of("done." + doneKey).filter(site.texts()::has).map(this::t);
    }

    /** The addresses of the cluster's NameServers. */
    public String nameServers() {
        return site.nameServers();
    }

    /** The URL of a declared file. */
    public String asset(String name) {
        return site.assets().url(name);
    }

    /** The URLs of our own files with this ending. */
    public List<String> assets(String ending) {
        return site.assets().ours(ending);
    }

    private String decimal(Number number, int decimals) {
        numbers.setMaximumFractionDigits(decimals);
        return numbers.format(number);
    }
}
