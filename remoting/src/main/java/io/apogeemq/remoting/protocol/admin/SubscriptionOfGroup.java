package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import java.util.Optional;

/**
 * Body of the reply to QUERY_SUBSCRIPTION_BY_CONSUMER (345).
 *
 * <p>Source: wire spec, requests-admin, "Others".
 */
public record SubscriptionOfGroup(
        @Wire.Sparse String group,
        @Wire.Sparse String topic,
        Optional<SubscriptionData> subscriptionData)
        implements BoundBody {}
