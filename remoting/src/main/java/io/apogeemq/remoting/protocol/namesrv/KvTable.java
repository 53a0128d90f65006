package io.apogeemq.remoting.protocol.namesrv;

import io.apogeemq.remoting.json.BoundBody;
import java.util.Map;

/**
 * Body with a map of strings: a namespace of the name server's configuration, the order
 * configuration in the reply to a registration, the state of a broker (GET_BROKER_RUNTIME_INFO,
 * 28).
 *
 * <p>Source: wire spec, requests-namesrv, section 13; requests-admin, section 1.
 */
public record KvTable(Map<String, String> table) implements BoundBody {

    public KvTable {
        table = Map.copyOf(table);
    }
}
