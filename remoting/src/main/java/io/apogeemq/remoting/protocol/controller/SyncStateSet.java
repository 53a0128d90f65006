package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * The in-sync set of a broker group: body of CONTROLLER_ALTER_SYNC_STATE_SET (1001), of
 * NOTIFY_BROKER_ROLE_CHANGED (1008), and of the replies to 1001, 1003 and 1004.
 *
 * <p>Source: wire spec, requests-ha-controller, section 4.
 */
public record SyncStateSet(List<Long> syncStateSet, int syncStateSetEpoch) implements BoundBody {

    public SyncStateSet {
        syncStateSet = List.copyOf(syncStateSet);
    }
}
