package io.apogeemq.broker.failover;

import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatResponseHeader;
import io.apogeemq.remoting.protocol.controller.MasterHeader;
import io.apogeemq.remoting.protocol.controller.SyncStateSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The master and the in-sync set that the controller has decided on. */
record ControllerAnswer(ControllerHeartbeatResponseHeader header, SyncStateSet inSync) {

    /** Empty if the response names no master. */
    static Optional<ControllerAnswer> read(Response response) {
        var header = ControllerHeartbeatResponseHeader.read(response.fields());
        if (header.master().masterBrokerId() == MasterHeader.NO_VALUE
                || response.body().length == 0) {
            return Optional.empty();
        }
        return Optional.of(new ControllerAnswer(header, response.bodyAs(SyncStateSet.class)));
    }

    MasterHeader master() {
        return header.master();
    }

    /** The in-sync set without the master. The caller may change it. */
    Set<Long> slaves() {
        return slavesIn(inSync);
    }

    Set<Long> slavesIn(SyncStateSet members) {
        Set<Long> slaves = new TreeSet<>(members.syncStateSet());
        slaves.remove(master().masterBrokerId());
        return slaves;
    }
}
