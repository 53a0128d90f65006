package io.apogeemq.admin.group;

import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.LagReport;
import io.apogeemq.remoting.protocol.lag.Throughput;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.time.Duration;
import java.util.Locale;
import java.util.OptionalLong;

/** The figures of a lag as single words for tables, and as JSON members. Threads: pure functions. */
final class LagText {
    static final String UNKNOWN = "N/A";

    private LagText() {}

    static String count(OptionalLong count) {
        return count.isPresent() ? Long.toString(count.getAsLong()) : UNKNOWN;
    }

    /** {@code 45s}, {@code 12m05s}, {@code 3h20m}, {@code 2d04h} or {@code never}; rounded down. */
    static String time(OptionalLong millis) {
        if (millis.isEmpty()) {
            return UNKNOWN;
        }
        if (millis.getAsLong() == Lag.NEVER) {
            return "never";
        }
        Duration time = Duration.ofMillis(millis.getAsLong());
        if (time.toDays() > 0) {
            return String.format(Locale.ROOT, "%dd%02dh", time.toDays(), time.toHoursPart());
        }
        if (time.toHours() > 0) {
            return String.format(Locale.ROOT, "%dh%02dm", time.toHours(), time.toMinutesPart());
        }
        return time.toMinutes() > 0
                ? String.format(Locale.ROOT, "%dm%02ds", time.toMinutes(), time.toSecondsPart())
                : time.toSeconds() + "s";
    }

    /** Leaves out what is unknown, and times that never come. */
    static void writeTotal(JsonOut out, Lag lag, OptionalLong waitingRetries) {
        out.member("inflightTotal", lag.inFlight()).member("readyTotal", lag.ready());
        if (lag.lost() > 0) {
            out.member("lostTotal", lag.lost());
        }
        if (lag.unreadable() > 0) {
            out.member("unreadableTotal", lag.unreadable());
        }
        waitingRetries.ifPresent(count -> out.member("waitingRetries", count));
        lag.catchUpMillis().ifPresent(millis -> out.member("catchingUp", millis != Lag.NEVER));
        writeTime(out, "catchUpMillis", lag.catchUpMillis());
        writeTime(out, "oldestAgeMillis", lag.oldestAgeMillis());
        writeTime(out, "retentionMillis", lag.retentionMillis());
    }

    static void writeTime(JsonOut out, String name, OptionalLong millis) {
        if (millis.orElse(Lag.NEVER) != Lag.NEVER) {
            out.member(name, millis.getAsLong());
        }
    }

    /** Deliveries also count repeats, and what waits in the members' buffers. They stand in only if nothing else is known. */
    static double finishedTps(LagReport report) {
        return tellsFinished(report)
                ? Throughput.of(report.topics()).orElseThrow().consumedTps()
                : report.consumeTps();
    }

    /** Apache's brokers do not, and broadcasting members commit nothing. */
    static boolean tellsFinished(LagReport report) {
        return Throughput.of(report.topics()).isPresent()
                && report.topics().stream().noneMatch(TopicLag::isBroadcasting);
    }
}
