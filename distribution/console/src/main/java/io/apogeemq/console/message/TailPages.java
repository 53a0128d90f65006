package io.apogeemq.console.message;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.console.api.Default;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.Range;
import io.apogeemq.console.api.RecordJson;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Link;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.HttpError;
import io.apogeemq.http.Response;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;
import java.util.function.Predicate;

/** The live tail of a topic: a page, and the stream of events behind it. */
public final class TailPages {
    /** Which of the arriving messages to show. */
    public record Query(
            String topic,
            String key,
            @Doc("A tag, or several: A || B") String tag,
            @Doc("An SQL92 condition on properties") String sql,
            @Doc("Messages a second; more are skipped and counted")
                    @Default("50")
                    @Range(min = 2, max = 200)
                    int rate,
            @Doc("Also send each round as rows of a table, in the event 'rows'") boolean html) {

        /** The stream that the page reads. */
        public String eventsUrl() {
            return Link.topic(topic)
                    .slash("tail")
                    .slash("events")
                    .with("key", key)
                    .with("tag", tag)
                    .with("sql", sql)
                    .with("rate", rate)
                    .with("html", true)
                    .api();
        }
    }

    /** @param mistake in the query; empty if the tail can start */
    public record Checked(String mistake) {}

    private final AdminClient admin;
    private final Roster roster;

    public TailPages(Site site, AdminClient admin, Roster roster) {
        this.admin = admin;
        this.roster = roster;
        site.view("/topics/{topic}/tail", Query.class, Checked.class, this::check)
                .page("message/tail.jte");
        site.stream(
                "/topics/{topic}/tail/events",
                Query.class,
                "text/event-stream",
                "Follow a topic: each event 'round' has messages, skipped and problems",
                this::follow);
    }

    private Checked check(Call call, Query query) {
        admin.topics().route(query.topic());
        try {
            filter(call, query);
            return new Checked("");
        } catch (HttpError e) {
            if (e.status() != 400) {
                throw e;
            }
            return new Checked(e.getMessage());
        }
    }

    private Response follow(Call call, Query query) {
        // Before the stream opens: whoever sees it open gets all that is sent from then on.
        var tail =
                new Tail(
                        admin,
                        roster,
                        query.topic(),
                        filter(call, query),
                        query.rate(),
                        call.policy().showsContent());
        return Response.events(
                events -> {
                    List<String> problems = List.of();
                    while (events.pause(Tail.INTERVAL)
                            && call.visitor().isPresent().getAsBoolean()) {
                        Tail.Round round =
                                tail.next(
                                        reading ->
                                                call.readingMessages(
                                                        () -> {
                                                            reading.run();
                                                            return true;
                                                        }));
                        if (round.hasArrivals() || !round.problems().equals(problems)) {
                            if (query.html()) {
                                events.send(
                                        "rows",
                                        call.fragment("message/rows.jte", round.messages()));
                            }
                            events.send("round", WireJson.text(RecordJson.of(round)));
                        }
                        problems = round.problems();
                    }
                });
    }

    private static Predicate<MessageExt> filter(Call call, Query query) {
        return MessageFilter.allowed(call.policy(), query.key().strip(), query.tag(), query.sql());
    }
}
