package io.apogeemq.broker.failover;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.controller.ApplyBrokerIdRequestHeader;
import io.apogeemq.remoting.protocol.controller.RegisterToControllerRequestHeader;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets members that start at new addresses find each other through the controller, while each needs the others to repair
 * its log. Such a member registers its address early. It sends no heartbeat yet, so it can't be elected.
 *
 * <p>Threads: the one that opens the store, before the {@link RoleKeeper} starts. It waits for the controller.
 */
public final class StartingMembers {

    private static final Logger log = LoggerFactory.getLogger(StartingMembers.class);
    private static final byte[] NO_BODY = {};

    /** Leaves the generation as it is, so that {@link Membership} still recognizes an old store. */
    private static final long NO_GENERATION = 0;

    private final BrokerIdentity identity;
    private final List<String> controllers;
    private final IdentityFile file;
    private final Machine machine;
    private boolean hasWarned;

    public StartingMembers(
            BrokerIdentity identity, FailoverConfig config, DurableFiles files, Machine machine) {
        this.identity = identity;
        this.controllers = config.controllers();
        this.file = new IdentityFile(files, config.identityFile(), identity);
        this.machine = machine;
    }

    /** The latest addresses of the other members; none if no controller answers. */
    public List<String> find() {
        Map<Long, String> addresses = new TreeMap<>();
        try (Caller client = machine.controlClient()) {
            var controller = new ControllerClient(client, controllers, machine.clock());
            members(controller).forEach(it -> addresses.put(it.brokerId(), it.brokerAddress()));
            Optional<String> own = file.id().map(addresses::remove);
            if (own.isPresent() && !own.get().equals(identity.address())) {
                announce(controller);
            }
        } catch (IOException | RuntimeException e) { // another process may answer anything
            if (!hasWarned) {
                log.warn(
                        "the controller can't tell the members of each other why={}",
                        e.getMessage());
            }
            hasWarned = true;
        }
        return List.copyOf(addresses.values());
    }

    private List<SyncStateData.Replica> members(ControllerClient controller) throws IOException {
        byte[] names =
                WireJson.bytes(out -> out.beginArray().value(identity.brokerName()).endArray());
        Response answer =
                controller.call(
                        RequestCode.CONTROLLER_GET_SYNC_STATE_DATA, CommandHeader.EMPTY, names);
        return SyncStateData.fromJson(answer.body()).replicasInfoTable().values().stream()
                .flatMap(SyncStateData.Group::members)
                .filter(it -> !it.brokerAddress().isEmpty())
                .toList();
    }

    private void announce(ControllerClient controller) throws IOException {
        IdentityFile.Application own = file.application().orElse(null);
        if (own == null || !file.id().equals(Optional.of(own.id()))) {
            return;
        }
        // This fails if the id belongs to another broker by now.
        controller.call(
                RequestCode.CONTROLLER_APPLY_BROKER_ID,
                new ApplyBrokerIdRequestHeader(
                        identity.clusterName(), identity.brokerName(), own.id(), own.checkCode()),
                NO_BODY);
        controller.call(
                RequestCode.CONTROLLER_REGISTER_BROKER,
                new RegisterToControllerRequestHeader(
                        identity.clusterName(),
                        identity.brokerName(),
                        own.id(),
                        identity.address(),
                        NO_GENERATION),
                NO_BODY);
    }
}
