package io.apogeemq.remoting.protocol.inspect;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of the reply to GET_GONE_BROKERS (30087), which has no header: the broker names that a name
 * server has known since its start, and that have no member now. Immutable.
 *
 * @param waiting brokers that run, but have no role to register with
 * @param retired names that an operator has given up, whether this name server has known them or not
 * @param knowsRetired always true; without it, the mqadmin of 0.9 ignores {@code retired}
 */
public record GoneBrokers(
        List<Name> names,
        List<WaitingBroker> waiting,
        @Wire.Default List<String> retired,
        @Wire.Default boolean knowsRetired)
        implements BoundBody {
    /**
     * @param address of the member that left last
     * @param wasClosed whether it was closed for writing, as before a stop on purpose
     */
    @Wire.InOrder
    public record Name(
            String cluster,
            String brokerName,
            String address,
            long goneMillis,
            @Wire.Name("closed") boolean wasClosed)
            implements BoundBody {}

    public GoneBrokers {
        names = List.copyOf(names);
        waiting = List.copyOf(waiting);
        retired = List.copyOf(retired);
    }
}
