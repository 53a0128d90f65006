package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import java.util.Optional;

/** What one broker is doing at the moment. Immutable. */
public record BrokerState(BrokerNode node, Asked<StatusRows> status, Optional<HaStatus> slaves) {}
