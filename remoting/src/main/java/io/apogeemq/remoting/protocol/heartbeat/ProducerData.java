package io.apogeemq.remoting.protocol.heartbeat;

import io.apogeemq.remoting.json.BoundBody;
import java.util.Objects;

/**
 * One producer group in a heartbeat.
 */
public record ProducerData(String groupName) implements BoundBody {

    public ProducerData {
        Objects.requireNonNull(groupName, "groupName");
    }
}
