package io.apogeemq.console.topic;

import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.PageOnly;
import io.apogeemq.console.frame.Cached;
import io.apogeemq.console.frame.NameFilter;
import io.apogeemq.console.frame.Page;
import io.apogeemq.console.frame.Paging;
import io.apogeemq.console.frame.Site;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** The list of topics. */
public final class TopicListPage {
    private static final Map<String, Comparator<Topic>> COLUMNS =
            Map.of(
                    "name", Comparator.comparing(Topic::name, String.CASE_INSENSITIVE_ORDER),
                    "queues", Comparator.comparingInt(Topic::writeQueues),
                    "messages", Comparator.comparingLong(topic -> topic.messages().orElse(0)),
                    "bytes", Comparator.comparingLong(topic -> topic.bytes().orElse(0)),
                    "inBytes",
                            Comparator.comparingDouble(topic -> topic.inBytesPerSecond().orElse(0)),
                    "in", Comparator.comparingDouble(topic -> topic.inTps().orElse(0)));

    /** Which topics to list. */
    public record Query(@Doc("A part of the name") String q, Topic.Kind kind, Paging paging) {}

    /** A page of topics. */
    public record Listing(
            Page<Topic> topics,
            @Doc("Why brokers are missing from the sums") List<String> problems,
            @PageOnly List<String> clusters,
            @PageOnly RetentionDirectory retentions) {}

    private final Cached<TopicDirectory> directory;
    private final Cached<RetentionDirectory> retentions;

    public TopicListPage(
            Site site, Cached<TopicDirectory> directory, Cached<RetentionDirectory> retentions) {
        this.retentions = retentions;
        this.directory = directory;
        site.texts("topic");
        site.view("/topics", Query.class, Listing.class, (call, query) -> list(query))
                .page("topic/list.jte")
                .api("List topics");
    }

    private Listing list(Query query) {
        retentions.prepare();
        TopicDirectory all = directory.get();
        List<Topic> wanted =
                all.topics().stream()
                        .filter(topic -> topic.kind() == query.kind())
                        .filter(topic -> NameFilter.matches(topic.name(), query.q()))
                        .toList();
        return new Listing(
                query.paging().of(wanted, COLUMNS, "name"),
                all.problems(),
                all.clusters(),
                retentions.get());
    }
}
