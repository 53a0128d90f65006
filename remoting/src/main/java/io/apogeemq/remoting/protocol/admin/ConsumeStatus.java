package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;

/**
 * Speed of one topic inside a push consumer.
 *
 * <p>Source: wire spec, requests-admin, "GET_CONSUMER_RUNNING_INFO".
 */
@Wire.Default
public record ConsumeStatus(
        @Wire.Name("pullRT") double pullMillis,
        @Wire.Name("pullTPS") double pullTps,
        @Wire.Name("consumeRT") double consumeMillis,
        @Wire.Name("consumeOKTPS") double consumeOkTps,
        @Wire.Name("consumeFailedTPS") double consumeFailedTps,
        long consumeFailedMsgs)
        implements BoundBody {}
