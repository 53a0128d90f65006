package io.apogeemq.namesrv.route;

import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.register.BrokerAddressHeader;
import io.apogeemq.remoting.protocol.register.BrokerHeartbeatRequestHeader;
import io.apogeemq.remoting.protocol.register.QueryDataVersionResponseHeader;
import io.apogeemq.remoting.protocol.register.RelayOffer;
import io.apogeemq.remoting.protocol.register.TopicChanges;
import io.apogeemq.remoting.server.Reply;
import java.util.Optional;

/**
 * Handles brokers without changes: BROKER_HEARTBEAT (904) and QUERY_DATA_VERSION (322).
 *
 * <p>Source: wire spec, requests-namesrv, sections 4 and 5.
 *
 * <p>Threads: io; takes no lock.
 */
public final class LivenessProcessor {
    private final BrokerLiveness liveness;

    public LivenessProcessor(BrokerLiveness liveness) {
        this.liveness = liveness;
    }

    /** BROKER_HEARTBEAT (904). An unknown broker is not an error: it will register soon. */
    public void heartbeat(RemotingCommand request, Reply reply) {
        BrokerHeartbeatRequestHeader header =
                request.fields().as(BrokerHeartbeatRequestHeader.class);
        var address = new BrokerAddress(header.clusterName(), header.brokerAddr());
        // An elected slave stands in until it is registered as the master, and its heartbeats may
        // come first.
        liveness.find(address)
                .filter(it -> it.brokerId() == header.brokerId())
                .ifPresent(it -> it.setRelays(RelayOffer.isIn(request)));
        liveness.heard(address);
        reply.succeed();
    }

    /** QUERY_DATA_VERSION (322): whether the broker has to register its topics again. */
    public void queryDataVersion(RemotingCommand request, Reply reply) {
        BrokerAddressHeader header = request.fields().as(BrokerAddressHeader.class);
        if (!request.body().isReadable()) {
            throw RequestRefused.invalid(
                    "the body is empty; it must have the broker's data version as JSON");
        }
        DataVersion asked =
                BodyReading.read(request, body -> WireJson.read(body, DataVersion.class));
        BrokerAddress address = new BrokerAddress(header.clusterName(), header.brokerAddr());
        Optional<LiveBroker> known = liveness.find(address);
        liveness.heard(address);
        // A registration ends with its connection: over a new one the broker must register again.
        boolean isUpToDate =
                known.filter(broker -> broker.connection() == reply.connection())
                        .filter(broker -> broker.isUpToDate(asked))
                        .isPresent();
        QueryDataVersionResponseHeader answer =
                new QueryDataVersionResponseHeader(!isUpToDate, true);
        reply.succeed(
                TopicChanges.offeredIn(answer),
                known.map(broker -> broker.dataVersion().toJson()).orElseGet(() -> new byte[0]));
    }
}
