package io.apogeemq.console.topic;

import io.apogeemq.admin.cluster.contents.TopicRetentions;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.console.roster.Roster;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * How long each topic keeps its messages; the shortest time if its replica sets differ. This takes
 * the brokers' whole tables, so it is not part of the {@link TopicDirectory}, which the charts keep reading.
 */
public record RetentionDirectory(Map<String, Long> millis) {
    public static RetentionDirectory read(AdminClient admin, Roster roster) {
        Map<String, Long> millis = new HashMap<>();
        for (var set : roster.all().ask(it -> TopicRetentions.ask(admin, it.address())).values()) {
            set.byTopic().forEach((topic, time) -> millis.merge(topic, time.toMillis(), Math::min));
        }
        return new RetentionDirectory(millis);
    }

    /** Empty if no broker tells this user. */
    public OptionalLong of(String topic) {
        return millis.containsKey(topic)
                ? OptionalLong.of(millis.get(topic))
                : OptionalLong.empty();
    }
}
