package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of the reply to GET_PRODUCER_CONNECTION_LIST (204): the connected producers of a group.
 *
 * <p>Source: wire spec, requests-admin, "GET_PRODUCER_CONNECTION_LIST".
 */
public record ProducerConnection(List<ClientConnection> connectionSet) implements BoundBody {

    public ProducerConnection {
        connectionSet = List.copyOf(connectionSet);
    }
}
