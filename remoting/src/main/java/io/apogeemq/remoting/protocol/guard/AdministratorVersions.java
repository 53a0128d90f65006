package io.apogeemq.remoting.protocol.guard;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of the reply to GET_ADMINISTRATORS (30129).
 *
 * @param isExempt whether the server checks no passwords, or leaves that to a broker in its process
 */
public record AdministratorVersions(@Wire.Name("exempt") boolean isExempt, List<Entry> entries)
        implements BoundBody {
    /** The version that a server has of a present or former super user. */
    public record Entry(String cluster, String name, long version) implements BoundBody {}

    public AdministratorVersions {
        entries = List.copyOf(entries);
    }
}
