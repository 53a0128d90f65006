package io.apogeemq.console.overview;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.budget.Account;
import io.apogeemq.console.api.Default;
import io.apogeemq.console.api.Range;
import io.apogeemq.console.api.RecordJson;
import io.apogeemq.console.frame.Cached;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.group.GroupDirectory;
import io.apogeemq.console.roster.Answers;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.console.topic.Topic;
import io.apogeemq.console.topic.TopicDirectory;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.remoting.protocol.lag.TopicShare;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * The charts of one topic or group. The {@link Sampler} fills them from the lists. Each visit adds a
 * point too, so a user who may not see the lists has charts while the page is open.
 */
public final class TrendPages {
    /** A topic, and how far its charts go back. */
    public record TopicQuery(String topic, @Default("15") @Range(min = 1, max = 360) int minutes) {}

    /** A group, and how far its charts go back. */
    public record GroupQuery(String group, @Default("15") @Range(min = 1, max = 360) int minutes) {}

    /** The points of the charts, oldest first. While brokers are missing, points have no figures. */
    public record Charts(long stepMillis, List<Point> samples, List<String> problems) {
        /** For the script that draws them. */
        public String json() {
            return WireJson.text(RecordJson.of(this));
        }
    }

    private record Part(double inTps, List<TopicLag> groups) {}

    private final AdminClient admin;
    private final Roster roster;
    private final Cached<GroupDirectory> directory;
    private final Trends topics;
    private final Trends groups;

    public TrendPages(
            Site site,
            AdminClient admin,
            Roster roster,
            Cached<GroupDirectory> directory,
            Account payer) {
        this.admin = admin;
        this.roster = roster;
        this.directory = directory;
        this.topics = new Trends(payer);
        this.groups = new Trends(payer);
        site.onClose(topics::close);
        site.onClose(groups::close);
        site.view("/topics/{topic}/charts", TopicQuery.class, Charts.class, (call, in) -> topic(in))
                .page("topic/charts.jte")
                .api("Show the rates and the lag of a topic in the last hours");
        site.view("/groups/{group}/charts", GroupQuery.class, Charts.class, (call, in) -> group(in))
                .page("group/charts.jte")
                .api("Show the rates and the lag of a group in the last hours");
    }

    /** A list that lacks a broker leaves a gap. */
    void sample(TopicDirectory allTopics, GroupDirectory allGroups, long nowMillis) {
        if (!allGroups.problems().isEmpty()) {
            return;
        }
        Map<String, Point> ofGroups = new HashMap<>();
        allGroups.groups().forEach(it -> ofGroups.put(it.group(), Point.ofGroup(nowMillis, it)));
        groups.sample(ofGroups, nowMillis);
        if (!allTopics.problems().isEmpty()) {
            return;
        }
        boolean isMeasured = allGroups.consumedTps().isPresent();
        Map<String, List<TopicShare>> shares =
                allGroups.groups().stream()
                        .flatMap(it -> it.shares().stream())
                        .collect(Collectors.groupingBy(TopicShare::topic));
        Map<String, Point> ofTopics = new HashMap<>();
        for (Topic topic : allTopics.topics()) {
            List<TopicShare> consumers = shares.getOrDefault(topic.name(), List.of());
            if (topic.kind() == Topic.Kind.APPLICATION || !consumers.isEmpty()) {
                ofTopics.put(
                        topic.name(),
                        Point.ofTopic(nowMillis, topic.inTps(), consumers, isMeasured));
            }
        }
        topics.sample(ofTopics, nowMillis);
    }

    private Charts topic(TopicQuery query) {
        String topic = query.topic();
        Answers<Part> parts = roster.of(topic).ask(it -> part(it.address(), topic)).requireAny();
        List<TopicLag> lags =
                directory
                        .get()
                        .withGaps(
                                topic,
                                parts.values().stream()
                                        .flatMap(it -> it.groups().stream())
                                        .toList());
        Point now =
                Point.ofTopic(
                        System.currentTimeMillis(),
                        OptionalDouble.of(parts.values().stream().mapToDouble(Part::inTps).sum()),
                        TopicShare.of(lags),
                        lags.stream().allMatch(it -> it.throughput().isPresent()));
        return charts(topics, topic, now, query.minutes(), parts.problems());
    }

    private Part part(String address, String topic) {
        return new Part(
                admin.cluster()
                        .stats(address, "TOPIC_PUT_NUMS", topic)
                        .map(stats -> stats.statsMinute().tps())
                        .orElse(0.0),
                admin.backlog().onBroker(address, "", topic));
    }

    private Charts group(GroupQuery query) {
        String group = query.group();
        GroupDirectory all = GroupDirectory.having(directory, group);
        GroupSummary listed = all.require(group);
        if (!all.mayHide(group)) {
            Point now = Point.ofGroup(System.currentTimeMillis(), listed);
            return charts(groups, group, now, query.minutes(), all.problems());
        }
        Answers<List<TopicLag>> lags = all.lagOf(admin, roster, group);
        Point now =
                Point.ofGroup(
                        System.currentTimeMillis(),
                        lags.values().stream().flatMap(List::stream).toList());
        return charts(groups, group, now, query.minutes(), lags.problems());
    }

    private static Charts charts(
            Trends trends, String name, Point now, int minutes, List<String> problems) {
        Duration range = Duration.ofMinutes(minutes);
        Point shown =
                problems.isEmpty()
                        ? now
                        : new Point(
                                now.millis(),
                                OptionalDouble.empty(),
                                OptionalDouble.empty(),
                                OptionalLong.empty(),
                                OptionalLong.empty());
        return new Charts(Trend.step(range).toMillis(), trends.open(name, shown, range), problems);
    }
}
