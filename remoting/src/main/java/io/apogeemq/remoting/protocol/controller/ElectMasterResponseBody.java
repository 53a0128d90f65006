package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.namesrv.BrokerMemberGroup;
import java.util.List;

/**
 * Body of the reply to CONTROLLER_ELECT_MASTER (1002).
 *
 * <p>Source: wire spec, requests-ha-controller, section 4.
 */
public record ElectMasterResponseBody(BrokerMemberGroup brokerMemberGroup, List<Long> syncStateSet)
        implements BoundBody {

    public ElectMasterResponseBody {
        syncStateSet = List.copyOf(syncStateSet);
    }
}
