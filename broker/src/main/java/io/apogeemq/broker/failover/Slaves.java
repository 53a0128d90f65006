package io.apogeemq.broker.failover;

import java.time.Duration;
import java.util.Set;

/** The slaves of an elected master, by id, as far as they concern the controller. */
public interface Slaves {
    /** Those that should be in sync. From now on the master waits for them, until {@link #grant}. */
    Set<Long> propose();

    /** Those of the last proposal that do not follow, and are in it only to stay electable. */
    Set<Long> eligible();

    /** Those that are out of sync because they keep being late. */
    Set<Long> slow();

    /** Those that were often late just now, in sync or not. */
    Set<Long> suspected();

    /** These are on sick nodes. They stay out of sync while there are enough others. */
    void avoid(Set<Long> ids);

    /** The master hands over, so all of them may turn to its successor within this time. */
    void expectLeaving(Duration within);

    /** These are in sync, and the controller can no longer grant an earlier proposal. */
    void grant(Set<Long> inSync);
}
