package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of the reply to GET_OLD_PASSWORD_CLIENTS (30115): who has signed with the previous password of a user at one broker.
 *
 * @param watchedMillis for so long the broker would have noticed a client
 */
public record OldPasswordClients(
        @Wire.Name("rotating") boolean isRotating, long watchedMillis, List<Client> clients)
        implements BoundBody {
    public static final OldPasswordClients NO_ROTATION =
            new OldPasswordClients(false, 0, List.of());

    /**
     * @param group its producer group or consumer group; empty if its requests have named none
     * @param quietMillis since its last such request
     */
    public record Client(String address, @Wire.Sparse String group, long quietMillis)
            implements BoundBody {}

    public OldPasswordClients {
        clients = List.copyOf(clients);
    }
}
