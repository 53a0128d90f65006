package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the rows of {@code brokerStatus}, which are made for people, as RocketMQ's brokers and ours
 * write them. Immutable.
 *
 * @param askedMillis with {@code answeredMillis} when the rows were made, by this machine's clock
 */
public record StatusRows(Map<String, String> rows, long askedMillis, long answeredMillis) {
    private static final Pattern UPTIME =
            Pattern.compile(
                    "(-?\\d{1,9}) days, (-?\\d{1,2}) hours, (-?\\d{1,2}) minutes, (-?\\d{1,2}) seconds");
    private static final String SIZE = "(\\d{1,4}(?:[.,]\\d)?) ([KMGTPE]?)i?B";
    private static final Pattern CAPACITY = Pattern.compile("Total : " + SIZE + ", Free : " + SIZE);

    public record Disk(long totalBytes, long freeBytes) {}

    static StatusRows ask(AdminClient admin, String address) {
        Clock clock = admin.connections().clock();
        long asked = clock.millis();
        return new StatusRows(
                Asked.whole(admin.cluster().visibleStatus(address)), asked, clock.millis());
    }

    public String text(String name) {
        return rows.getOrDefault(name, "");
    }

    public Optional<Double> number(String name) {
        try {
            return Optional.of(Double.valueOf(text(name)));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** The broker's time, as its start plus its uptime. That is rounded to seconds. */
    public Optional<Long> clockMillis() {
        Matcher up = UPTIME.matcher(text(StatusKeys.RUNTIME));
        if (!up.find()) {
            return Optional.empty();
        }
        Duration uptime =
                Duration.ofDays(Long.parseLong(up.group(1)))
                        .plusHours(Long.parseLong(up.group(2)))
                        .plusMinutes(Long.parseLong(up.group(3)))
                        .plusSeconds(Long.parseLong(up.group(4)));
        return number(StatusKeys.BOOT_TIMESTAMP)
                .map(start -> start.longValue() + uptime.toMillis());
    }

    /** How long ago that time of the broker was. */
    public Duration since(long millis) {
        return Duration.ofMillis(clockMillis().orElse(answeredMillis) - millis);
    }

    /** The disk of the log. */
    public Optional<Disk> logDisk() {
        Matcher sizes = CAPACITY.matcher(text(StatusKeys.COMMIT_LOG_DIR_CAPACITY));
        return sizes.find()
                ? Optional.of(
                        new Disk(
                                bytes(sizes.group(1), sizes.group(2)),
                                bytes(sizes.group(3), sizes.group(4))))
                : Optional.empty();
    }

    private static long bytes(String amount, String prefix) {
        int power = prefix.isEmpty() ? 0 : "KMGTPE".indexOf(prefix) + 1;
        return (long) (Double.parseDouble(amount.replace(',', '.')) * Math.pow(1024, power));
    }
}
