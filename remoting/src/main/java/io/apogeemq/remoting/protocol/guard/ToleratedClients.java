package io.apogeemq.remoting.protocol.guard;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;
import java.util.Map;

/**
 * Body of the reply to GET_TOLERATED_CLIENTS (30137): whom a server serves only because it stands open.
 *
 * @param refusable the latest of what {@code accessLogOnly} has let pass
 * @param plaintext the IP addresses of the connections without TLS, in the whole process
 * @param notedMillis for how long the server has noted them, which is only in memory
 * @param formerPlaintext by IP address, the milliseconds since it was last served without TLS
 * @param plaintextMillis for how long the server has noted those; 0 from release 0.9.0, which does not
 */
public record ToleratedClients(
        List<Refusable> refusable,
        List<String> plaintext,
        long notedMillis,
        @Wire.Sparse Map<String, Long> formerPlaintext,
        @Wire.Default long plaintextMillis)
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
        formerPlaintext = Map.copyOf(formerPlaintext);
    }
}
