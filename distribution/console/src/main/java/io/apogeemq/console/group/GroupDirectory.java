package io.apogeemq.console.group;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.GroupRoutes;
import io.apogeemq.admin.cluster.RouteGap;
import io.apogeemq.admin.cluster.contents.GroupSummaries;
import io.apogeemq.admin.cluster.contents.VisibleNames;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.console.change.Changes;
import io.apogeemq.console.frame.Cached;
import io.apogeemq.console.roster.Answers;
import io.apogeemq.console.roster.Lineup;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import io.apogeemq.remoting.protocol.lag.Throughput;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Stream;

/**
 * All groups of a cluster, read with a few requests to each broker.
 *
 * @param groups by name
 * @param gaps the parts of their lag that no broker lists
 * @param clusters the names of those that have a broker
 * @param problems why brokers are missing
 * @param isDenied whether a broker does not let this user list groups
 * @param isLimited whether the list has only the groups on which this user has a right
 */
public record GroupDirectory(
        List<GroupSummary> groups,
        List<RouteGap> gaps,
        List<String> clusters,
        List<String> problems,
        boolean isDenied,
        boolean isLimited) {

    public GroupDirectory {
        groups = List.copyOf(groups);
        problems = List.copyOf(problems);
    }

    /** Asks the master of each broker name, or else its first slave. */
    public static GroupDirectory read(AdminClient admin, Roster roster) {
        Lineup brokers = roster.all();
        Answers<GroupSummaries> answers = brokers.ask(broker -> GroupSummaries.ask(admin, broker));
        List<String> problems = new ArrayList<>(answers.problems());
        var gaps = GroupSummaries.gaps(admin, answers.values(), Set.of(), problems::add);
        List<GroupSummary> groups =
                GroupSummaries.merge(admin, answers.values(), gaps, problems::add);
        return new GroupDirectory(
                groups,
                gaps,
                Changes.clusters(brokers),
                problems,
                answers.failures().values().stream().anyMatch(Asked::isDenial),
                VisibleNames.areLimited(
                        admin, answers.values().stream().map(GroupSummaries::broker).toList()));
    }

    /** Whether only the brokers can tell if the group is missing or forbidden. */
    public boolean mayHide(String group) {
        return isDenied || (isLimited && find(group).isEmpty());
    }

    /** The directory, read again unless it has this group. */
    public static GroupDirectory having(Cached<GroupDirectory> directory, String group) {
        return directory.having(all -> all.isDenied() || all.find(group).isPresent());
    }

    /** Asks for the lag of a group by queue, over the whole routes of its topics. */
    public Answers<List<TopicLag>> lagOf(AdminClient admin, Roster roster, String group) {
        Lineup brokers = roster.all();
        Answers<List<TopicLag>> told =
                brokers.ask(it -> admin.backlog().onBroker(it.address(), group, "")).requireAny();
        if (!mayHide(group) && gaps.stream().noneMatch(it -> it.lag().group().equals(group))) {
            return told;
        }
        Lineup answering = brokers.without(told.failures().keySet());
        var members =
                answering.ask(it -> admin.groups().members(it.address(), group)).values().stream()
                        .flatMap(Optional::stream)
                        .findFirst();
        List<TopicLag> rows = told.values().stream().flatMap(List::stream).toList();
        List<String> missing = new ArrayList<>(told.missing());
        List<TopicLag> more =
                new GroupRoutes(admin, answering.brokers())
                        .beyond(group, members, rows, missing::add);
        return new Answers<>(List.of(rows, more), told.failures(), missing);
    }

    /** What the brokers have told of the groups of a topic, and its gaps. */
    public List<TopicLag> withGaps(String topic, List<TopicLag> told) {
        return Stream.concat(
                        told.stream(),
                        gaps.stream()
                                .filter(it -> it.lag().topic().equals(topic) && !it.isAmong(told))
                                .map(RouteGap::lag))
                .toList();
    }

    /** The messages that all groups consume in a second; absent unless every broker tells. */
    public OptionalDouble consumedTps() {
        return Throughput.sum(groups.stream().map(GroupSummary::throughput))
                .filter(it -> problems.isEmpty())
                .stream()
                .mapToDouble(Throughput::consumedTps)
                .findAny();
    }

    /** The group of this name. */
    public Optional<GroupSummary> find(String group) {
        return groups.stream().filter(it -> it.group().equals(group)).findAny();
    }

    /**
     * The group of this name. A user who may not list groups may still have rights on this one, and
     * gets it without figures.
     *
     * @throws HttpError if no broker knows it
     */
    public GroupSummary require(String group) {
        return find(group)
                .or(
                        () ->
                                Optional.of(GroupSummaries.withoutFigures(group))
                                        .filter(it -> mayHide(group)))
                .orElseThrow(
                        () ->
                                problems.isEmpty()
                                        ? new HttpError(
                                                404,
                                                "no registered broker knows a consumer group '"
                                                        + group
                                                        + "'")
                                        : new HttpError(503, problems.get(0)));
    }
}
