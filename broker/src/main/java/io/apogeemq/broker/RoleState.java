package io.apogeemq.broker;

import io.apogeemq.broker.config.BrokerConfigKeys.BrokerRole;
import io.apogeemq.broker.failover.Leadership;
import io.apogeemq.broker.site.Site;

/**
 * Where a broker stands with its role.
 *
 * <pre>
 * WAITING ──▶ CHANGING ◀──▶ SERVING
 *                └──▶ FAILED ──▶┘
 * </pre>
 *
 * @param role the one that the store was last prepared for; null before the first
 * @param isStandby whether it is a master that copies another {@link Site}
 */
record RoleState(Phase phase, Role role, boolean isStandby) {
    static final RoleState FIRST = new RoleState(Phase.WAITING, null, false);

    /** What the broker is in its group. */
    record Role(BrokerRole kind, long brokerId, Leadership leadership) {
        boolean isMaster() {
            return kind != BrokerRole.SLAVE;
        }
    }

    enum Phase {
        /** No controller has given a role yet. */
        WAITING,
        CHANGING,
        SERVING,
        /** The last change has failed. The broker serves nothing, and tries again. */
        FAILED
    }

    /** How the broker gets from one term to the next. */
    enum Transition {
        /** The store and the connections of clients stay open. */
        IN_PLACE,
        /** The store is closed and opened, which drops every lock, waiting response and timer. */
        REOPEN,
        /** The same, and the closed store is changed as the last term has asked. */
        CHANGE_STORE,
        /** As {@link #REOPEN}, but the store stays open if its master has resigned and all of its log is confirmed. */
        DEMOTE
    }

    RoleState in(Phase next) {
        return new RoleState(next, role, isStandby);
    }

    boolean isMaster() {
        return role != null && role.isMaster();
    }

    /**
     * Only a broker that goes on following changes its store. A new master keeps all that it has.
     *
     * @param isPromoted whether this standby's site becomes the active one
     */
    Transition to(Role next, boolean isPromoted, boolean asksForStoreChange) {
        boolean follows = !next.isMaster() || (isStandby && !isPromoted);
        if (follows && asksForStoreChange) {
            return Transition.CHANGE_STORE;
        }
        if (phase != Phase.FAILED && isMaster() && !next.isMaster()) {
            return Transition.DEMOTE;
        }
        return phase == Phase.FAILED || (isMaster() && !isPromoted)
                ? Transition.REOPEN
                : Transition.IN_PLACE;
    }
}
