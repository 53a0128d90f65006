package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.json.BoundBody;
import java.util.List;
import java.util.Map;

/**
 * Body of the reply to GET_ALL_PRODUCER_INFO (328): every connected producer by group.
 *
 * <p>Source: wire spec, requests-admin, "GET_ALL_PRODUCER_INFO".
 */
public record ProducerTable(Map<String, List<ConnectedProducer>> data) implements BoundBody {

    public ProducerTable {
        data = Map.copyOf(data);
    }
}
