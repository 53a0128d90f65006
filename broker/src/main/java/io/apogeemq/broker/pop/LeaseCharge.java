package io.apogeemq.broker.pop;

import io.apogeemq.common.budget.Charge;
import io.apogeemq.common.budget.Holding;

/**
 * What the limits know of the leases of one queue: their number and their memory.
 *
 * <p>Threads: guarded by the monitor of its {@link Ledger}.
 */
final class LeaseCharge {
    private final PopTopic owner;
    private Charge charge = Charge.NONE; // null: stopped
    private int limited;
    private int aside;

    LeaseCharge(PopTopic owner) {
        this.owner = owner;
    }

    /** @param nowAside those that are put off or shelved, and so count towards no limit of leases */
    void count(int nowLimited, int nowAside) {
        if (nowLimited != limited || nowAside != aside) {
            owner.countLeases(nowLimited - limited, nowAside - aside);
            limited = nowLimited;
            aside = nowAside;
        }
    }

    /** Hot: the size seldom changes. */
    void resize(long bytes) {
        if (charge != null && charge.bytes() != bytes) {
            renew(bytes);
        }
    }

    /** Charges whoever pays now. */
    void renew(long bytes) {
        if (charge != null) {
            charge.release();
            charge = owner.payer().chargeAnyway(Holding.LEASES, bytes);
        }
    }

    void stop() {
        if (charge != null) {
            charge.release();
            charge = null;
        }
    }
}
