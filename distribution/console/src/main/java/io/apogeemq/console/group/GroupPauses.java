package io.apogeemq.console.group;

import io.apogeemq.admin.operations.Change;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.group.GroupPause;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.change.Changes;
import io.apogeemq.console.change.Outcome;
import io.apogeemq.console.frame.Cached;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Link;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.roster.Lineup;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Pauses and resumes consumer groups. */
public final class GroupPauses {
    /** A group to pause. */
    public record Pause(
            String group,
            @Doc("By default all that the group consumes") String topic,
            @Doc("Go on delivering the group's retries") boolean keepRetries,
            @Doc("Go on although a broker is missing") boolean partial) {}

    /** A group to resume. */
    public record Resumption(
            String group,
            @Doc("By default all that are paused") String topic,
            @Doc("Go on although a broker is missing") boolean partial) {}

    private final AdminClient admin;
    private final Roster roster;
    private final Cached<GroupDirectory> directory;

    public GroupPauses(
            Site site, AdminClient admin, Roster roster, Cached<GroupDirectory> directory) {
        this.admin = admin;
        this.roster = roster;
        this.directory = directory;
        site.action("/groups/{group}/pause", Pause.class, Outcome.class, this::pause)
                .form((wanted, done) -> done.at(Link.group(wanted.group()), "group.paused"))
                .api("Stop delivering messages and retries to a group");
        site.action("/groups/{group}/resume", Resumption.class, Outcome.class, this::resume)
                .form((wanted, done) -> done.at(Link.group(wanted.group()), "group.resumed"))
                .api("Deliver messages to a paused group again");
    }

    private Outcome pause(Call call, Pause wanted) {
        roster.recount(wanted.partial());
        directory.forget(); // the group may just have subscribed to a topic
        GroupSummary group = directory.current().require(wanted.group());
        List<String> topics = wanted.topic().isEmpty() ? group.topics() : List.of(wanted.topic());
        Map<String, List<String>> byAddress = new HashMap<>();
        for (String topic : topics) {
            if (!wanted.topic().isEmpty() || admin.topics().findRoute(topic).isPresent()) {
                admin.topics()
                        .addresses(topic, Optional.empty())
                        .forEach(
                                address ->
                                        byAddress
                                                .computeIfAbsent(address, it -> new ArrayList<>())
                                                .add(topic));
            }
        }
        if (byAddress.isEmpty()) {
            throw new HttpError(400, call.ui().t("group.pause.noTopic"));
        }
        var pause = new GroupPause(admin, wanted.group());
        Lineup brokers = roster.all().where(it -> byAddress.containsKey(it.address()));
        Change change = brokers.change(IfMissing.REFUSE.unless(wanted.partial()));
        change.each(address -> pause.pause(address, byAddress.get(address), wanted.keepRetries()));
        return Changes.requireAll(call, change);
    }

    /** Asks all masters: the topic may have left a broker, or have been deleted, since the pause. */
    private Outcome resume(Call call, Resumption wanted) {
        roster.recount(wanted.partial());
        GroupDirectory.having(directory, wanted.group()).require(wanted.group());
        var pause = new GroupPause(admin, wanted.group());
        String topic = wanted.topic();
        if (!topic.isEmpty()
                && roster.all().ask(it -> pause.pausedTopics(it.address())).values().stream()
                        .noneMatch(it -> it.contains(topic))) {
            admin.topics()
                    .route(topic); // brokers accept any name, so a typo would look like a success
        }
        Change change = roster.all().change(IfMissing.REFUSE.unless(wanted.partial()));
        change.each(
                it -> pause.resume(it, topic.isEmpty() ? pause.pausedTopics(it) : List.of(topic)));
        return Changes.requireAll(call, change);
    }
}
