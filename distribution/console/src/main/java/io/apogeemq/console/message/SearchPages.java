package io.apogeemq.console.message;

import io.apogeemq.console.api.Default;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.Range;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Policy;
import io.apogeemq.console.frame.Site;
import io.apogeemq.http.HttpError;
import java.util.List;
import java.util.Optional;

/** The messages of a topic, and the copies of one message in all topics. */
public final class SearchPages {
    /** The conditions of a search, which must all hold. */
    public record Query(
            String topic,
            @Doc("Producer-assigned id or offset id") String id,
            String key,
            @Doc("A tag, or several: A || B") String tag,
            @Doc("An SQL92 condition on properties") String sql,
            @Doc("A text in the body, whatever its case") String text,
            @Doc("Earliest store time: -15m, 2026-11-22 08:00, ISO 8601 or milliseconds")
                    String from,
            @Doc("Latest store time") String to,
            @Doc("Only this queue, such as broker-a/0") String queue,
            @Doc("With a queue: the message at this offset, and the older ones") String offset,
            @Doc("'next' of the previous page") String before,
            @Default("50") @Range(min = 1, max = 200) int limit) {
        public boolean isFiltered() {
            return !(id + key + tag + sql + text + from + to + queue + offset).isBlank();
        }
    }

    /** @param mistake in the query, shown beside the form */
    public record Listing(Found found, String mistake) {}

    /** An id or a key to find. */
    public record IdQuery(
            @Doc("Producer-assigned id or offset id") String id,
            @Doc("In place of an id: a key, for the newest 50 messages with it") String key,
            @Doc("Search only this topic") String topic,
            @Doc("'next' of the previous answer") String fromTopic) {}

    /** Stored copies of a message, newest first. */
    public record Matches(
            List<MessageRow> messages,
            @Doc("Pass it as 'fromTopic' to search the remaining topics") Optional<String> next,
            List<String> problems) {
        public static final Matches NONE = new Matches(List.of(), Optional.empty(), List.of());

        /** The rows of these copies. */
        public static Matches of(MessageFinder.Copies copies, Policy policy) {
            return new Matches(
                    copies.messages().stream()
                            .map(it -> MessageRow.of(it, policy.showsContent()))
                            .toList(),
                    copies.nextTopic(),
                    copies.problems());
        }

        /** The same with their states. */
        public Matches withStates(MessageFinder finder) {
            return new Matches(finder.withStates(messages), next, problems);
        }
    }

    private final MessageFinder finder;

    public SearchPages(Site site, MessageFinder finder) {
        this.finder = finder;
        site.view("/topics/{topic}/messages", Query.class, Listing.class, this::listing)
                .readingMessages()
                .page("message/search.jte");
        site.view("/topics/{topic}/messages", Query.class, Found.class, this::search)
                .readingMessages()
                .api("Search the messages of a topic, newest first");
        site.view("/messages", IdQuery.class, Matches.class, this::matches)
                .readingMessages()
                .page("message/find.jte")
                .api("Find the copies of a message by its id, or messages by a key");
    }

    private Listing listing(Call call, Query query) {
        try {
            return new Listing(search(call, query), "");
        } catch (HttpError e) {
            if (e.status() != 400) {
                throw e;
            }
            return new Listing(Found.NOTHING, e.getMessage());
        }
    }

    private Found search(Call call, Query query) {
        var bodies = new BodySearch(call.policy(), query.text());
        return bodies.explain(call.ui(), search(call, query, bodies));
    }

    private Found search(Call call, Query query, BodySearch bodies) {
        String key = query.key().strip();
        Optional<QueueWindow> window = QueueWindow.parse(call.ui(), query.queue(), query.offset());
        var search =
                Search.of(
                                call,
                                query.topic(),
                                MessageFilter.allowed(call.policy(), key, query.tag(), query.sql()),
                                query.from(),
                                query.to(),
                                query.before(),
                                query.limit())
                        .and(it -> window.isEmpty() || window.get().test(it))
                        .inBodies(bodies);
        if (query.id().isBlank() && key.isEmpty()) {
            return finder.scan(search, window);
        }
        Found found =
                query.id().isBlank()
                        ? finder.byKey(search, key)
                        : finder.byId(search, query.id().strip());
        return new Found(
                finder.withStates(found.messages()),
                found.scanned(),
                found.next(),
                query.id().isBlank() || found.messages().isEmpty()
                        ? finder.withLimitOfIndex(found.problems(), query.topic())
                        : found.problems());
    }

    private Matches matches(Call call, IdQuery query) {
        String topic = query.topic().strip();
        if (!query.id().isBlank()) {
            var copies = finder.copies(query.id().strip(), topic, query.fromTopic(), false);
            Matches matches = Matches.of(copies, call.policy()).withStates(finder);
            return matches.messages().isEmpty() ? withLimitOfIndex(matches, topic) : matches;
        }
        if (query.key().isBlank()) {
            return Matches.NONE;
        }
        call.policy().requireContent();
        var copies = finder.withKey(query.key().strip(), topic);
        return withLimitOfIndex(Matches.of(copies, call.policy()).withStates(finder), topic);
    }

    private Matches withLimitOfIndex(Matches matches, String topic) {
        return new Matches(
                matches.messages(),
                matches.next(),
                finder.withLimitOfIndex(matches.problems(), topic));
    }
}
