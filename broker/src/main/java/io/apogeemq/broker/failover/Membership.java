package io.apogeemq.broker.failover;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.controller.ApplyBrokerIdRequestHeader;
import io.apogeemq.remoting.protocol.controller.BrokerNameHeader;
import io.apogeemq.remoting.protocol.controller.NextBrokerIdResponseHeader;
import io.apogeemq.remoting.protocol.controller.RegisterToControllerRequestHeader;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets an id for this broker from the controller, and registers it there.
 *
 * <p>Threads: confined to one, which waits for the controller.
 */
final class Membership {
    private static final Logger log = LoggerFactory.getLogger(Membership.class);
    private static final byte[] NO_BODY = {};

    private final BrokerIdentity identity;
    private final IdentityFile file;
    private final ControllerClient controller;
    private final Clock clock;

    Membership(
            BrokerIdentity identity, IdentityFile file, ControllerClient controller, Clock clock) {
        this.identity = identity;
        this.file = file;
        this.controller = controller;
        this.clock = clock;
    }

    /** Registers this process, and returns its id. */
    long register() throws IOException {
        Optional<Long> known = file.id();
        long id = known.isPresent() ? confirm(known.get()) : obtainId();
        controller.call(
                RequestCode.CONTROLLER_REGISTER_BROKER,
                new RegisterToControllerRequestHeader(
                        identity.clusterName(), identity.brokerName(), id, identity.address()),
                NO_BODY,
                (fields, response) -> true);
        return id;
    }

    /** A controller that has lost its data does not know the id, or has given it to another broker. */
    private long confirm(long id) throws IOException {
        Optional<IdentityFile.Application> application =
                file.application().filter(it -> it.id() == id);
        if (application.isPresent() && !isGranted(application.get())) {
            throw new IOException(
                    "id '"
                            + id
                            + "' was removed, or belongs to another broker now:"
                            + " to apply for a new one, delete the file brokerIdentity in this broker's store");
        }
        return id;
    }

    private long obtainId() throws IOException {
        Optional<IdentityFile.Application> application = file.application();
        if (application.isEmpty() || !isGranted(application.get())) {
            application = Optional.of(applyForNextId());
        }
        long id = application.get().id();
        file.accept(id);
        log.info("this broker has a new id broker={} id={}", identity.brokerName(), id);
        return id;
    }

    private IdentityFile.Application applyForNextId() throws IOException {
        long next =
                controller.call(
                        RequestCode.CONTROLLER_GET_NEXT_BROKER_ID,
                        new BrokerNameHeader(identity.clusterName(), identity.brokerName()),
                        NO_BODY,
                        (fields, response) ->
                                NextBrokerIdResponseHeader.read(fields).nextBrokerId());
        IdentityFile.Application application =
                new IdentityFile.Application(next, identity.address() + ";" + clock.millis());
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
                NO_BODY,
                (fields, response) -> true);
    }
}
