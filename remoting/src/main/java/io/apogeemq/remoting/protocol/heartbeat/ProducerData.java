package io.apogeemq.remoting.protocol.heartbeat;

import io.apogeemq.remoting.json.BoundBody;

/**
 * One producer group in a heartbeat.
 */
public record ProducerData(String groupName) implements BoundBody {}
