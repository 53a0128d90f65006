package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.inspect.GroupInspection;
import java.util.SortedSet;
import java.util.TreeSet;

/** A filter that skips all recent messages. Such a group shows no lag, and gets nothing. */
final class FilterMatchesNothing implements Check {
    /** Fewer messages prove little. */
    private static final int ENOUGH_MESSAGES = 10;

    @Override
    public void run(GroupFacts group, Findings findings) {
        group.subscriptions()
                .forEach(
                        (topic, subscription) -> {
                            String filter = subscription.subString().strip();
                            if (!filter.isEmpty() && !filter.equals(SubscriptionData.ALL)) {
                                check(group, subscription, findings);
                            }
                        });
    }

    private static void check(GroupFacts group, SubscriptionData subscription, Findings findings) {
        String topic = subscription.topic();
        long skipped = 0;
        long delivered = 0;
        boolean mayHaveGotMore = false;
        SortedSet<String> tags = new TreeSet<>();
        for (GroupFacts.Placement at : group.placements(topic)) {
            at.broker().inspection().neededFor(Kind.FILTER_MATCHES_NOTHING, findings);
            GroupInspection.Topic tried = at.broker().inspected(topic).orElse(null);
            if (tried != null) {
                if (tried.filter().hasMatched()) {
                    return;
                }
                skipped += tried.filter().skipped();
                delivered += tried.deliveredInDay();
                mayHaveGotMore |= tried.mayHaveGotMore();
                tags.addAll(tried.filter().tags());
            }
        }
        if (skipped > 0) {
            boolean mayBeRare = delivered > 0 || mayHaveGotMore || skipped < ENOUGH_MESSAGES;
            findings.add(
                    Finding.of(
                                    Kind.FILTER_MATCHES_NOTHING,
                                    mayBeRare ? Severity.NOTE : Severity.WARNING,
                                    group.about().inTopic(topic))
                            .variant(
                                    !subscription.isTagType()
                                            ? "sql"
                                            : tags.isEmpty() ? "untagged" : "")
                            .text("filter", subscription.subString())
                            .count("skipped", skipped)
                            .count("deliveredInDay", delivered)
                            .names("tags", tags)
                            .command("consumeMessage", "-t", topic, "-c", "5"));
        }
    }
}
