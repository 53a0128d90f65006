package io.apogeemq.admin.cli.group;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.GroupRoutes;
import io.apogeemq.admin.cluster.MissingGroup;
import io.apogeemq.admin.cluster.RouteGap;
import io.apogeemq.admin.cluster.contents.BrokerBacklog;
import io.apogeemq.admin.cluster.contents.GroupSummaries;
import io.apogeemq.admin.cluster.contents.VisibleNames;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.group.GroupEdit;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Backlog;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Groups;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.protocol.group.ClientConnection;
import io.apogeemq.remoting.protocol.group.ConsumerConnection;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import io.apogeemq.remoting.protocol.lag.LagReport;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Shows the lag of all groups, or of one group by queue.
 *
 * <p>Threads: confined to the main thread.
 */
public final class ConsumerProgress {
    private ConsumerProgress() {}

    public static Command command() {
        return Command.named("consumerProgress", Subject.GROUPS)
                .readsOnly()
                .purpose("show the lag of consumer groups")
                .value("g", "groupName", "all queues of this group")
                .value("t", "topicName", "only this topic")
                .value("s", "showClientIP", "true: show the client of each queue")
                .value("c", "cluster", "only this cluster")
                .examples("", "-g billing -t orders")
                .runs(MissingSets.warning(ConsumerProgress::run));
    }

    private static void run(Invocation call) {
        if (call.arguments().has("groupName")) {
            runOne(call, call.arguments().require("groupName"));
        } else {
            runOverview(call);
        }
    }

    private static void runOne(Invocation call, String group) {
        Groups groups = call.admin().groups();
        GroupRoutes routes = routes(call);
        Optional<ConsumerConnection> members =
                Asked.of(group, () -> groups.members(group)).answer().flatMap(it -> it);
        LagReport report = report(call, routes, group, members);
        if (report.topics().isEmpty()) {
            throw new CommandFailed(
                    "group '"
                            + group
                            + "' has no offsets: check the name ('mqadmin consumerProgress' lists the groups), or"
                            + " whether it has consumed yet");
        }
        boolean showsClients = call.arguments().booleanOr("showClientIP", false);
        GroupLag lag =
                new GroupLag(
                        group,
                        report,
                        hasRetries(call, group),
                        showsClients,
                        showsClients ? clientByQueue(call, groups, group) : Map.of());
        call.answer(lag, lag::print);
        for (BrokerNode broker : routes.brokers()) {
            boolean waits =
                    report.topics().stream()
                            .anyMatch(
                                    it ->
                                            it.brokerName().equals(broker.brokerName())
                                                    && it.lag().behind() > 0);
            if (waits && isRefused(call.admin(), broker.address(), group, members.isPresent())) {
                call.warn(new MissingGroup(broker, group).warning());
            }
        }
    }

    private static boolean isRefused(
            AdminClient admin, String address, String group, boolean hasMembers) {
        return !Asked.of(address, () -> GroupEdit.exists(admin, address, group))
                        .answer()
                        .orElse(true)
                && MissingGroup.refusedAt(admin, address, any -> hasMembers).test(group);
    }

    private static GroupRoutes routes(Invocation call) {
        return new GroupRoutes(call.admin(), Targets.registered(call, "cluster"));
    }

    private static LagReport report(
            Invocation call,
            GroupRoutes routes,
            String group,
            Optional<ConsumerConnection> members) {
        Backlog backlog = call.admin().backlog();
        Optional<String> topic = call.arguments().text("topicName");
        if (topic.isPresent()) {
            return backlog.ofGroup(group, topic.get());
        }
        LagReport told =
                call.arguments()
                        .text("cluster")
                        .map(cluster -> backlog.ofGroupInCluster(group, cluster))
                        .orElseGet(() -> backlog.ofGroup(group));
        List<TopicLag> rows = new ArrayList<>(told.topics());
        rows.addAll(routes.beyond(group, members, told.topics(), call::warn));
        rows.sort(Comparator.comparing(TopicLag::topic).thenComparing(TopicLag::brokerName));
        return new LagReport(rows, told.consumeTps(), true);
    }

