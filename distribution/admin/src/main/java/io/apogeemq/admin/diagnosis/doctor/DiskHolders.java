package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.remoting.protocol.inspect.BrokerInspection;
import io.apogeemq.remoting.protocol.inspect.LogHolder;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Who keeps the logs on one disk from being deleted early, and when that stops the senders. Immutable. */
record DiskHolders(List<Log> logs) {

    private static final double HOUR_MILLIS = Duration.ofHours(1).toMillis();

    /** @param ofMaster of its replica set, if that has answered */
    record Log(DiskForecast.Growth growth, Optional<BrokerInspection> ofMaster) {

        private Optional<LogHolder> holder() {
            return ofMaster.flatMap(BrokerInspection::oldestHolder);
        }

        private long readBytes() {
            return holder().map(LogHolder::bytesBefore).orElse(growth.bytes());
        }
    }

    boolean isHeld() {
        return logs.stream().anyMatch(it -> it.holder().isPresent());
    }

    List<String> refusedTopics() {
        return logs.stream()
                .flatMap(it -> it.ofMaster.stream())
                .flatMap(it -> it.refusedTopics().stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** Until sends are refused, if no holder reads on. Empty if their messages expire first. */
    OptionalLong leftMillis(double roomBytes) {
        boolean isPeak = DiskForecast.isPeak(logs.stream().map(Log::growth).toList(), roomBytes);
        double space = roomBytes;
        double perHour = 0;
        long longestHeld = 0;
        for (Log log : logs) {
            space += log.readBytes();
            if (log.holder().isPresent()) {
                perHour += log.growth.perHour(isPeak);
                long held = log.growth.reservedMillis() - log.holder().get().ageMillis();
                longestHeld = Math.max(longestHeld, held);
            }
        }
        double left = space / perHour * HOUR_MILLIS;
        return left < longestHeld ? OptionalLong.of((long) left) : OptionalLong.empty();
    }

    /** Adds the holder that keeps the most, and the command that shows the others. */
    Finding.Builder addTo(Finding.Builder finding) {
        LogHolder holder =
                logs.stream()
                        .filter(it -> it.holder().isPresent())
                        .max(Comparator.comparingLong(it -> it.growth.bytes() - it.readBytes()))
                        .flatMap(Log::holder)
                        .orElse(null);
        if (holder == null) {
            return finding;
        }
        finding.text("heldTopic", holder.topic())
                .count("unread", holder.messages())
                .command("freeDisk");
        return holder.group().isEmpty()
                ? finding.millis("unclaimedMillis", holder.ageMillis())
                : finding.text("holder", holder.group()).millis("heldMillis", holder.ageMillis());
    }
}
