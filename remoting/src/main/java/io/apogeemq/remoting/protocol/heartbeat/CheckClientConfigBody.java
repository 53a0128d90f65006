package io.apogeemq.remoting.protocol.heartbeat;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;

/**
 * Body of CHECK_CLIENT_CONFIG (46): a subscription that the broker should validate.
 *
 * <p>Source: wire spec, requests-core, "CHECK_CLIENT_CONFIG".
 */
public record CheckClientConfigBody(
        @Wire.Default String clientId,
        @Wire.Default String group,
        @Wire.Sparse String namespace, // empty: none
        SubscriptionData subscriptionData)
        implements BoundBody {}
