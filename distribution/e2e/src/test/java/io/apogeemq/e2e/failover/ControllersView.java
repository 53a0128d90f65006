package io.apogeemq.e2e.failover;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.e2e.Readiness;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.Plan;
import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.controller.ElectionReason;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Group;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** What the controllers of nodes know, without the cost of starting {@code mqadmin}. */
public record ControllersView(ThreeNodes nodes, AdminClient admin) {
    /** A slave stays out of the in-sync set for longer after each relapse, and a plan moves one member at a time. */
    private static final Duration PATIENCE = Duration.ofMinutes(8);

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private record Answer(String leader, SyncStateData data, Plan plan) {
        /** No plan is under way, no node is sick, and all members are in sync. */
        boolean isInSync() {
            return plan.isDone()
                    && data.sickNodes().isEmpty()
                    && plan.now().sets().stream().allMatch(this::isInSync);
        }

        private boolean isInSync(ClusterPlan.ReplicaSet set) {
            Group group = data.replicasInfoTable().get(set.brokerName());
            return group != null && Readiness.isReady(group, set.nodes().size() - 1);
        }

        List<String> nodesBehind() {
            return data.replicasInfoTable().values().stream()
                    .flatMap(set -> set.notInSyncReplicas().stream())
                    .filter(it -> !it.brokerAddress().isEmpty()) // one that joins has only its id
                    .map(it -> HostAndPort.parse(it.brokerAddress()).host())
                    .toList();
        }

        boolean isWhole() {
            return isInSync() && plan.now().sets().stream().allMatch(this::hasItsMaster);
        }

        private boolean hasItsMaster(ClusterPlan.ReplicaSet set) {
            Group group = data.replicasInfoTable().get(set.brokerName());
            return group.reason() == ElectionReason.OPERATOR
                    || group.masterAddress().equals(set.address(set.preferredNode()));
        }
    }

    /** Waits until all members are in sync, and the preferred or an operator's choice leads each set. */
    public void awaitWhole() {
        await("a whole cluster", Answer::isWhole);
    }

    /** The same without the return of the leads. */
    public void awaitInSync() {
        await("all members in sync", Answer::isInSync);
    }

    public boolean isInSync() {
        return ask().filter(Answer::isInSync).isPresent();
    }

    /** Those with a member that is out of sync; all of them while the controllers have no leader. */
    public List<String> nodesBehind() {
        return ask().map(Answer::nodesBehind).orElse(nodes.names());
    }

    public void awaitMasters() {
        await(
                "a master for each set",
                it ->
                        it.data.replicasInfoTable().values().stream()
                                .noneMatch(set -> set.masterAddress().isEmpty()));
    }

    /** Waits until each set has a master, and none counts on this node. */
    public void awaitFailoverFrom(String node) {
        Predicate<Group> isWithout =
                group ->
                        !group.masterAddress().isEmpty()
                                && group.inSyncReplicas().stream()
                                        .noneMatch(it -> it.brokerAddress().startsWith(node + ':'));
        await(
                "a failover from " + node,
                it -> it.data.replicasInfoTable().values().stream().allMatch(isWithout));
    }

    public String leader() {
        return await("a leader", any -> true).leader;
    }

    /** Waits until the node that leads the controllers also leads a replica set, and returns it. */
    public String awaitLeaderWithAMaster() {
        Predicate<Answer> leadsASet =
                it ->
                        it.data.replicasInfoTable().values().stream()
                                .anyMatch(set -> set.masterAddress().startsWith(it.leader + ':'));
        return await("a master beside the leader", leadsASet.and(Answer::isInSync)).leader;
    }

    /** By the name of the replica set. */
    public Map<String, Group> sets() {
        return new TreeMap<>(await("a leader", any -> true).data.replicasInfoTable());
    }

    /** Each election adds one. */
    public Map<String, Integer> epochs() {
        Map<String, Integer> epochs = new TreeMap<>();
        sets().forEach((set, it) -> epochs.put(set, it.masterEpoch()));
        return epochs;
    }

    private Answer await(String what, Predicate<Answer> wanted) {
        return Awaitility.await(what)
                .atMost(PATIENCE)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .until(this::ask, it -> it.filter(wanted).isPresent())
                .orElseThrow();
    }

    /** Empty unless exactly one controller says that it leads. */
    private Optional<Answer> ask() {
        Plan plan = nodes.plan();
        List<Answer> leaders =
                Stream.concat(
                                plan.now().controllerNodes().stream(),
                                plan.goal().controllerNodes().stream())
                        .distinct()
                        .flatMap(it -> askIfItLeads(it, plan).stream())
                        .toList();
        return leaders.size() == 1 ? Optional.of(leaders.get(0)) : Optional.empty();
    }

    /** The admin client would turn to the leader by its name, which this JVM does not know. */
    private Optional<Answer> askIfItLeads(String node, Plan plan) {
        var request =
                RemotingCommand.request(
                        RequestCode.CONTROLLER_GET_SYNC_STATE_DATA,
                        CommandHeader.EMPTY,
                        ("[\"" + SyncStateData.ALL_NAMES + "\"]").getBytes(UTF_8));
        String address = nodes.host(node).address(ClusterPlan.CONTROLLER_PORT);
        try {
            return Optional.of(
                            Response.take(
                                    admin.connections().call(address, request, TIMEOUT).join()))
                    .filter(Response::isSuccess) // the others say that they don't lead
                    .map(it -> new Answer(node, SyncStateData.fromJson(it.body()), plan));
        } catch (CompletionException down) {
            return Optional.empty();
        }
    }
}
