package io.apogeemq.broker.registration;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.register.BrokerAddressHeader;
import io.apogeemq.remoting.protocol.register.BrokerHeartbeatRequestHeader;
import io.apogeemq.remoting.protocol.register.RegisterBrokerBody;
import io.apogeemq.remoting.protocol.register.RegisterBrokerRequestHeader;
import io.apogeemq.remoting.protocol.register.RelayOffer;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Builds the requests in which a broker tells a name server who it is. */
record RegistrationRequests(
        BrokerIdentity identity, long startMillis, String externalAddress, BooleanSupplier relays) {
    /** After this time the name server drops a broker whose machine has vanished; else after 120 s. */
    private static final Duration SILENCE_LIMIT = Duration.ofSeconds(10);

    RemotingCommand heartbeat() {
        int none = BrokerHeartbeatRequestHeader.NO_VALUE;
        var header =
                new BrokerHeartbeatRequestHeader(
                        identity.clusterName(),
                        identity.address(),
                        identity.brokerName(),
                        identity.brokerId(),
                        none,
                        none,
                        none,
                        none,
                        none);
        return withOffer(RemotingCommand.request(RequestCode.BROKER_HEARTBEAT, header));
    }

    RemotingCommand query(DataVersion version) {
        return RemotingCommand.request(
                RequestCode.QUERY_DATA_VERSION,
                new BrokerAddressHeader(
                        identity.brokerName(),
                        identity.address(),
                        identity.clusterName(),
                        identity.brokerId()),
                version.toJson());
    }

    RemotingCommand allTopics(byte[] body, String zone) {
        return registration(RequestCode.REGISTER_BROKER, body, zone, true);
    }

    RemotingCommand someTopics(byte[] body, String zone) {
        return registration(RequestCode.REGISTER_BROKER, body, zone, false);
    }

    RemotingCommand changes(byte[] body, String zone) {
        return registration(RequestCode.REGISTER_CHANGES, body, zone, false);
    }

    private RemotingCommand registration(int code, byte[] body, String zone, boolean hasAllTopics) {
        var header =
                new RegisterBrokerRequestHeader(
                        identity.brokerName(),
                        identity.address(),
                        identity.clusterName(),
                        identity.haAddress(),
                        identity.brokerId(),
                        SILENCE_LIMIT.toMillis(),
                        false,
                        RegisterBrokerBody.isCompressed(body),
                        RegisterBrokerBody.crc32(body),
                        zone,
                        hasAllTopics,
                        startMillis,
                        externalAddress);
        return withOffer(RemotingCommand.request(code, header, body));
    }

    private RemotingCommand withOffer(RemotingCommand request) {
        return relays.getAsBoolean() ? RelayOffer.addTo(request) : request;
    }
}