    /** Waiting retries count in the retry topic, whatever topic they came from. */
    private static boolean hasRetries(Invocation call, String group) {
        return call.arguments()
                .text("topicName")
                .map(GroupName.retryTopic(group)::equals)
                .orElse(true);
    }

    /** The client of each queue; members that don't respond are skipped. */
    private static Map<MessageQueue, String> clientByQueue(
            Invocation call, Groups groups, String group) {
        Map<MessageQueue, String> clients = new HashMap<>();
        Optional<ConsumerConnection> members = groups.members(group);
        if (members.isEmpty()) {
            return clients;
        }
        for (ClientConnection member : members.get().connectionSet()) {
            String ip = member.clientId().replaceFirst("@.*", "");
            try {
                groups.runningInfo(group, member.clientId())
                        .mqTable()
                        .keySet()
                        .forEach(queue -> clients.put(queue, ip));
            } catch (MqException e) {
                call.warn("client '" + member.clientId() + "' skipped: " + e.getMessage());
            }
        }
        return clients;
    }

    private static void runOverview(Invocation call) {
        Groups groups = call.admin().groups();
        List<GroupOverview.Row> rows = new ArrayList<>();
        Set<String> names = VisibleNames.groups(call.admin(), call.fanout());
        boolean isNarrowed = call.arguments().has("topicName") || call.arguments().has("cluster");
        List<BrokerBacklog> brokers =
                isNarrowed
                        ? List.of()
                        : BrokerBacklog.ofAll(call.admin(), call.fanout(), names.size())
                                .orElse(List.of());
        GroupRoutes routes = routes(call);
        Map<String, List<RouteGap>> gaps =
                GroupSummaries.gaps(
                                call.admin(),
                                brokers.stream().map(BrokerBacklog::summaries).toList(),
                                Set.of(),
                                call::warn)
                        .stream()
                        .collect(Collectors.groupingBy(it -> it.lag().group()));
        for (String group : names) {
            try {
                boolean isListed = brokers.stream().anyMatch(it -> it.groups().containsKey(group));
                rows.add(
                        isListed
                                ? listedRow(
                                        brokers, gaps.getOrDefault(group, List.of()), groups, group)
                                : row(call, routes, group));
            } catch (MqException e) {
                call.warn("group '" + group + "' skipped: " + e.getMessage());
            }
        }
        GroupOverview overview = new GroupOverview(rows);
        call.answer(overview, overview::print);
    }

    /** Only a group that has members takes a request, for their version and type. */
    private static GroupOverview.Row listedRow(
            List<BrokerBacklog> brokers, List<RouteGap> gaps, Groups groups, String group) {
        Optional<ConsumerConnection> members = Optional.empty();
        List<TopicLag> lags = new ArrayList<>();
        double consumeTps = 0;
        for (BrokerBacklog broker : brokers) {
            lags.addAll(broker.lagsOf(group));
            GroupSummary listed = broker.groups().get(group);
            if (listed != null) {
                consumeTps += listed.consumeTps();
                if (members.isEmpty() && listed.members().orElse(0) > 0) {
                    members = groups.members(broker.address(), group);
                }
            }
        }
        lags.addAll(gaps.stream().filter(it -> !it.isAmong(lags)).map(RouteGap::lag).toList());
        return GroupOverview.Row.of(group, members, new LagReport(lags, consumeTps, true), true);
    }

    private static GroupOverview.Row row(Invocation call, GroupRoutes routes, String group) {
        Optional<ConsumerConnection> members = call.admin().groups().members(group);
        return GroupOverview.Row.of(
                group, members, report(call, routes, group, members), hasRetries(call, group));
    }
}
