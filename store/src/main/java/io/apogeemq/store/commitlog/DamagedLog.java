package io.apogeemq.store.commitlog;

import java.io.IOException;

/**
 * Bytes of a master's log arrived damaged. The log ends before them: fetch them again. If the same
 * bytes come again, the master's own copy is damaged, and they are accepted as they are.
 */
public final class DamagedLog extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedLog(long physicalOffset, String why) {
        super("the master's log arrived damaged at offset '" + physicalOffset + "': " + why);
    }
}
