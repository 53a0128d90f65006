package io.apogeemq.client.admin;

import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.PropertiesText;
import io.apogeemq.remoting.protocol.controller.ChooseLogRequestHeader;
import io.apogeemq.remoting.protocol.controller.CleanBrokerDataRequestHeader;
import io.apogeemq.remoting.protocol.controller.ControllerMemberRequestHeader;
import io.apogeemq.remoting.protocol.controller.ControllerMetadataResponseHeader;
import io.apogeemq.remoting.protocol.controller.ElectMasterRequestHeader;
import io.apogeemq.remoting.protocol.controller.FoundClusterRequestHeader;
import io.apogeemq.remoting.protocol.controller.MasterHeader;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/**
 * Operations on the controllers, which elect the masters of broker groups. Any controller can be
 * named: it knows their leader, which is asked. Of a list, {@code host:port;host:port}, the first that
 * knows a leader counts.
 *
 * <p>Threads and errors: see {@link AdminClient}.
 */
public final class Controllers {
    private static final Duration TIME_FOR_SUCCESSOR = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final AdminCalls calls;

    Controllers(AdminCalls calls) {
        this.calls = calls;
    }

    /** The masters and members of broker groups. Unknown names are left out. */
    public SyncStateData groups(String controller, List<String> brokerNames) {
        return calls.ask(
                        "the request for the in-sync sets of " + brokerNames,
                        leader(controller),
                        RequestCode.CONTROLLER_GET_SYNC_STATE_DATA,
                        WireJson.bytes(
                                out -> {
                                    out.beginArray();
                                    brokerNames.forEach(out::value);
                                    out.endArray();
                                }))
                .as(SyncStateData::fromJson);
    }

    /** Makes a member the master of its broker group. */
    public MasterHeader electMaster(
            String controller, String clusterName, String brokerName, long brokerId) {
        return MasterHeader.read(
                calls.ask(
                                "the election of broker '" + brokerName + "' " + brokerId,
                                leader(controller),
                                RequestCode.CONTROLLER_ELECT_MASTER,
                                new ElectMasterRequestHeader(
                                        clusterName, brokerName, brokerId, true))
                        .fields());
    }

    /** Removes stopped members from a broker group. The ids are separated by ';', empty for all. */
    public void forgetBrokers(
            String controller, String clusterName, String brokerName, String ids) {
        forgetBrokers(controller, clusterName, brokerName, ids, false);
    }

    /** The same, optionally also for members that still run. */
    public void forgetBrokers(
            String controller,
            String clusterName,
            String brokerName,
            String ids,
            boolean evenIfAlive) {
        calls.ask(
                "the removal of broker '" + brokerName + "' " + ids,
                leader(controller),
                RequestCode.CLEAN_BROKER_DATA,
                new CleanBrokerDataRequestHeader(clusterName, brokerName, ids, evenIfAlive));
    }

    /** The effective settings of this one controller. */
    public SortedMap<String, String> config(String controller) {
        return calls.ask(
                        "the request for the settings of controller '" + controller + "'",
                        controller,
                        RequestCode.GET_CONTROLLER_CONFIG)
                .as(PropertiesText::read);
    }

    /**
     * Changes settings of this one controller.
     *
     * @return a note for the operator; usually empty
     */
    public String updateConfig(String controller, Map<String, String> changes) {
        return calls.ask(
                        "the change of settings of controller '" + controller + "'",
                        controller,
                        RequestCode.UPDATE_CONTROLLER_CONFIG,
                        PropertiesText.write(changes))
                .remark();
    }

    /** The members of the group and its leader, as this controller knows them. */
    public ControllerMetadataResponseHeader metadata(String controller) {
        String[] listed = controller.strip().split("[;,\\s]+", 0);
        ControllerMetadataResponseHeader group = null;
        MqException failure = new NotFoundException("'" + controller + "' names no controller");
        for (String address : listed) {
            try {
                group = metadataOfOne(address);
                if (!group.controllerLeaderAddress().isEmpty()) {
                    break;
                }
            } catch (MqException e) {
                failure = e;
            }
        }
        if (group == null) {
            throw failure;
        }
        return group;
    }

    /** Lets the node of a name server start its controller without the data that it waits for. */
    public void foundCluster(String nameServer) {
        calls.ask("the founding of the cluster", nameServer, RequestCode.FOUND_CLUSTER);
    }

    /**
     * Tells the node of a name server that one of its {@code laterNodes} has no data.
     */
    public void foundClusterWithout(String nameServer, String laterNode) {
        calls.ask(
                "the founding of the cluster",
                nameServer,
                RequestCode.FOUND_CLUSTER,
                new FoundClusterRequestHeader(laterNode));
    }

    /** Decides what the logs of a replica set on nodes have left open, and returns its master. */
    public MasterHeader chooseLog(
            String controller, String brokerName, ChooseLogRequestHeader.Choice choice) {
        return MasterHeader.read(
                calls.ask(
                                "the choice among the logs of '" + brokerName + "'",
                                leader(controller),
                                RequestCode.CHOOSE_LOG,
                                new ChooseLogRequestHeader(brokerName, choice))
                        .fields());
    }

    private ControllerMetadataResponseHeader metadataOfOne(String controller) {
        return ask(
                "the leader of the controllers",
                controller,
                RequestCode.CONTROLLER_GET_METADATA_INFO,
                CommandHeader.EMPTY);
    }

    /** Adds a running controller, and returns the group. After a timeout it may still be added. */
    public ControllerMetadataResponseHeader add(String controller, String id, String address) {
        return ask(
                "the addition of controller '" + id + "'",
                leader(controller),
                RequestCode.CONTROLLER_ADD_MEMBER,
                new ControllerMemberRequestHeader(id, address));
    }

    /**
     * Removes a controller, and returns the group. After a timeout it may still be removed. If it leads, it first hands
     * over, and this waits up to 30 s for its successor.
     */
    public ControllerMetadataResponseHeader remove(String controller, String id) {
        String first = leader(controller);
        long deadline = System.nanoTime() + TIME_FOR_SUCCESSOR.toNanos();
        for (boolean isRepeat = false; ; isRepeat = true) {
            try {
                return removeAt(isRepeat ? leader(controller) : first, id);
            } catch (BrokerRefusedException | NotFoundException e) {
                boolean isFinal =
                        e instanceof BrokerRefusedException refusal
                                && refusal.code() != ResponseCode.CONTROLLER_NOT_LEADER;
                if (isFinal || System.nanoTime() - deadline > 0) {
                    throw e;
                }
            }
            Clock.SYSTEM.awaitEnd(new CompletableFuture<>(), PAUSE);
        }
    }

    private ControllerMetadataResponseHeader removeAt(String leader, String id) {
        return ask(
                "the removal of controller '" + id + "'",
                leader,
                RequestCode.CONTROLLER_REMOVE_MEMBER,
                new ControllerMemberRequestHeader(id, ""));
    }

    private ControllerMetadataResponseHeader ask(
            String what, String controller, int code, CommandHeader header) {
        return calls.ask(what, controller, code, header)
                .fields()
                .as(ControllerMetadataResponseHeader.class);
    }

    private String leader(String controller) {
        ControllerMetadataResponseHeader group = metadata(controller);
        if (group.controllerLeaderAddress().isEmpty()) {
            throw new NotFoundException(
                    "controller '"
                            + controller
                            + "' knows no leader: more than half of them must run: "
                            + group.peers());
        }
        return group.controllerLeaderAddress();
    }
}
