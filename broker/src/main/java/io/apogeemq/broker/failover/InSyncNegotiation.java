package io.apogeemq.broker.failover;

import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.controller.AlterSyncStateSetRequestHeader;
import io.apogeemq.remoting.protocol.controller.SyncStateSet;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the controller's in-sync set in line with what the master sees. The master waits for joining members before the
 * controller knows them, and for leaving ones until it does. A request that failed may still be granted, until the set has a
 * new epoch.
 *
 * <p>Threads: confined to {@code heartbeat}; any asks {@link #hasUncleanRival}.
 */
final class InSyncNegotiation {
    private static final Logger log = LoggerFactory.getLogger(InSyncNegotiation.class);
    private static final int NO_EPOCH = -1;

    private final String brokerName;
    private final ControllerClient controller;
    private boolean isInherited; // this master has not reviewed the set yet
    private int undecidedAt = NO_EPOCH; // epoch of a set that a request may still change
    private Set<Long> uncleanCandidates = Set.of();
    private volatile boolean hasUncleanRival;

    InSyncNegotiation(String brokerName, ControllerClient controller) {
        this.brokerName = brokerName;
        this.controller = controller;
    }

    /** This broker has been elected. */
    void inherit() {
        isInherited = true;
    }

    /** The controller has answered a heartbeat of this master. */
    void noteRivals(ControllerAnswer now) {
        uncleanCandidates = now.header().uncleanCandidates();
        hasUncleanRival = !now.inSync().syncStateSet().containsAll(uncleanCandidates);
    }

    /** Whether the controller may elect a member that is not in sync. */
    boolean hasUncleanRival() {
        return hasUncleanRival;
    }

    /** @param isOfHeartbeat no other answer names the absent and the sick members */
    void update(Slaves slaves, ControllerAnswer now, boolean isOfHeartbeat) throws IOException {
        boolean isDecided = undecidedAt != now.inSync().syncStateSetEpoch();
        if (isDecided) {
            slaves.grant(now.slaves());
        }
        if (isOfHeartbeat) {
            slaves.avoid(now.header().sick());
        }
        Set<Long> wanted = new TreeSet<>(slaves.propose());
        if (isInherited) {
            wanted.removeAll(now.header().absent());
        }
        if (!isDecided || !wanted.equals(now.slaves())) {
            change(slaves, wanted, now, isDecided);
        }
        isInherited &= !isOfHeartbeat;
    }

    private void change(Slaves slaves, Set<Long> wanted, ControllerAnswer now, boolean wasDecided)
            throws IOException {
        undecidedAt = now.inSync().syncStateSetEpoch();
        Set<Long> staying = now.slaves();
        boolean losesMembers = staying.retainAll(wanted);
        Optional<SyncStateSet> granted = askIfTaken(wanted, now);
        // A slave that the controller refuses, such as one that stops, must keep no other out.
        for (long slave : wanted) {
            Set<Long> oneMore = new TreeSet<>(staying);
            if (granted.isEmpty() && oneMore.add(slave) && !oneMore.equals(wanted)) {
                granted = askIfTaken(oneMore, now);
            }
        }
        if (granted.isEmpty() && !losesMembers && wasDecided) {
            undecidedAt = NO_EPOCH;
            return;
        }
        // Nor must it keep a lost one in the set.
        SyncStateSet changed = granted.isPresent() ? granted.get() : askFor(staying, now);
        log.info("in-sync set changed members={}", changed.syncStateSet());
        slaves.grant(now.slavesIn(changed));
    }

    /** Empty if the controller does not take one of the slaves. */
    private Optional<SyncStateSet> askIfTaken(Set<Long> slaves, ControllerAnswer now)
            throws IOException {
        try {
            return Optional.of(askFor(slaves, now));
        } catch (ControllerClient.Refused e) {
            if (e.code() != ResponseCode.CONTROLLER_BROKER_NOT_ALIVE
                    && e.code() != ResponseCode.CONTROLLER_INVALID_REPLICAS) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private SyncStateSet askFor(Set<Long> slaves, ControllerAnswer now) throws IOException {
        long id = now.master().masterBrokerId();
        Set<Long> members = new TreeSet<>(slaves);
        members.add(id);
        hasUncleanRival =
                !members.containsAll(uncleanCandidates)
                        || !now.inSync().syncStateSet().containsAll(uncleanCandidates);
        var header = new AlterSyncStateSetRequestHeader(brokerName, id, now.master().masterEpoch());
        var wanted = new SyncStateSet(List.copyOf(members), now.inSync().syncStateSetEpoch());
        Response granted =
                controller.call(
                        RequestCode.CONTROLLER_ALTER_SYNC_STATE_SET, header, wanted.toJson());
        return WireJson.read(granted.body(), SyncStateSet.class);
    }
}
