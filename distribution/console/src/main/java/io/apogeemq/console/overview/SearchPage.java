package io.apogeemq.console.overview;

import io.apogeemq.console.api.Doc;
import io.apogeemq.console.broker.Broker;
import io.apogeemq.console.broker.BrokerDirectory;
import io.apogeemq.console.frame.Cached;
import io.apogeemq.console.frame.Link;
import io.apogeemq.console.frame.NameFilter;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.group.GroupDirectory;
import io.apogeemq.console.topic.Topic;
import io.apogeemq.console.topic.TopicDirectory;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds topics, groups and brokers by a part of their name, and passes on the id of a message. */
public final class SearchPage {
    private static final int MAX_NAMES = 20;
    private static final Pattern MESSAGE_ID = Pattern.compile("\\p{XDigit}{32,}");

    /** What was typed. */
    public record Query(@Doc("A part of a name") String q) {}

    /** Up to 20 names of each kind, the shortest first. */
    public record Found(
            List<String> topics,
            List<String> groups,
            List<String> brokers,
            @Doc("Why names may be missing") List<String> problems) {
        public boolean isEmpty() {
            return topics.isEmpty() && groups.isEmpty() && brokers.isEmpty();
        }
    }

    private final Cached<BrokerDirectory> brokers;
    private final Cached<TopicDirectory> topics;
    private final Cached<GroupDirectory> groups;

    public SearchPage(
            Site site,
            Cached<BrokerDirectory> brokers,
            Cached<TopicDirectory> topics,
            Cached<GroupDirectory> groups) {
        this.brokers = brokers;
        this.topics = topics;
        this.groups = groups;
        site.view("/search", Query.class, Found.class, (call, query) -> find(query.q()))
                .page("overview/search.jte", SearchPage::message)
                .api("Find topics, groups and brokers by name");
    }

    private static Optional<Link> message(Query query, Found found) {
        String id = query.q().strip();
        return found.isEmpty() && MESSAGE_ID.matcher(id).matches()
                ? Optional.of(Link.to("messages").with("id", id))
                : Optional.empty();
    }

    private Found find(String typed) {
        List.of(brokers, topics, groups).forEach(Cached::prepare);
        return new Found(
                best(topics.get().topics().stream().map(Topic::name), typed),
                best(groups.get().groups().stream().map(GroupSummary::group), typed),
                best(brokers.get().brokers().stream().map(Broker::brokerName).distinct(), typed),
                Stream.concat(topics.get().problems().stream(), groups.get().problems().stream())
                        .distinct()
                        .toList());
    }

    private static List<String> best(Stream<String> names, String typed) {
        return names.filter(name -> NameFilter.matches(name, typed))
                .sorted(Comparator.comparingInt(String::length))
                .limit(MAX_NAMES)
                .toList();
    }
}
