package io.apogeemq.remoting.protocol.inspect;

import io.apogeemq.remoting.json.BoundBody;
import java.time.Duration;

/** Body of REPORT_WAITING (30125): a broker that runs, but does not register, because no controller gives it a role. Immutable. */
public record WaitingBroker(String brokerName, String address, String controller, String problem)
        implements BoundBody {
    public static final Duration INTERVAL = Duration.ofSeconds(5);
}
