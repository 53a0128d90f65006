package io.apogeemq.console.deadletter;

import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.cluster.contents.VisibleNames;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.frame.Cached;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.NameFilter;
import io.apogeemq.console.frame.Page;
import io.apogeemq.console.frame.Paging;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.group.GroupDirectory;
import io.apogeemq.console.message.MessageFinder;
import io.apogeemq.console.message.SearchPages;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;

/** The groups that have dead letters, and the search for an id in all of them. */
public final class DeadLetterGroupsPage {
    private static final Map<String, Comparator<Group>> COLUMNS =
            Map.of(
                    "group",
                    Comparator.comparing(Group::group),
                    "count",
                    Comparator.comparingLong(Group::deadLetters),
                    "open",
                    Comparator.comparingLong(Group::openDeadLetters),
                    "oldest",
                    Comparator.comparingLong(Group::oldestMillis),
                    "newest",
                    Comparator.comparingLong(Group::newestMillis));

    /** A part of the list, and an id to find. */
    public record Query(
            @Doc("Part of the name of a group") String q,
            @Doc("Any id of a message, to find its dead letters in all groups") String id,
            @Doc("'matches.next' of the previous answer") String fromTopic,
            Paging paging) {}

    /** The dead letters of a group, on all brokers. */
    public record Group(
            String group,
            List<String> topics,
            long deadLetters,
            @Doc("Those that are neither redriven nor dismissed") long openDeadLetters,
            long oldestMillis,
            long newestMillis) {}

    /** Groups, and what the search has found. */
    public record Listing(
            Page<Group> groups,
            @Doc("Present if an id was given") Optional<SearchPages.Matches> matches,
            List<String> problems) {}

    private final AdminClient admin;
    private final Fanout fanout;
    private final MessageFinder finder;
    private final Cached<GroupDirectory> directory;

    public DeadLetterGroupsPage(
            Site site,
            AdminClient admin,
            Fanout fanout,
            MessageFinder finder,
            Cached<GroupDirectory> directory) {
        this.fanout = fanout;
        this.admin = admin;
        this.finder = finder;
        this.directory = directory;
        site.view("/dlq", Query.class, Listing.class, this::list)
                .readingMessages()
                .page("deadletter/groups.jte")
                .api("List the groups with dead letters, and find a dead letter by id in all");
    }

    private Listing list(Call call, Query query) {
        GroupDirectory all = directory.get();
        List<Group> rows =
                all.groups().stream()
                        .filter(it -> it.deadLetters().count() > 0)
                        .filter(it -> NameFilter.matches(it.group(), query.q()))
                        .map(
                                it ->
                                        new Group(
                                                it.group(),
                                                it.topics(),
                                                it.deadLetters().count(),
                                                it.deadLetters().open(),
                                                it.deadLetters().oldestMillis(),
                                                it.deadLetters().newestMillis()))
                        .toList();
        return new Listing(
                query.paging().of(rows, COLUMNS, "-newest"),
                query.id().isBlank() ? Optional.empty() : Optional.of(find(call, query)),
                all.problems());
    }

    /** Not by the cached list: the message may have died a moment ago. */
    private SearchPages.Matches find(Call call, Query query) {
        SortedSet<String> names = VisibleNames.topics(admin, fanout, call.visitor().isLimited());
        List<String> topics =
                names.tailSet(query.fromTopic()).stream().filter(TopicName::isDeadLetter).toList();
        return SearchPages.Matches.of(finder.copies(query.id().strip(), topics), call.policy());
    }
}
