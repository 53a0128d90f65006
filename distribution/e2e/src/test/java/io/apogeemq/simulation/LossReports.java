package io.apogeemq.simulation;

import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.diagnosis.doctor.Doctor;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.simulation.Deployment.Topic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The promise that {@code doctor} names the confirmed messages that can't be read, until an operator acknowledges them.
 * The servers have evidence of a message if it is in {@code truncated/} or the archive, or if it has left a gap in its queue.
 */
final class LossReports {
    static final String UNREPORTED = "doctor does not report ";

    private static final Logger log = LoggerFactory.getLogger(LossReports.class);

    private final Timeline time;
    private final Deployment deployment;
    private final Copies copies;
    private final Ledger ledger;

    LossReports(Deployment deployment, Copies copies, Ledger ledger) {
        this.time = deployment.time;
        this.deployment = deployment;
        this.copies = copies;
        this.ledger = ledger;
    }

    /**
     * @param readable all that the master serves, by name
     * @param restartAll returns what it serves afterwards, since a start tries each repair again
     */
    void check(Map<String, MessageExt> readable, Supplier<Map<String, MessageExt>> restartAll) {
        List<Ledger.Message> evident = evident(readable);
        if (evident.isEmpty()) {
            return;
        }
        requireReported(evident, "");
        requireReported(evident(restartAll.get()), " after a restart");
        for (BrokerHost broker : deployment.brokers()) {
            deployment
                    .terminal(deployment.active())
                    .start("acknowledgeLoss -b " + broker.address(), 0)
                    .endWithin(5 * Timeline.SECOND);
        }
        time.check(
                examine().stream().noneMatch(it -> it.kind() == Kind.MESSAGES_LOST),
                () -> "doctor reports a loss that is acknowledged");
    }

    private List<Ledger.Message> evident(Map<String, MessageExt> readable) {
        Set<String> setAside = copies.setAside();
        setAside.addAll(copies.inArchive());
        return ledger.unexpired()
                .filter(it -> !readable.containsKey(it.name()))
                .filter(it -> setAside.contains(it.name()) || isInGap(it, readable.values()))
                .toList();
    }

    private static boolean isInGap(Ledger.Message message, Collection<MessageExt> readable) {
        Set<Integer> sides =
                readable.stream()
                        .filter(it -> it.topic().equals(message.topic().name()))
                        .map(it -> Long.signum(it.queueOffset() - message.queueOffset()))
                        .collect(Collectors.toSet());
        return sides.equals(Set.of(-1, 1));
    }

    private void requireReported(List<Ledger.Message> evident, String when) {
        time.sleep(2 * Timeline.SECOND);
        deployment.run(deployment.active(), "archiveStatus"); // in place of the hourly listing
        List<Finding> findings = examine();
        for (Topic topic : Topic.values()) {
            List<Ledger.Message> missing =
                    ledger.unexpired()
                            .filter(it -> it.topic() == topic && evident.contains(it))
                            .toList();
            long reported =
                    findings.stream()
                            .filter(it -> it.kind() != Kind.FOREIGN_OBJECTS)
                            .mapToLong(it -> count(it, topic))
                            .sum();
            time.check(
                    reported
                            >= missing.stream().map(Ledger.Message::queueOffset).distinct().count(),
                    () ->
                            UNREPORTED
                                    + "more than "
                                    + reported
                                    + when
                                    + " of "
                                    + missing.stream().map(Ledger.Message::name).toList());
        }
    }

    /** How many messages of a topic the findings of one kind name now. */
    long count(Kind kind, Topic topic) {
        return examine().stream()
                .filter(it -> it.kind() == kind)
                .mapToLong(it -> count(it, topic))
                .sum();
    }

    private List<Finding> examine() {
        List<Finding> findings = new ArrayList<>();
        for (Site site : deployment.sites) {
            findings.addAll(
                    new Doctor(deployment.terminal(site).admin(), new Fanout(Runnable::run))
                            .examine()
                            .findings());
        }
        findings.forEach(it -> log.info("doctor: {}", it.evidence(Locale.ENGLISH)));
        return findings;
    }

    private static long count(Finding finding, Topic topic) {
        String text = finding.evidence(Locale.ENGLISH);
        boolean isListed =
                finding.kind() == Kind.MESSAGES_LOST || finding.kind() == Kind.FOREIGN_OBJECTS;
        return Pattern.compile(
                        isListed ? topic + "=(\\d+)" : "lacks (\\d+) messages of topic '" + topic)
                .matcher(text)
                .results()
                .mapToLong(it -> Long.parseLong(it.group(1)))
                .sum();
    }
}
