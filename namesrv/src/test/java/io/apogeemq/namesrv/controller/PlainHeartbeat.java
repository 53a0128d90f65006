package io.apogeemq.namesrv.controller;

import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Condition;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Standing;
import io.apogeemq.remoting.protocol.controller.FlushTimes;
import io.apogeemq.remoting.protocol.register.BrokerHeartbeatRequestHeader;
import java.util.Set;

/** The heartbeat of a broker that runs on no node, is not preferred, and reports nothing about the others. */
final class PlainHeartbeat {
    private PlainHeartbeat() {}

    static ControllerHeartbeatRequestHeader of(
            BrokerHeartbeatRequestHeader broker,
            Condition condition,
            boolean waitsForSyncStateSet,
            ControllerHeartbeatRequestHeader.Room room) {
        return new ControllerHeartbeatRequestHeader(
                broker,
                condition,
                waitsForSyncStateSet,
                room,
                Set.of(),
                false,
                false,
                Standing.ELSEWHERE,
                0,
                Set.of(),
                Set.of(),
                0,
                FlushTimes.UNKNOWN,
                0,
                0);
    }
}
