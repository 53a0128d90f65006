package io.apogeemq.broker.failover;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.controller.ApplyBrokerIdRequestHeader;
import io.apogeemq.remoting.protocol.controller.BrokerNameHeader;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Condition;
import io.apogeemq.remoting.protocol.controller.NextBrokerIdResponseHeader;
import io.apogeemq.remoting.protocol.controller.RegisterToControllerRequestHeader;
import io.apogeemq.remoting.protocol.controller.StoreHistoryHeader;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets an id for this broker from the controller, and registers it there.
 *
 * <p>The store and the controller both keep the generation of the last registration, the store first.
 * So a store with a lower one is a copy from before that. A later copy shows by a log that is shorter
 * than in the last heartbeat.
 *
 * <p>Threads: confined to one, which waits for the controller.
 */
final class Membership {
    private static final Logger log = LoggerFactory.getLogger(Membership.class);
    private static final byte[] NO_BODY = {};

    private final BrokerIdentity identity;
    private final IdentityFile file;
    private final ControllerClient controller;
    private final boolean isOnNode;
    private final Clock clock;

    /** @param isOnNode then a store whose id was removed, or is another's, joins with a new one */
    Membership(
            BrokerIdentity identity,
            IdentityFile file,
            ControllerClient controller,
            boolean isOnNode,
            Clock clock) {
        this.isOnNode = isOnNode;
        this.identity = identity;
        this.file = file;
        this.controller = controller;
        this.clock = clock;
    }

    /** Differs between any two stores that have applied for an id. Call after {@link #register}. */
    int storeKey() throws IOException {
        return file.application().map(it -> it.checkCode().hashCode()).orElse(0);
    }

    /** Registers this process, and returns its id. */
    long register(RoleKeeper.Broker broker) throws IOException {
        Optional<Long> known = file.id();
        long id = known.isPresent() ? confirm(known.get()) : obtainId();
        if (isGivenAway(id)) {
            id = obtainId();
        }
        if (isOnNode && isRunningElsewhere(id)) {
            id = accept(applyForNextId());
        }
        StoreHistoryHeader history = history(id);
        long generation = file.generation();
        if (generation < history.generation() || hasShrunk(broker, history)) {
            broker.markOutdated();
            log.warn(
                    "this store is older than the one that last had its id; it leads only when it has caught up,"
                            + " or by electMaster id={} generation={} lastGeneration={} logEnd={} lastConfirmed={}",
                    id,
                    generation,
                    history.generation(),
                    broker.logEnd(),
                    history.confirmedOffset());
        }
        try {
            controller.call(
                    RequestCode.CONTROLLER_REGISTER_BROKER,
                    registration(id, advance(Math.max(generation, history.generation()))),
                    NO_BODY);
        } catch (ControllerClient.Refused e) {
            if (e.code() != ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED
                    || hasAppliedFor(id)) {
                throw e;
            }
            // After its first election a controller grants only the next id.
            obtainId();
            return register(broker);
        }
        return id;
    }

    private RegisterToControllerRequestHeader registration(long id, long generation) {
        return new RegisterToControllerRequestHeader(
                identity.clusterName(), identity.brokerName(), id, identity.address(), generation);
    }

    private StoreHistoryHeader history(long id) throws IOException {
        return controller
                .call(RequestCode.GET_STORE_HISTORY, registration(id, 0), NO_BODY)
                .fields()
                .as(StoreHistoryHeader.class);
    }

    /** A store that is recovering knows why its log is shorter. */
    private static boolean hasShrunk(RoleKeeper.Broker broker, StoreHistoryHeader history) {
        return broker.condition() == Condition.READY
                && broker.epoch() <= history.epoch()
                && broker.logEnd() < history.confirmedOffset();
    }

    /** Returns the next generation; 0 if it can't be saved, since a full disk must not keep a broker out. */
    private long advance(long generation) {
        try {
            file.setGeneration(generation + 1);
            return generation + 1;
        } catch (IOException e) {
            log.warn(
                    "the generation of the store can't be saved, check the disk why={}",
                    e.toString());
            return 0;
        }
    }

    /** A controller that has lost its data does not know the id, or has given it to another broker. */
    private long confirm(long id) throws IOException {
        Optional<IdentityFile.Application> application =
                file.application().filter(it -> it.id() == id);
        if (application.isEmpty()) {
            // RocketMQ's broker keeps none. A refusal may only mean that this controller gave it
            // the id.
            var inherited =
                    new IdentityFile.Application(
                            id, checkCode() + ApplyBrokerIdRequestHeader.INHERITED);
            if (isGranted(inherited)) {
                file.apply(inherited);
            }
        } else if (!isGranted(application.get())) {
            if (isOnNode) {
                return accept(applyForNextId());
            }
            throw new IOException(
                    "id '"
                            + id
                            + "' was removed, or belongs to another broker now:"
                            + " to apply for a new one, delete the file brokerIdentity in this broker's store");
        }
        return id;
    }

    /**
     * Whether the id that RocketMQ's broker has left in this store went to another member, which came
     * after the first election and got the next one.
     */
    private boolean isGivenAway(long id) throws IOException {
        if (hasAppliedFor(id) || file.generation() > 0) {
            return false;
        }
        return isRunningElsewhere(id) || history(id).generation() > 0;
    }

    private boolean isRunningElsewhere(long id) throws IOException {
        try {
            history(id);
            return false;
        } catch (ControllerClient.Refused e) {
            if (e.code() != ResponseCode.CONTROLLER_BROKER_ID_INVALID) {
                throw e;
            }
            return true;
        }
    }

    private boolean hasAppliedFor(long id) throws IOException {
        return file.application().filter(it -> it.id() == id).isPresent();
    }

    private String checkCode() {
        return identity.address() + ";" + clock.millis();
    }

    private long obtainId() throws IOException {
        // One from another address came with a copied store, and would get its id again.
        Optional<IdentityFile.Application> application =
                file.application()
                        .filter(it -> it.checkCode().startsWith(identity.address() + ";"));
        if (application.isEmpty() || !isGranted(application.get())) {
            application = Optional.of(applyForNextId());
        }
        return accept(application.get());
    }

    private long accept(IdentityFile.Application granted) throws IOException {
        long id = granted.id();
        file.accept(id);
        log.info("this broker has a new id broker={} id={}", identity.brokerName(), id);
        return id;
    }

    private IdentityFile.Application applyForNextId() throws IOException {
        var group = new BrokerNameHeader(identity.clusterName(), identity.brokerName());
        Response response =
                controller.call(RequestCode.CONTROLLER_GET_NEXT_BROKER_ID, group, NO_BODY);
        long next = response.fields().as(NextBrokerIdResponseHeader.class).nextBrokerId();
        IdentityFile.Application application = new IdentityFile.Application(next, checkCode());
        file.apply(application);
        apply(application);
        return application;
    }

    private boolean isGranted(IdentityFile.Application application) throws IOException {
        try {
            apply(application);
            return true;
        } catch (ControllerClient.Refused e) {
            if (e.code() != ResponseCode.CONTROLLER_BROKER_ID_INVALID) {
                throw e;
            }
            return false;
        }
    }

    private void apply(IdentityFile.Application application) throws IOException {
        controller.call(
                RequestCode.CONTROLLER_APPLY_BROKER_ID,
                new ApplyBrokerIdRequestHeader(
                        identity.clusterName(),
                        identity.brokerName(),
                        application.id(),
                        application.checkCode()),
                NO_BODY);
    }
}
