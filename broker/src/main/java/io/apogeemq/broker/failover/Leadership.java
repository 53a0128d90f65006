package io.apogeemq.broker.failover;

import io.apogeemq.remoting.protocol.controller.ElectionReason;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * By what right a broker is the master.
 *
 * @param epoch number of its term; 0 if its configuration says so
 * @param reason why it was elected, if it was
 * @param isClean whether it is known to have all that earlier masters have shown
 * @param others ids of the other in-sync members: only the controller can release the master from
 *     waiting for them
 * @param isCurrent whether the controller has named this master recently: needed to acknowledge
 *     messages that no other member has
 * @param hasUncleanRival whether the controller may elect a member that is not in sync
 * @param onChange to be called when a slave joins or leaves
 */
public record Leadership(
        int epoch,
        ElectionReason reason,
        boolean isClean,
        Set<Long> others,
        BooleanSupplier isCurrent,
        BooleanSupplier hasUncleanRival,
        Runnable onChange) {
    /** The configuration makes this broker the master. */
    public static final Leadership CONFIGURED =
            new Leadership(
                    0, ElectionReason.UNKNOWN, false, Set.of(), () -> true, () -> false, () -> {});

    public Leadership {
        others = Set.copyOf(others);
    }

    /** The same, with another listener. */
    public Leadership telling(Runnable listener) {
        return new Leadership(epoch, reason, isClean, others, isCurrent, hasUncleanRival, listener);
    }

    /** The same epoch in a new term, which must wait for the members that the last one waited for. */
    public Leadership continued(Set<Long> awaited, boolean hasAll) {
        return new Leadership(epoch, reason, hasAll, awaited, isCurrent, hasUncleanRival, onChange);
    }

    /** Whether another master may have other messages at offsets that this one has confirmed. Hot. */
    public boolean mayBeReplacedUncleanly() {
        return hasUncleanRival.getAsBoolean() && !isCurrent.getAsBoolean();
    }

    /** Whether its election has accepted a loss of confirmed messages. */
    public boolean isForced() {
        return reason == ElectionReason.FORCED || reason == ElectionReason.UNCLEAN;
    }

    /** The reason, for operators. */
    public String reasonText() {
        return isElected() ? reason.text() : "its configuration says so";
    }

    /** Whether a controller has elected this master. */
    public boolean isElected() {
        return epoch > 0;
    }
}
