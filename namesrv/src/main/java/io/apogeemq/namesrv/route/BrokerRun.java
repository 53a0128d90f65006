package io.apogeemq.namesrv.route;

import io.apogeemq.remoting.protocol.register.RegisterBrokerRequestHeader;
import io.apogeemq.remoting.transport.Connection;
import java.util.Optional;

/** A broker from its start to its stop. RocketMQ's brokers are only known by their connection. */
record BrokerRun(long startMillis, Optional<Connection> connection) {
    static BrokerRun of(long startMillis, Connection connection) {
        boolean isKnown = startMillis != RegisterBrokerRequestHeader.UNKNOWN_START;
        return new BrokerRun(startMillis, isKnown ? Optional.empty() : Optional.of(connection));
    }
}
