package io.apogeemq.remoting.protocol.guard;

import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of the reply to GET_TOLERATED_CLIENTS (30137): whom a server serves only because it stands open.
 *
 * @param refusable the latest of what {@code accessLogOnly} has let pass
 * @param plaintext the IP addresses of the connections without TLS, in the whole process
 * @param notedMillis for how long the server has noted them, which is only in memory
 */
public record ToleratedClients(List<Refusable> refusable, List<String> plaintext, long notedMillis)
        implements BoundBody {

    /**
     * The requests of one client.
     *
     * @param user empty if it has named none that exists
     * @param ageMillis since its latest such request was noted, which happens once a minute
     */
    public record Refusable(String user, String address, String reason, long ageMillis)
            implements BoundBody {}

    public ToleratedClients {
        refusable = List.copyOf(refusable);
        plaintext = List.copyOf(plaintext);
    }
}
