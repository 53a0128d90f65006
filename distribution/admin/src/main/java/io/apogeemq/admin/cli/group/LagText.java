package io.apogeemq.admin.cli.group;

import io.apogeemq.admin.output.TimeText;
import io.apogeemq.common.config.DurationText;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.LagReport;
import io.apogeemq.remoting.protocol.lag.Throughput;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.OptionalLong;

/** The figures of a lag as single words for tables, and as JSON members. Threads: pure functions. */
final class LagText {
    static final String UNKNOWN = "N/A";

    private LagText() {}

    static String count(OptionalLong count) {
        return count.isPresent() ? Long.toString(count.getAsLong()) : UNKNOWN;
    }

    /** A time to the second, if there is one. */
    static String date(long epochMillis) {
        return epochMillis > 0 ? TimeText.seconds(epochMillis) : UNKNOWN;
    }

    /** {@code 45s}, {@code 12m}, {@code 3h20m}, {@code 2d4h} or {@code never}; rounded down. */
    static String time(OptionalLong millis) {
        if (millis.isEmpty()) {
            return UNKNOWN;
        }
        if (millis.getAsLong() == Lag.NEVER) {
            return "never";
        }
        Duration time = Duration.ofMillis(millis.getAsLong()).truncatedTo(ChronoUnit.SECONDS);
        return DurationText.rounded(time, unit -> unit.substring(0, 1)).replace(" ", "");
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
