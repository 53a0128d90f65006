package io.apogeemq.console.group;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.console.roster.Roster;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Which member reads each queue. Only the members know that, so the answer is kept for some refreshes of the page.
 *
 * <p>Threads: safe for any thread.
 */
final class QueueOwners {
    private static final Duration MAX_AGE = Duration.ofSeconds(10);
    private static final int MAX_GROUPS = 32;

    private record Known(Map<MessageQueue, String> owners, long members, long nanos) {}

    private final AdminClient admin;
    private final Roster roster;
    private final Map<String, Known> byGroup = new ConcurrentHashMap<>();

    QueueOwners(AdminClient admin, Roster roster) {
        this.admin = admin;
        this.roster = roster;
    }

    /** The client ids by queue; empty if the members don't share out the queues, or don't tell. */
    Map<MessageQueue, String> of(String group, long members) {
        long now = System.nanoTime();
        byGroup.values().removeIf(it -> now - it.nanos > MAX_AGE.toNanos());
        Known known = byGroup.get(group);
        if (known == null || known.members != members) {
            known =
                    new Known(
                            members == 0
                                    ? Map.of()
                                    : new MemberSurvey(admin, roster, group).owners(),
                            members,
                            now);
            if (byGroup.size() < MAX_GROUPS) {
                byGroup.put(group, known);
            }
        }
        return known.owners;
    }
}
