package io.apogeemq.remoting.protocol.redrive;

import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/** Body of the reply to REDRIVE_DEAD_LETTERS (30002): redrives of a group, oldest first. */
public record RedriveList(List<RedriveStatus> redrives) implements BoundBody {

    public RedriveList {
        redrives = List.copyOf(redrives);
    }
}
