package io.apogeemq.broker.site;

import io.apogeemq.remoting.protocol.replica.SiteSwitch;

/** What the master of a site asks of the owner of its store. Both run later, on another thread, and end its term. */
public interface SiteChanges {
    /** The journal says that the site is no longer active: makes this master a standby. */
    void resign();

    /** Makes this standby the active master, whose first record is the switch. */
    void promote(SiteSwitch promotion);
}
